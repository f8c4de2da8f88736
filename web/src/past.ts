import type { HistoryWindow, WindowCount } from '../client/src/gateway'
import { bounds, clock, day, dayAndClock, length, part, zone } from './format'
import { gain } from './types'
import { finished, running, windowAt, type Counts } from './windows'

/** What a chart needs of the history of a video or of the site. */
export type History = { from: string; complete_since: string; counts: (WindowCount & { late?: number; total?: number })[] }

/** One window of a chart. `likes` is negative for a loss, and undefined if the window's count is not known. */
export type Slot = { start: number; end: number; likes: number | undefined; is: 'final' | 'closing' | 'running' | 'future' }

/** What a chart can show: the last n windows of one length. `row` selects the pushed counts that complete them. */
export type Span = { window: HistoryWindow; n: number; row: number }

export const spans = [
  { window: '1min', n: 60, row: 0 },
  { window: '10min', n: 144, row: 2 },
  { window: '1h', n: 168, row: 0 },
  { window: '1d', n: 30, row: 0 },
  { window: '1d', n: 90, row: 0 },
] as const

export const zoned = ({ window }: Span): boolean => window === '1h' || window === '1d'

const hour = 3_600_000

/** Returns the n + 1 bounds of a span's windows. Hours and days are the viewer's, so a day may have 23 or 25 hours. */
export function edges({ window, n }: Span, now: number, ms: number): number[] {
  const offset = new Date(now).getTimezoneOffset() * 60_000
  return Array.from({ length: n + 1 }, (_, i) => {
    const ahead = i - (n - 1)
    if (window === '1h') return windowAt(now - offset, hour).start + offset + ahead * hour
    if (window !== '1d') return windowAt(now, ms).start + ahead * ms
    const today = new Date(now)
    return new Date(today.getFullYear(), today.getMonth(), today.getDate() + ahead).getTime()
  })
}

/** Returns how a span is written: its name, the length of a bar, the time of a bar, and a label on the time axis. */
export function wording({ window, n }: Span, ms: number) {
  type Bar = { start: number; end: number }
  if (window === '1d') return { name: `${n} days`, each: 'day', when: ({ start }: Bar) => `on ${day(start)}`, tick: day }
  if (window === '1h') {
    const when = (bar: Bar) => `on ${day(bar.start)}, ${bounds(bar)}`
    return { each: 'hour', when, name: `${n / 24} days`, tick: day }
  }
  return {
    name: length(n * ms),
    each: part(ms) === 'minute' ? 'minute' : length(ms),
    when: (bar: Bar) => `at ${bounds(bar)}`,
    tick: (start: number) => (ms % 60_000 === 0 ? clock(start) : bounds({ start, end: start + ms }).split('–')[0]),
  }
}

/** Says what the bars of a chart are, and since when they are complete. */
export function caption(span: Span, ms: number, history: History | undefined, shown: readonly Slot[]): string {
  const [first, last] = [shown[0]!, shown.at(-1)!]
  const starts = history?.counts.map(({ start }) => Date.parse(start)) ?? []
  const moved = starts.some((at) => at > first.start && at < last.end && !shown.some(({ start }) => start === at))
  const where = zoned(span) ? `, in your time zone (${zone()})${moved ? '; older bars follow UTC' : ''}` : ''
  const since = history ? Date.parse(history.complete_since) : 0
  const growing = last.is === 'final' ? '' : 'The last bar is still growing.'
  const state = since > first.start ? `Counts are complete since ${dayAndClock(since)}.` : growing
  return `One bar per ${wording(span, ms).each}${where}. ${state}`
}

/**
 * Returns the index of the span on which a chart opens: the shortest that has likes and leaves out none of the longer
 * ones. `histories` has one entry per span. Without any past likes, it is the first span, where a new like shows best.
 */
export function opening(histories: readonly (History | undefined)[]): number {
  const ends = histories.flatMap((history) => history?.counts.map(({ end }) => Date.parse(end)) ?? [])
  const oldest = Math.min(...ends)
  return Math.max(0, histories.findIndex((history) => history?.counts.length && Date.parse(history.from) < oldest))
}

const fewestBars = 8

