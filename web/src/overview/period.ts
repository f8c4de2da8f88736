// What a period covers, and which periods are next to it. A period is a text, as in the address: one of `presets`, or
// what `datesOf` reads. Nothing here reads a clock or the browser's time zone.

import { quoted } from '../format'
import { addDays, between, datesOf, dayMs, daysBetween, epoch, hourMs, monthAfter, type Dates } from './dates'
import { dayAt, instantOf, midnight, wallTime } from './zone'

/** The periods that end with the present. */
export const presets = ['60min', '24h', '1d', '7d', '30d', '90d', 'all']

/** When and where a period is looked at. `pane` is the length of the shortest window, in milliseconds. */
export type Moment = { now: number; tz: string; pane: number }

/** Two instants, of which `to` is exclusive. */
export type Range = { from: number; to: number }

/** The length of a chart's bars. */
export type Unit = 'pane' | 'hour' | 'day' | 'month' | 'year'

/** A chart's n bars have n + 1 `limits`. */
export type Axis = { unit: Unit; limits: number[] }

/** Says why a text is no period. The functions below take only periods without such a fault. */
export function faultOf(period: string): string | undefined {
  if (presets.includes(period)) return undefined
  const dates = datesOf(period)
  if (!dates) return `${quoted(period)} is not a period`
  return dates.first > dates.last ? 'the first day is after the last day' : undefined
}

/** Returns the days of a period. The last minutes, the last hours and all time have none. */
export function daysOf(period: string, { now, tz }: Moment): Dates | undefined {
  if (!period.endsWith('d')) return datesOf(period)
  const today = dayAt(now, tz)
  return { kind: 'dates', first: addDays(today, 1 - parseInt(period)), last: today }
}

export function rangeOf(period: string, moment: Moment): Range {
  const { now, tz, pane } = moment
  if (period === '60min') {
    const to = now - (now % pane) + pane
    return { from: to - 60 * pane, to }
  }
  if (period === '24h') {
    const to = now - (wallTime(now, tz) % hourMs) + hourMs
    return { from: to - dayMs, to }
  }
  const { first, last } = daysOf(period, moment) ?? { first: epoch, last: dayAt(now, tz) }
  return { from: midnight(first, tz), to: midnight(addDays(last, 1), tz) }
}

function shifted({ kind, first, last }: Dates, step: -1 | 1): string {
  if (kind === 'year') return String(parseInt(first) + step)
  if (kind === 'month') return monthAfter(first, step)
  const days = step * (daysBetween(first, last) + 1)
  return between(addDays(first, days), addDays(last, days))
}

/** Returns the period before or after one of whole days. There is no step into the future. */
export function neighbor(period: string, step: -1 | 1, moment: Moment): string | undefined {
  const days = daysOf(period, moment)
  if (!days) return undefined
  const next = shifted(days, step)
  const dates = datesOf(next)
  const today = dayAt(moment.now, moment.tz)
  if (!dates || (step > 0 && dates.first > today)) return undefined
  const preset = `${daysBetween(dates.first, dates.last) + 1}d`
  return dates.kind === 'dates' && dates.last === today && presets.includes(preset) ? preset : next
}

/**
 * Returns the time with which a period is compared, if its likes are counted up to the instant `asOf`. That is the
 * period before, up to the same point: on March 10 at noon, March is compared with February up to the 10th at noon.
 */
export function comparedRange(period: string, asOf: number, moment: Moment): Range | undefined {
  const { from, to } = rangeOf(period, moment)
  if (period === 'all' || asOf <= from) return undefined
  const days = daysOf(period, moment)
  if (!days) return { from: from - (to - from), to: Math.min(asOf, to) - (to - from) }
  const earlier = datesOf(shifted(days, -1))
  if (!earlier) return undefined
  const wall = wallTime(asOf, moment.tz)
  const samePoint = days.kind === 'year'
    ? new Date(wall).setUTCFullYear(parseInt(earlier.first))
    : wall - daysBetween(earlier.first, days.first) * dayMs
  const end = asOf < to ? Math.min(instantOf(samePoint, moment.tz), from) : from
  return { from: midnight(earlier.first, moment.tz), to: end }
}

/** Returns the length of bars of which a period has neither too few nor too many. */
export function unitOf(period: string, moment: Moment): Unit {
  if (period === '60min') return 'pane'
  const { from, to } = rangeOf(period, moment)
  const days = Math.round((to - from) / dayMs)
  if (days <= 1) return 'hour'
  if (days <= 125) return 'day'
  return days <= 5 * 366 ? 'month' : 'year'
}

/** Divides a period into bars. The first and the last month or year may be cut off. */
export function axisOf(period: string, moment: Moment, unit: Unit = unitOf(period, moment)): Axis {
  const { from, to } = rangeOf(period, moment)
  const limits: number[] = []
  for (let at = from; at < to; at = endOfBar(at, unit, moment)) limits.push(at)
  return { unit, limits: [...limits, to] }
}

function endOfBar(start: number, unit: Unit, { tz, pane }: Moment): number {
  if (unit === 'pane') return start + pane
  if (unit === 'hour') return start + hourMs
  const day = dayAt(start, tz)
  if (unit === 'day') return midnight(addDays(day, 1), tz)
  return midnight(unit === 'month' ? `${monthAfter(day, 1)}-01` : `${parseInt(day) + 1}-01-01`, tz)
}

/** Returns the shortest spelling of the period that has exactly a range, if that consists of whole days. */
export function periodOf({ from, to }: Range, tz: string): string | undefined {
  const first = dayAt(from, tz)
  const last = dayAt(to - 1, tz)
  if (midnight(first, tz) !== from || midnight(addDays(last, 1), tz) !== to) return undefined
  const fits = (period: string): boolean => datesOf(period)?.first === first && datesOf(period)?.last === last
  return [first.slice(0, 4), first.slice(0, 7)].find(fits) ?? between(first, last)
}

/** Returns the parameters with which a gateway is asked for a range. Whole days are sent as dates. */
export function queryOf({ from, to }: Range, tz: string): Record<string, string> {
  const whole = periodOf({ from, to }, tz) !== undefined
  const written = (at: number): string => (whole ? dayAt(at, tz) : new Date(Math.max(0, at)).toISOString())
  return { from: written(from), to: written(to), tz }
}

/** Returns this month and the eleven before it, oldest first. */
export const recentMonths = (today: string): string[] => Array.from({ length: 12 }, (_, i) => monthAfter(today, i - 11))
