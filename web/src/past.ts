import type { WindowCount } from '../client/src/gateway'
import { gain } from './types'

/** What a chart needs of the history of a video or of the site. */
export type History = { from: string; complete_since: string; counts: (WindowCount & { late?: number; total?: number })[] }

/** One window of a chart. `likes` is negative for a loss, and undefined if the window's count is not known. */
export type Slot = { start: number; end: number; likes: number | undefined; is: 'final' | 'closing' | 'running' | 'future' }

const hour = 3_600_000
const fewestBars = 8

/** Leaves out the empty start of a chart, so that a new video or site fills it. */
export function withoutEmptyStart(shown: readonly Slot[]): readonly Slot[] {
  const first = shown.findIndex(({ likes }) => likes !== 0)
  return shown.slice(Math.max(0, Math.min(first, shown.length - fewestBars)))
}

/**
 * Gives the old counts of UTC days the bounds of the same dates in a time zone, as the gateway means them. In
 * Auckland's summer, most of such a day lies on the next date.
 */
export function onLocalDates(counts: History['counts'], midnight: (day: string) => number): History['counts'] {
  const local = (at: string): string => new Date(midnight(at.slice(0, 10))).toISOString()
  const ofUtc = ({ start, end }: WindowCount): boolean => [start, end].every((at) => Date.parse(at) % (24 * hour) === 0)
  return counts.map((count) => (ofUtc(count) ? { ...count, start: local(count.start), end: local(count.end) } : count))
}

/** The pushed count of a window that a history lacks. */
export type Open = { start: number; count: number | undefined }

/** Divides a history among bars. A count's middle decides, because the gateway moves bounds whose details are gone. */
function byBar(limits: readonly number[], history: History | undefined): History['counts'][] {
  const all = limits.slice(1).map((): History['counts'] => [])
  for (const final of history?.counts ?? []) {
    const middle = (Date.parse(final.start) + Date.parse(final.end)) / 2
    all[limits.findIndex((limit) => limit >= middle) - 1]?.push(final)
  }
  return all
}

/** Returns the bars between the given bounds, with the counts of a history and of any open windows. */
export function bars(limits: readonly number[], history: History | undefined, now: number, open: readonly Open[] = []): Slot[] {
  const since = history ? Date.parse(history.complete_since) : Infinity
  const past = byBar(limits, history)
  return limits.slice(1).map((end, i) => {
    const start = limits[i]!
    const parts = [...past[i]!.map(gain), ...open.flatMap((each) => (each.count && each.start >= start && each.start < end ? each.count : []))]
    if (start > now && parts.length === 0) return { start, end, likes: undefined, is: 'future' }
    const known = history && (parts.length > 0 || start >= since)
    return { start, end, likes: known ? parts.reduce((sum, part) => sum + part, 0) : undefined, is: end > now ? 'running' : 'final' }
  })
}

/** Returns the likes of all bars, or undefined if none is known. */
export function sum(shown: readonly Slot[]): number | undefined {
  return shown.some(({ likes }) => likes !== undefined) ? shown.reduce((all, { likes = 0 }) => all + likes, 0) : undefined
}

/**
 * Returns a row for each bar, with the sums of its final counts. A bar without any has zeros if the history is
 * complete there, and empty texts otherwise.
 */
export function table(shown: readonly Slot[], history: History) {
  const past = byBar([shown[0]!.start, ...shown.map(({ end }) => end)], history)
  return shown.map(({ start, end }, i) => {
    const finals = past[i]!
    const known = finals.length > 0 || start >= Date.parse(history.complete_since)
    const sum = (of: (final: (typeof finals)[number]) => number | undefined) => (known ? finals.reduce((all, final) => all + (of(final) ?? 0), 0) : '')
    return { start, end, count: sum((f) => f.count), late: sum((f) => f.late), unlikes: sum((f) => f.unlikes), gain: sum(gain), total: finals.at(-1)?.total ?? '' }
  })
}

/**
 * Returns the top of a chart's scale: a round number that is at least as large as the argument `most`. The result is
 * even, so that the middle of the scale is a whole number.
 */
export function ceiling(most: number): number {
  if (most <= 4) return 4
  const ten = 10 ** Math.floor(Math.log10(most))
  return [1, 1.2, 1.6, 2, 3, 4, 5, 6, 8, 10].map((step) => step * ten).find((top) => top >= most && top % 2 === 0)!
}