/** Leaves out the empty start of a chart, so that a new video or site fills it. */
export function withoutEmptyStart(shown: readonly Slot[]): readonly Slot[] {
  const first = shown.findIndex(({ likes }) => likes !== 0)
  return shown.slice(Math.max(0, Math.min(first, shown.length - fewestBars)))
}

/** Returns the bars to draw. Only a chart of minutes loses its empty start. */
export const zoomed = (span: Span, shown: readonly Slot[]): readonly Slot[] => (zoned(span) ? shown : withoutEmptyStart(shown))

type Known = { counts: Counts; row: number; now: number; ms: number; connected: boolean }

/**
 * Returns the last n windows of one length, oldest first. The last of them is the current window.
 * The counts of past windows come from the argument `history`. The count of the current window comes from the argument
 * `counts`, which the gateway has pushed. If `history` does not include the previous window yet, the count of that
 * window also comes from `counts`.
 */
export function slots(n: number, history: History | undefined, { counts, row, ...at }: Known): Slot[] {
  const current = running(counts, row, at, gain)
  const before = finished(counts, row, at, gain)
  const past = new Map(history?.counts.map((final) => [Date.parse(final.start), gain(final)]))
  const since = history ? Date.parse(history.complete_since) : Infinity
  const all: Slot[] = Array.from({ length: n }, (_, i) => {
    const start = current.start - (n - 1 - i) * at.ms
    return { start, end: start + at.ms, likes: past.get(start) ?? (start >= since ? 0 : undefined), is: 'final' }
  })
  all[n - 1] = { start: current.start, end: current.end, likes: current.count, is: 'running' }
  const last = all[n - 2]!
  if (!past.has(last.start)) all[n - 2] = { ...last, likes: before.count, is: before.settled ? 'final' : 'closing' }
  return all
}

/**
 * Returns the hours or days between the given bounds. The history has only closed minutes, so the pushed counts of
 * the minutes that are still open are added.
 */
export function periods(limits: readonly number[], history: History | undefined, { counts, row, ...at }: Known): Slot[] {
  const before = finished(counts, row, at, gain)
  return bars(limits, history, at.now, [running(counts, row, at, gain), ...(before.settled ? [] : [before])])
}

/**
 * Gives the old counts of UTC days the bounds of the same dates in a time zone, as the gateway means them. In
 * Auckland's summer, most of such a day lies on the next date.
 */
export function onLocalDates<H extends History>(history: H, midnight: (day: string) => number): H {
  const local = (at: string): string => new Date(midnight(at.slice(0, 10))).toISOString()
  const ofUtc = ({ start, end }: WindowCount): boolean => [start, end].every((at) => Date.parse(at) % (24 * hour) === 0)
  const counts = history.counts.map((count) => (ofUtc(count) ? { ...count, start: local(count.start), end: local(count.end) } : count))
  return { ...history, counts }
}

type Open = { start: number; count: number | undefined }

/** Divides a history among bars. A count's middle decides, because the gateway moves bounds whose details are gone. */
function byBar(limits: readonly number[], history: History | undefined): History['counts'][] {
  const all = limits.slice(1).map((): History['counts'] => [])
  for (const final of history?.counts ?? []) {
    const middle = (Date.parse(final.start) + Date.parse(final.end)) / 2
    all[limits.findIndex((limit) => limit >= middle) - 1]?.push(final)
  }
  return all
}

/** Returns the hours or days between the given bounds, with the counts of a history and of any open windows. */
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

/**
 * Returns the start times of the up to seven windows that get a label on the time axis. They are round times in this
 * computer's time zone.
 */
export function ticks(shown: readonly Slot[]): number[] {
  const [first, last] = [shown[0]!, shown.at(-1)!]
  const step = (last.end - first.start) / 6
  const starts = shown.map(({ start }) => start)
  if (step > 48 * hour) return starts.filter((_, i) => i % (shown.length / 6) === 0)
  if (step > 24 * hour) return starts.filter((start) => new Date(start).getHours() === 0)
  const offset = (at: number) => new Date(at).getTimezoneOffset() * 60_000
  const barsApart = [2, 3, 4, 6, 10, 12].find((n) => 6 * n >= shown.length) ?? 24
  return starts.filter((start) => (start - offset(start)) % (barsApart * (first.end - first.start)) === 0)
}
