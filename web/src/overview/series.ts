// Reads the history of the site, of a section or of a video for a chart.

import type { Freshness, Sum } from '../../client/src/gateway'
import { onLocalDates, type History } from '../past'
import { addDays, between, hourMs } from './dates'
import type { Get } from './hooks'
import { axisOf, daysOf, isShort, lastDays, queryOf, rangeOf, unitOf } from './period'
import type { Moment, Period, Range, Unit } from './period'
import { beginsDay, dayAt, midnight } from './zone'

const windowsPerRequest = 1400 // a gateway allows 1,500

type Response = History & Freshness & { to: string }

/** The counts of a period, and how they are drawn. */
export type Series = {
  period: Period
  moment: Moment
  history: Response
  unit: Unit
  /** The period on the time axis. That of all time begins with the first like. */
  drawn: Period
  /** Whether the history is known to be complete from the period's start. */
  whole: boolean
  /** Whether the gateway has moved the period's start, because only the hours or days of UTC are left there. */
  followsUtc: boolean
}

/** Returns the gateway's name for the windows of which bars are made. */
export const windowOf = (unit: Unit): string =>
  ({ pane: '1min', tenPanes: '10min', hour: '1h', day: '1d', month: '1d', year: '1d' })[unit]

/** Restricts requests to the ids with a prefix, if there is one. */
export const ofSection = (get: Get, prefix: string): Get => (prefix ? (path, query) => get(path, { ...query, prefix }) : get)

export const sumOf = (get: Get, range: Range, tz: string): Promise<Sum> => get<Sum>('likes/sum', queryOf(range, tz))

const windowsOf = (get: Get, unit: Unit, range: Range, tz: string): Promise<Response> =>
  get<Response>('likes/history', { window: windowOf(unit), ...queryOf(range, tz) })

/** Reads a period in bars of a unit. Days take the place of hours that the gateway no longer has. */
export async function loadSeries(get: Get, period: Period, moment: Moment, unit = unitOf(period, moment)): Promise<Series> {
  const range = rangeOf(period, moment)
  const history = await (isShort(unit) ? windowsOf(get, unit, range, moment.tz) : loadDays(get, range, moment))
  if (unit === 'hour' && daysOf(period, moment) && lacksHours(history, range)) return loadSeries(get, period, moment, 'day')
  const since = Date.parse(history.complete_since)
  if (period.kind === 'all') {
    const drawn = lifetime(history, moment)
    return { period, moment, history, unit: unitOf(drawn, moment), drawn, whole: since <= 0, followsUtc: false }
  }
  const from = Date.parse(history.from)
  return { period, moment, history, unit, drawn: period, whole: since <= from, followsUtc: unit !== 'tenPanes' && from !== range.from }
}

/** Returns the bounds of the bars of a series. Those of a preset move on with the time `now`. */
export const limitsOf = ({ drawn, moment, unit }: Series, now = moment.now): number[] => axisOf(drawn, { ...moment, now }, unit).limits

/** Reports whether a gateway has answered a request for hours with whole days. */
export function lacksHours({ from, counts }: History, range: Range): boolean {
  const moved = Math.abs(Date.parse(from) - range.from) >= hourMs
  return moved || counts.some(({ start, end }) => Date.parse(end) - Date.parse(start) >= 2 * hourMs)
}

/** Reads the days of a range of any length, from the newest back to the first that has a count. */
async function loadDays(get: Get, { from, to }: Range, moment: Moment): Promise<Response> {
  const { now, tz } = moment
  const end = Math.min(to, midnight(addDays(dayAt(Math.max(now, from), tz), 1), tz))
  const start = Math.max(from, midnight(addDays(dayAt(end, tz), -windowsPerRequest), tz))
  const newer = await loadLocalDays(get, { from: start, to: end }, tz)
  if (start === from) return newer
  const rest = await sumOf(get, { from, to: start }, tz)
  if (!rest.likes && !rest.unlikes) return { ...newer, from: rest.from }
  const older = await loadDays(get, { from, to: start }, moment)
  return { ...newer, from: older.from, counts: [...older.counts, ...newer.counts] }
}

/**
 * Reads the counts of days as the browser knows them. A gateway with older or newer rules for the zone begins some
 * days at another hour. Those days are read in hours, and what lies outside the range is left out.
 */
async function loadLocalDays(get: Get, range: Range, tz: string): Promise<Response> {
  const response = await windowsOf(get, 'day', range, tz)
  const agreed = (at: string): boolean => beginsDay(Date.parse(at), tz)
  const disputed = response.counts.map(({ start, end }) => !agreed(start) || !agreed(end))
  const [first, last] = [disputed.indexOf(true), disputed.lastIndexOf(true)]
  let all = response.counts
  if (first >= 0) {
    const hours = await loadHours(get, { from: Date.parse(all[first]!.start), to: Date.parse(all[last]!.end) }, tz)
    all = [...all.slice(0, first), ...hours, ...all.slice(last + 1)]
  }
  const counts = onLocalDates(all, (day) => midnight(day, tz)).filter(({ start, end }) => {
    const middle = (Date.parse(start) + Date.parse(end)) / 2
    return middle >= range.from && middle < range.to
  })
  return { ...response, counts, from: agreed(response.from) ? response.from : new Date(range.from).toISOString() }
}

async function loadHours(get: Get, { from, to }: Range, tz: string): Promise<History['counts']> {
  const step = windowsPerRequest * hourMs
  const counts: History['counts'] = []
  for (let at = from; at < to; at += step) {
    const part = await windowsOf(get, 'hour', { from: at, to: Math.min(to, at + step) }, tz)
    counts.push(...part.counts)
  }
  return counts
}

/** Returns the period that the chart of all time shows: from the first like until today, and at least a week. */
function lifetime({ counts }: History, moment: Moment): Period {
  const { first, last } = daysOf(lastDays(7), moment)!
  const oldest = counts[0] ? dayAt(Date.parse(counts[0].start), moment.tz) : first
  return between(oldest < first ? oldest : first, last)
}
