// Reads the likes of the whole site.

import { bars, sum, type Slot } from '../past'
import { hourMs } from './dates'
import type { Get } from './hooks'
import { comparedRange, lastDays, lastHours, lastMinutes, rangeOf, type Moment, type Period, type Range } from './period'
import { limitsOf, loadSeries, sumOf, type Series } from './series'

type Comparison = {
  before: (Range & { likes: number }) | undefined
  /** Is set in place of `before` if one of the two periods may lack likes: the history is complete since then. */
  doubtUntil?: number
}

/** The site's likes in a period, less unlikes. */
export type Site = Series & Comparison & { shown: Slot[]; likes: number }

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

export async function loadSite(get: Get, { period }: { period: Period }, moment: Moment): Promise<Site> {
  const series = await loadSeries(get, period, moment)
  const shown = bars(closedLimits(series), series.history, moment.now)
  return { ...series, ...(await compare(get, series)), shown, likes: sum(shown) ?? 0 }
}

/** A minute has no count until it has closed, so its bar would claim that it had no likes. */
function closedLimits(series: Series): number[] {
  const limits = limitsOf(series)
  const closed = limits.filter((limit) => limit <= Date.parse(series.history.as_of ?? ''))
  return series.unit === 'pane' && closed.length > 1 ? closed : limits
}

/**
 * Reads the likes of the period before. It is no measure if the history may lack a part of either period, or if the
 * site's very first like came after its first tenth.
 */
async function compare(get: Get, { period, moment, history, whole }: Series): Promise<Comparison> {
  const range = comparedRange(period, history.as_of ? Date.parse(history.as_of) : moment.now, moment)
  if (!range || range.to <= range.from) return { before: undefined }
  if (!whole) return { before: undefined, doubtUntil: Date.parse(history.complete_since) }
  const beginning = { from: 0, to: Math.max(1, range.from + Math.ceil((range.to - range.from) / 10)) }
  const [before, early] = await Promise.all([sumOf(get, range, moment.tz), sumOf(get, beginning, moment.tz)])
  const from = Date.parse(before.from)
  const since = Date.parse(before.complete_since)
  if (since > from) return { before: undefined, doubtUntil: since }
  if (early.likes === 0) return { before: undefined }
  return { before: { from, to: Date.parse(before.to), likes: before.likes - (before.unlikes ?? 0) } }
}
