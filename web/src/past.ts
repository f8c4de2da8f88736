import type { History } from '../client/src/gateway'
import { net } from './types'
import { finished, running, type Counts } from './windows'

/** One window of a chart. `likes` is undefined if the window's count is not known. */
export type Slot = { start: number; end: number; likes: number | undefined; is: 'final' | 'closing' | 'running' }

type Known = { counts: Counts; row: number; now: number; ms: number; connected: boolean }

/**
 * Returns the last n windows of one length, oldest first. The last of them is the current window.
 * The counts of past windows come from the argument `history`. The count of the current window comes from the argument
 * `counts`, which the gateway has pushed. If `history` does not include the previous window yet, the count of that
 * window also comes from `counts`.
 */
export function slots(n: number, history: History | undefined, { counts, row, ...at }: Known): Slot[] {
  const current = running(counts, row, at)
  const before = finished(counts, row, at)
  const past = new Map(history?.counts.map((final) => [Date.parse(final.start), net(final)]))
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
 * Returns the top of a chart's scale: a round number that is at least as large as the argument `most`. The result is
 * even, so that the middle of the scale is a whole number.
 */
export function ceiling(most: number): number {
  if (most <= 4) return 4
  const ten = 10 ** Math.floor(Math.log10(most))
  return [1, 1.2, 1.6, 2, 3, 4, 5, 6, 8, 10].map((step) => step * ten).find((top) => top >= most && top % 2 === 0)!
}

/**
 * Returns the start times of the five or six windows that get a label on the time axis. They are round times in this
 * computer's time zone.
 */
export function ticks(shown: readonly Slot[]): number[] {
  const [first, last] = [shown[0]!, shown.at(-1)!]
  const step = (last.end - first.start) / 6
  const end = last.end - 0.7 * step // on a phone, a later label would be cut off
  const offset = (at: number) => new Date(at).getTimezoneOffset() * 60_000
  return shown.map(({ start }) => start).filter((start) => start <= end && (start - offset(start)) % step === 0)
}
