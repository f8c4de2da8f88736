import { useEffect, useState } from 'react'
import { zone } from '../format'
import { recall, remember } from '../storage'
import { presets } from './period'

/**
 * What the overview shows, as its address states it. `section` is what the owner has typed. On a first visit, `period`
 * is empty until the page has found one that suits the site.
 */
export type Selection = { period: string; section: string; tz: string }

/** Reads an address's query. Returns undefined if it selects nothing. */
export function selectionOf(search: string): Selection | undefined {
  const query = new URLSearchParams(search)
  if (!['period', 'section', 'tz'].some((name) => query.has(name))) return undefined
  return {
    period: query.get('period')?.trim() || '7d',
    section: query.get('section')?.trim() ?? '',
    tz: query.get('tz')?.replace(/ (?=\d)/, '+').trim() || zone(), // the + of an offset reads as a space
  }
}

/** Writes an address's query. With the time zone, whoever opens it sees the same counts. */
export const searchOf = ({ period, section, tz }: Selection): string =>
  `?${new URLSearchParams({ period, ...(section && { section }), tz })}`.replaceAll('%2F', '/')

/** Returns the preset that this browser chose last. Up to 0.10.0, the page keeps an index for each of its two parts. */
export function keptPeriod(): string | undefined {
  return (
    recall('local', 'overview-period', (kept) => presets.find((preset) => preset === kept)) ??
    recall('local', 'overview-chart', (i) => ['60min', '24h', '7d', '30d', '90d'][Number(i) + 1]) ??
    recall('local', 'overview-ranking', (i) => ['1d', '7d', '30d', 'all'][Number(i)])
  )
}

/** Reads the address. A plain one continues with this tab's last selection, or else with the last preset. */
function read(): Selection {
  const stated = selectionOf(location.search) ?? recall('session', 'overview', (kept) => selectionOf(String(kept)))
  return stated ?? { period: keptPeriod() ?? '', section: '', tz: zone() }
}

export type Select = (change: Partial<Selection>) => void

/** Keeps a selection in the page's address. `select` adds an entry to the browser's history, and `replace` does not. */
export function useSelection(): { selection: Selection; select: Select; replace: (next: Selection) => void } {
  const [selection, replace] = useState(read)
  useEffect(() => {
    if (!selection.period) return
    history.replaceState(history.state, '', searchOf(selection) + location.hash)
    remember('session', 'overview', searchOf(selection))
  }, [selection])
  useEffect(() => {
    const { pathname } = location
    const returned = (): void => {
      if (location.pathname === pathname) replace(read())
    }
    addEventListener('popstate', returned)
    return () => removeEventListener('popstate', returned)
  }, [])
  const select: Select = (change) => {
    const next = { ...selection, ...change }
    if (change.period && presets.includes(change.period)) remember('local', 'overview-period', change.period)
    if (selection.period && searchOf(next) !== searchOf(selection)) history.pushState(null, '', searchOf(next))
    replace(next)
  }
  return { selection, select, replace }
}
