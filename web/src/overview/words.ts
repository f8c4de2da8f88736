// How the overview writes periods and times. All are in the address's time zone.

import { length, number } from '../format'
import type { Slot } from '../past'
import type { Words } from '../ui/plot'
import { datesOf } from './dates'
import { periodOf, type Moment, type Range, type Unit } from './period'
import { wallTime } from './zone'

const format = (options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat =>
  new Intl.DateTimeFormat('en-US', { ...options, timeZone: 'UTC' })

const date = format({ dateStyle: 'medium' })
const weekdayAndDate = format({ weekday: 'short', month: 'short', day: 'numeric', year: 'numeric' })
const weekdayAndDay = format({ weekday: 'short', month: 'short', day: 'numeric' })
const monthAndDay = format({ month: 'short', day: 'numeric' })
const longMonth = format({ month: 'long', year: 'numeric' })
export const shortMonth = format({ month: 'short', year: 'numeric' })

/** Writes 2026-12-27 14:00:00, which spreadsheets read in any language. */
export const timestamp = (at: number, tz: string): string =>
  new Date(wallTime(at, tz)).toISOString().slice(0, 19).replace('T', ' ')

const clock = (at: number, tz: string): string => timestamp(at, tz).slice(11).replace(/:00$/, '')

/** Writes Dec 27, 2026, 14:00. */
export const instantName = (at: number, tz: string): string => `${date.format(wallTime(at, tz))}, ${clock(at, tz)}`

/** Writes Dec 1 – 24, 2026. */
export const daysName = (first: string, last: string): string => date.formatRange(Date.parse(first), Date.parse(last))

function datesName(period: string): string {
  const { kind, first, last } = datesOf(period)!
  if (kind === 'year') return period
  if (kind === 'month') return longMonth.format(Date.parse(first))
  return first === last ? weekdayAndDate.format(Date.parse(first)) : daysName(first, last)
}

export function periodName(period: string, pane: number): string {
  if (period === '60min') return `Last ${pane === 60_000 ? '60 minutes' : length(60 * pane)}`
  if (period === '24h') return 'Last 24 hours'
  if (period === '1d') return 'Today'
  if (period === 'all') return 'All time'
  return period.endsWith('d') ? `Last ${parseInt(period)} days` : datesName(period)
}

/** Writes whole days like a period, and any other range with its times. */
export function rangeName({ from, to }: Range, tz: string): string {
  const period = periodOf({ from, to }, tz)
  if (period && datesOf(period)) return datesName(period)
  const days = date.formatRange(wallTime(from, tz), wallTime(to, tz))
  if (clock(from, tz) === '00:00') return `${days}, until ${clock(to, tz)}`
  const oneDay = date.format(wallTime(from, tz)) === date.format(wallTime(to, tz))
  return `${instantName(from, tz)} – ${oneDay ? clock(to, tz) : instantName(to, tz)}`
}

export function unitName(unit: Unit, pane: number): string {
  if (unit !== 'pane') return unit
  return pane === 60_000 ? 'minute' : length(pane)
}

/** Returns how a chart writes the times of its bars. */
export function wordsOf(unit: Unit, { tz }: Moment): Words {
  const day = (at: number): string => monthAndDay.format(wallTime(at, tz))
  if (unit === 'pane' || unit === 'hour') {
    return { when: ({ start, end }) => `on ${day(start)}, ${clock(start, tz)}–${clock(end, tz)}`, tick: (at) => clock(at, tz) }
  }
  if (unit === 'day') return { when: ({ start }) => `on ${weekdayAndDay.format(wallTime(start, tz))}`, tick: day }
  const month = (at: number): string => shortMonth.format(wallTime(at, tz))
  const year = (at: number): string => timestamp(at, tz).slice(0, 4)
  return {
    when: ({ start, end }) => `in ${rangeName({ from: start, to: end }, tz)}`,
    tick: unit === 'month' ? month : year,
  }
}

/** Returns the starts of the up to seven bars that get a label. Minutes and hours get theirs at round times. */
export function labeled(shown: readonly Slot[], unit: Unit, tz: string): number[] {
  const steps = unit === 'day' ? [1, 2, 3, 7, 14, 21] : [1, 2, 3, 4, 6, 10, 20, 40]
  const step = steps.find((n) => 7 * n >= shown.length)!
  const { start, end } = shown[0]!
  const first = unit === 'pane' || unit === 'hour' ? Math.floor(wallTime(start, tz) / (end - start)) : 0
  return shown.filter((_, i) => (first + i) % step === 0).map((bar) => bar.start)
}

/** Says how a sum differs from the one before: +12%. There is no percentage of nothing. */
export function change(likes: number, before: number): string | undefined {
  if (before <= 0) return undefined
  const percent = Math.round((100 * (likes - before)) / before)
  return `${percent === 0 ? '±' : percent > 0 ? '+' : '−'}${number(Math.abs(percent))}%`
}
