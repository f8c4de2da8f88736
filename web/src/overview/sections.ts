// A section is the beginning of an id, up to a separator.

import { decoded, readable } from '../format'
import { addressable } from '../ids'

const origin = /^https?:\/\/[^/]+/i
const mostSuggestions = 8

/** Returns the prefixes that a typed section may mean, the most literal first. People also paste a page's URL. */
export function prefixesOf(section: string): string[] {
  const typed = section.replace(/^["“](.*)["”]$/, '$1').replace(/\*+$/, '')
  if (!typed) return ['']
  const path = /^https?:\/\/[^/]+(\/[^?#]*)/i.exec(typed)?.[1]
  const names = path ? [path] : [typed, typed.toLowerCase()]
  const others = names.flatMap(encodings).flatMap(spellings).filter(addressable)
  return [...new Set([closed(typed), ...others])]
}

const closed = (name: string, separator = '/'): string => (/[/:.|]$/.test(name) ? name : name + separator)

function spellings(name: string): string[] {
  if (name.startsWith('/')) return [closed(name), closed(name.slice(1))]
  return [closed(name), closed(`/${name}`), ...[':', '.', '|'].map((separator) => closed(name, separator))]
}

/** An id that is a page's path has é as %C3%A9, and one that is a file's name may have it as e and an accent. */
function encodings(name: string): string[] {
  const text = decoded(name).normalize()
  return [name, text, text.replace(/[^\p{Cs}%]+/gu, encodeURI), text.normalize('NFD')]
}

export const sectionName = (prefix: string): string => readable(prefix.replace(origin, ''))

/** Returns the sections that an id is in, the widest first. Dots divide only an id that has no other separator. */
function sectionsOf(id: string): string[] {
  const start = origin.exec(id)?.[0].length ?? 0
  const part = /[/:|]/.test(id) ? /[^/:|]+[/:|]+/g : /[^.]+\.+/g
  const prefixes = [...id.slice(start).matchAll(part)].map((match) => id.slice(0, start + match.index + match[0].length))
  return prefixes.filter((prefix) => prefix !== id)
}

const folded = (text: string): string => readable(text).normalize('NFKD').replace(/[\u0300-\u036f]/g, '').toLowerCase()

/**
 * Returns a few sections of some ids, in alphabetical order: those that contain a typed text, or else the widest ones
 * and those within the chosen one. Of too many, it prefers the chosen one's relatives, and then the largest.
 */
export function suggestions(ids: Iterable<string>, chosen: string, typed: string): string[] {
  const sizes = new Map<string, number>()
  const wanted = folded(typed)
  for (const id of new Set(ids)) {
    const all = sectionsOf(id)
    const offered = wanted ? all.filter((prefix) => folded(prefix).includes(wanted)) : all.slice(0, all.indexOf(chosen) + 2)
    for (const prefix of offered) sizes.set(prefix, (sizes.get(prefix) ?? 0) + 1)
  }
  const related = (prefix: string): number => Number(prefix.startsWith(chosen) || chosen.startsWith(prefix))
  return [...sizes.keys()]
    .filter((prefix) => !prefix.endsWith('.') || sizes.get(prefix)! > 1) // cat.mp4 is in no section
    .sort((a, b) => related(b) - related(a) || sizes.get(b)! - sizes.get(a)!)
    .slice(0, mostSuggestions)
    .sort((a, b) => readable(a).localeCompare(readable(b), 'en'))
}

/** Returns the sections of some ids that a typed one may mean, apart from letter case and accents. */
export function sectionsLike(section: string, ids: readonly string[]): string[] {
  const wanted = new Set(prefixesOf(section).map(folded))
  return section ? [...new Set(ids.flatMap(sectionsOf))].filter((prefix) => wanted.has(folded(prefix))) : []
}
