// Reads the likes of the whole site.

import type { Freshness, Sum } from '../../client/src/gateway'
import { bars, onLocalDates, type History, type Slot } from '../past'
import { addDays, between, hourMs } from './dates'
import type { Get } from './hooks'
import { axisOf, comparedRange, daysOf, queryOf, rangeOf, unitOf } from './period'
import type { Axis, Moment, Range, Unit } from './period'
import { dayAt, midnight } from './zone'

const daysPerRequest = 1400 // a gateway allows 1,500 windows

type Series = History & Freshness

/** The site's likes in a period, less unlikes. */
export type Site = {
  period: string
  moment: Moment
  unit: Unit
  history: History
  shown: Slot[]
  likes: number
  /** Whether the history reaches back to the period's start. */
  whole: boolean
  before: (Range & { likes: number }) | undefined
}

const sumOf = (get: Get, range: Range, tz: string): Promise<Sum> => get<Sum>('likes/sum', queryOf(range, tz))

/**
 * Returns the period on which the overview opens: 30 days, or a shorter one that has all of their likes. Less than
 * eight hours would be only a few bars, so such a young site opens on minutes, if those have any likes.
 */
export async function openingPeriod(get: Get, _: unknown, moment: Moment): Promise<string> {
  const likes = async (range: Range): Promise<number> => (await sumOf(get, range, moment.tz)).likes
  const all = await likes(rangeOf('30d', moment)) // first, so that a window that closes meanwhile is not taken for older likes
  const day = rangeOf('24h', moment)
  const shorter = [rangeOf('7d', moment), day, { from: day.to - 8 * hourMs, to: day.to }, rangeOf('60min', moment)]
  const [ofWeek, ofDay, ofHours, ofMinutes] = await Promise.all(shorter.map(likes))
  if (ofWeek! < all) return '30d'
  if (ofDay! < all) return '7d'
  return ofHours! >= all && (all === 0 || ofMinutes! > 0) ? '60min' : '24h'
}

export async function loadSite(get: Get, { period }: { period: string }, moment: Moment): Promise<Site> {
  const { history, unit, limits } = await loadChart(get, period, moment)
  const shown = bars(limits, history, moment.now)
  const whole = Date.parse(history.complete_since) <= (period === 'all' ? 0 : Date.parse(history.from))
  const earlier = comparedRange(period, history.as_of ? Date.parse(history.as_of) : moment.now, moment)
  const before = whole && earlier ? await loadComparison(get, earlier, moment.tz) : undefined
  return { period, moment, unit, history, shown, whole, before, likes: shown.reduce((all, { likes = 0 }) => all + likes, 0) }
}

async function loadChart(get: Get, period: string, moment: Moment): Promise<Axis & { history: Series }> {
  const range = rangeOf(period, moment)
  const unit = unitOf(period, moment)
  if (unit !== 'pane' && unit !== 'hour') {
    const history = await loadDays(get, range, moment)
    return { history, ...axisOf(period === 'all' ? lifetime(history, moment) : period, moment) }
  }
  const history = await get<Series>('likes/history', { window: unit === 'pane' ? '1min' : '1h', ...queryOf(range, moment.tz) })
  if (daysOf(period, moment) && lacksHours(history, range)) {
    return { history: await loadDays(get, range, moment), ...axisOf(period, moment, 'day') }
  }
  // A minute has no count until it has closed, so its bar would claim that it had no likes.
  const { limits } = axisOf(period, moment)
  const closed = limits.filter((limit) => limit <= Date.parse(history.as_of ?? ''))
  return { history, unit, limits: unit === 'pane' && closed.length > 1 ? closed : limits }
}

function lacksHours({ from, counts }: History, range: Range): boolean {
  const moved = Math.abs(Date.parse(from) - range.from) >= hourMs
  return moved || counts.some(({ start, end }) => Date.parse(end) - Date.parse(start) >= 2 * hourMs)
}

/** Reads the days of a range of any length, from the newest back to the first that has a count. */
async function loadDays(get: Get, { from, to }: Range, moment: Moment): Promise<Series> {
  const { now, tz } = moment
  const end = Math.min(to, midnight(addDays(dayAt(Math.max(now, from), tz), 1), tz))
  const start = Math.max(from, midnight(addDays(dayAt(end, tz), -daysPerRequest), tz))
  const response = await get<Series>('likes/history', { window: '1d', ...queryOf({ from: start, to: end }, tz) })
  const newer = onLocalDates(response, (day) => midnight(day, tz))
  if (start === from) return newer
  const rest = await sumOf(get, { from, to: start }, tz)
  if (!rest.likes && !rest.unlikes) return { ...newer, from: rest.from }
  const older = await loadDays(get, { from, to: start }, moment)
  return { ...newer, from: older.from, counts: [...older.counts, ...newer.counts] }
}

/** Returns the period that the chart of all time shows: from the first like until today, and at least a week. */
function lifetime({ counts }: History, moment: Moment): string {
  const { first, last } = daysOf('7d', moment)!
  const oldest = counts[0] ? dayAt(Date.parse(counts[0].start), moment.tz) : first
  return between(oldest < first ? oldest : first, last)
}

/**
 * Reads the likes of an earlier range. It is no measure if the history lacks a part of it, or if the site's very
 * first like came after its first tenth.
 */
async function loadComparison(get: Get, range: Range, tz: string): Promise<Site['before']> {
  if (range.to <= range.from) return undefined
  const beginning = { from: 0, to: Math.max(1, range.from + Math.ceil((range.to - range.from) / 10)) }
  const [sum, early] = await Promise.all([sumOf(get, range, tz), sumOf(get, beginning, tz)])
  const from = Date.parse(sum.from)
  if (early.likes === 0 || Date.parse(sum.complete_since) > from) return undefined
  return { from, to: Date.parse(sum.to), likes: sum.likes - (sum.unlikes ?? 0) }
}
