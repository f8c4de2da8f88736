// The period, the section, the comparison and the time zone, as an address states them.

import { useEffect, useState } from 'react'
import { quoted, zone } from '../format'
import { recall, remember } from '../storage'
import { addDays, epoch, isDay, simplest } from './dates'
import type { Compare } from './earlier'
import { withoutLabels } from './labels'
import { parsePeriod, presetOf, textOf, type Period } from './period'
import { dayAt, isZone, midnight } from './zone'

export type Selection = {
  /** If it is undefined without a fault, the page finds a period that suits the likes. */
  period: Period | undefined
  /** What the owner has typed. */
  section: string
  compare?: Compare
  tz: string
  /** Why the period of the address cannot be shown. */
  fault?: string | undefined
  /** Why `from` and `to` are ignored, although they are meant as times. */
  ignored?: string | undefined
}

const backward = 'the first day is after the last day'

/**
 * Reads an address's query. Returns undefined if it selects nothing. It also takes the parameters of the gateway's
 * rankings, with their meaning: `from`, `to`, `window` and `prefix`.
 */
export function selectionOf(search: string | URLSearchParams, now = Date.now()): Selection | undefined {
  const query = withoutLabels(search, ['from', 'to'], ['window'])
  const value = (name: string): string => query.get(name)?.trim() ?? ''
  const compare: Compare = value('compare').toLowerCase() === 'year' ? 'year' : undefined
  if (!compare && !['period', 'section', 'tz', 'from', 'to', 'window', 'prefix'].some((name) => query.has(name))) return undefined
  const section = value('section') || value('prefix')
  const stated = query.get('tz')?.replace(/ (?=\d)/, '+').trim() // the + of an offset reads as a space
  const [period, from, to] = [value('period'), value('from'), value('to')]
  const named = { ...periodIn(period || value('window')), section, compare, tz: stated || zone() }
  if (!from && !to) return named
  if (period) return { ...named, ignored: 'it also has a period' }
  const tz = stated || 'UTC'
  const dated = periodBetween(from, to, isZone(tz) ? tz : 'UTC', now)
  return typeof dated === 'string' ? { ...named, ignored: dated } : { period: dated, section, compare, tz }
}

/**
 * Reads the address of a video's page. Visitors reach it by anybody's links, so `period` may be a label too, and so
 * may a `tz` without a period, such as tz=-120 or tz=PST.
 */
export function selectionOfVideo(search: string): Selection {
  const stated = { period: undefined, tz: zone(), ...selectionOf(withoutLabels(search, ['period'])), section: '', compare: undefined }
  return stated.period || isZone(stated.tz) ? stated : { ...stated, tz: zone() }
}

function periodIn(text: string): Pick<Selection, 'period' | 'fault'> {
  const period = parsePeriod(text)
  if (period || !text) return { period }
  const reversed = parsePeriod(text.split('..').reverse().join('..'))
  return { period, fault: reversed ? backward : `${quoted(text)} is not a period` }
}

/** Returns the period of `from` and of `to`, which is exclusive, or else why there is none. */
function periodBetween(from: string, to: string, tz: string, now: number): Period | string {
  const first = from ? dayBeginning(from, tz) : epoch
  const next = to ? dayBeginning(to, tz) : addDays(dayAt(now, tz), 1)
  if (!first || !next) return `${quoted(first ? to : from)} is not a date such as 2026-12-24, or its midnight`
  return first < next ? simplest(first, addDays(next, -1)) : '“from” is not before “to”, which is exclusive'
}

/** Returns the day that begins at a date, or at an instant with its offset. */
function dayBeginning(text: string, tz: string): string | undefined {
  if (isDay(text)) return text
  const match = /^(\d{4}-\d\d-\d\d)[t ]([\d:.]+)(z|[-+ ]\d\d:\d\d)$/i.exec(text)
  const at = match && isDay(match[1]!) ? Date.parse(`${match[1]}T${match[2]}${match[3]!.replace(' ', '+').toUpperCase()}`) : NaN
  if (Number.isNaN(at)) return undefined
  const day = dayAt(at, tz)
  return isDay(day) && midnight(day, tz) === at ? day : undefined
}

/** Writes an address's query. With the time zone, whoever opens it sees the same counts. */
export function searchOf({ period, section, compare, tz }: Selection): string {
  const query = { ...(period && { period: textOf(period) }), ...(section && { section }), ...(compare && { compare }), tz }
  return `?${new URLSearchParams(query)}`.replaceAll('%2F', '/')
}

/** Returns the preset that this browser chose last. Up to 0.10.0, the page keeps an index for each of its two parts. */
export function keptPeriod(): Period | undefined {
  return (
    recall('local', 'overview-period', presetOf) ??
    recall('local', 'overview-chart', (i) => presetOf(['60min', '24h', '7d', '30d', '90d'][Number(i) + 1])) ??
    recall('local', 'overview-ranking', (i) => presetOf(['1d', '7d', '30d', 'all'][Number(i)]))
  )
}

export const keepPeriod = (period: Period): void => remember('local', 'overview-period', textOf(period))

export type Select = (change: Partial<Selection>) => void

/** `select` is for the user's choices, and adds an entry to the browser's history. `open` leaves the address alone. */
export type Selected = { selection: Selection; select: Select; open: (period: Period) => void }

/** Keeps a selection in the page's address. The function `read` reads that address. */
export function useSelection(read: () => Selection): Selected {
  const [selection, setSelection] = useState(read)
  useEffect(() => {
    const { pathname } = location
    const returned = (): void => {
      if (location.pathname === pathname) setSelection(read())
    }
    addEventListener('popstate', returned)
    return () => removeEventListener('popstate', returned)
  }, [read])
  const select: Select = (change) => {
    const next = { ...selection, ...change, fault: change.period ? undefined : selection.fault, ignored: undefined }
    // The state says where the link back leads.
    if (!next.fault && searchOf(next) !== location.search) history.pushState(history.state, '', searchOf(next))
    setSelection(next)
  }
  return { selection, select, open: (period) => setSelection((last) => ({ ...last, period })) }
}
