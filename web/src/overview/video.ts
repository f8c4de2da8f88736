// Reads the likes of one video, and completes them with the counts that the gateway pushes.

import { bars, type History, type Slot } from '../past'
import { gain } from '../types'
import { finished, running, type Counts } from '../windows'
import { daysBetween } from './dates'
import type { Get } from './hooks'
import { allTime, daysOf, lastDays, lastHours, lastMinutes, rangeOf, unitOf } from './period'
import type { Moment, Period, Range, Unit } from './period'
import { loadSeries, sumOf, type Series } from './series'

/** A video has the same two routes as the site, below its own path. */
const ofVideo = (get: Get, id: string): Get => (path, query) => get(`videos/${encodeURIComponent(id)}/${path}`, query)

/**
 * Returns the period on which a video's page opens: the shortest that has all likes of the last 90 days, or all time
 * if it has only older ones. Without any, it is the last minutes, where a new like shows best.
 */
export async function openingOfVideo(get: Get, { id }: { id: string }, moment: Moment): Promise<Period> {
  const likes = async (range: Range): Promise<number> => (await sumOf(ofVideo(get, id), range, moment.tz)).likes
  const longest = rangeOf(lastDays(90), moment)
  try {
    const recent = await likes(longest) // first, so that a window that closes meanwhile is not taken for older likes
    if (recent === 0) return (await likes({ from: 0, to: longest.from })) > 0 ? allTime : lastMinutes
    const shorter = [lastMinutes, lastHours, lastDays(7), lastDays(30)]
    const sums = await Promise.all(shorter.map((period) => likes(rangeOf(period, moment))))
    return shorter.find((_, i) => sums[i]! >= recent) ?? lastDays(90)
  } catch {
    return lastMinutes // a gateway that cannot sum hours still has these
  }
}

/** Returns the length of a video's bars. Its chart is wider than the site's, so short periods have more of them. */
function unitOfVideo(period: Period, moment: Moment): Unit {
  if (period.kind === 'hours' && moment.pane >= 30_000) return 'tenPanes'
  const days = daysOf(period, moment)
  return days && daysBetween(days.first, days.last) < 7 ? 'hour' : unitOf(period, moment)
}

export type VideoSeries = Series & { id: string }

export async function loadVideo(get: Get, { id, period }: { id: string; period: Period }, moment: Moment): Promise<VideoSeries> {
  return { ...(await loadSeries(ofVideo(get, id), period, moment, unitOfVideo(period, moment))), id }
}

/** Returns which of the pushed windows complete the bars of a unit. */
const pushedFor = (unit: Unit) => (unit === 'tenPanes' ? { row: 2, panes: 10 } : { row: 0, panes: 1 })

/** Returns the end of the last window with a final count, among those of which a period's bars are made. */
export function finalUntil(counts: Counts, period: Period, moment: Moment): number {
  return counts.finals[pushedFor(unitOfVideo(period, moment)).row]?.end ?? 0
}

/** `requestedAfter` is the result of `finalUntil` at the time when the history was requested. */
type Pushed = { counts: Counts; now: number; requestedAfter: number }

/** Returns a measure of the last two windows. The history has only closed ones, so it may lack the one before too. */
function lastWindows({ history, unit, moment }: Series, { counts, now, requestedAfter }: Pushed, measure: typeof gain) {
  const { row, panes } = pushedFor(unit)
  const at = { now, ms: panes * moment.pane, connected: counts.received }
  const before = finished(counts, row, at, measure)
  const readUntil = Math.max(requestedAfter, Date.parse(history.as_of ?? '') || 0)
  const listed = history.counts.some(({ start, end }) => Date.parse(start) === before.start && Date.parse(end) === before.end)
  const lacksBefore = before.end > readUntil && !listed
  return { before, lacksBefore, open: [...(lacksBefore ? [before] : []), running(counts, row, at, measure)] }
}

/** Returns the pushed windows that complete a video's history, in the form of its counts. */
export function openCounts(series: Series, pushed: Pushed): History['counts'] {
  const unlikes = lastWindows(series, pushed, ({ unlikes = 0 }) => unlikes).open
  return lastWindows(series, pushed, ({ count }) => count).open.flatMap(({ start, end, count = 0 }, i) => {
    const window = { start: new Date(start).toISOString(), end: new Date(end).toISOString(), count, unlikes: unlikes[i]!.count ?? 0 }
    const isRunning = i === unlikes.length - 1
    return count || window.unlikes ? [{ ...window, ...(isRunning && pushed.counts.total !== undefined && { total: pushed.counts.total }) }] : []
  })
}

/** Returns a video's bars, with the windows that its history lacks. */
export function videoBars(limits: readonly number[], series: Series, pushed: Pushed): Slot[] {
  const { history } = series
  const { now } = pushed
  const { before, lacksBefore, open } = lastWindows(series, pushed, gain)
  return bars(limits, history, now, open).map((bar) => {
    const unknown = open.some(({ start, end, count }) => count === undefined && start === bar.start && end === bar.end)
    const closing = lacksBefore && !before.settled && bar.end === before.end
    return { ...bar, likes: unknown ? undefined : bar.likes, is: closing ? 'closing' : bar.is }
  })
}
