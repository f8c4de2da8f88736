// Reads the likes of the whole site, or of a section.

import { bars, sum, type Slot } from '../past'
import { loadComparison, type Comparison } from './comparison'
import { hourMs } from './dates'
import type { Compare } from './earlier'
import type { Get } from './hooks'
import { lastDays, lastHours, lastMinutes, rangeOf, type Moment, type Period, type Range } from './period'
import { limitsOf, loadSeries, ofSection, sumOf, type Series } from './series'

type Choice = { period: Period; prefix?: string; compare?: Compare }

/** The likes in a period, less unlikes, of the ids that begin with `prefix`. */
export type Site = Series & Comparison & { shown: Slot[]; likes: number; prefix: string; compare: Compare }

/**
 * Returns the period on which the overview opens: 30 days, or a shorter one that has all of their likes. Less than
 * eight hours would be only a few bars, so such a young site opens on minutes, if those have any likes.
 */
export async function openingPeriod(get: Get, _: unknown, moment: Moment): Promise<Period> {
  const likes = async (range: Range): Promise<number> => (await sumOf(get, range, moment.tz)).likes
  const all = await likes(rangeOf(lastDays(30), moment)) // first, so that a window that closes meanwhile is not taken for older likes
  const day = rangeOf(lastHours, moment)
  const shorter = [rangeOf(lastDays(7), moment), day, { from: day.to - 8 * hourMs, to: day.to }, rangeOf(lastMinutes, moment)]
  const [ofWeek, ofDay, ofHours, ofMinutes] = await Promise.all(shorter.map(likes))
  if (ofWeek! < all) return lastDays(30)
  if (ofDay! < all) return lastDays(7)
  return ofHours! >= all && (all === 0 || ofMinutes! > 0) ? lastMinutes : lastHours
}

/** A section's likes, less unlikes, if those are known. With `partial`, the history may lack some. */
export type Figure = { likes: number | undefined; partial: boolean }

/** Reads the number of a section alone. Outside UTC, a gateway has that much sooner than the chart. */
export async function loadFigure(get: Get, { period, prefix = '' }: Choice, moment: Moment): Promise<Figure> {
  const range = rangeOf(period, moment)
  const { likes, unlikes = 0, from, complete_since } = await sumOf(ofSection(get, prefix), range, moment.tz)
  const whole = Date.parse(complete_since) <= Date.parse(from)
  if (range.from > moment.now || !(whole || likes || unlikes)) return { likes: undefined, partial: false }
  return { likes: likes - unlikes, partial: !whole || period.kind === 'all' }
}

export async function loadSite(get: Get, { period, prefix = '', compare }: Choice, moment: Moment): Promise<Site> {
  const series = await loadSeries(ofSection(get, prefix), period, moment)
  const shown = bars(closedLimits(series), series.history, moment.now)
  const site = { ...series, shown, likes: sum(shown) ?? 0, prefix, compare }
  return { ...site, ...(await loadComparison(get, site)) }
}

/** A minute has no count until it has closed, so its bar would claim that it had no likes. */
function closedLimits(series: Series): number[] {
  const limits = limitsOf(series)
  const closed = limits.filter((limit) => limit <= Date.parse(series.history.as_of ?? ''))
  return series.unit === 'pane' && closed.length > 1 ? closed : limits
}
