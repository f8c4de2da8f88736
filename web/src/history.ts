import { gain, type Bounded } from './types'
import { closingTime, nothingKnown, type Counts } from './windows'

/** How many bars a chart has. */
export const bars = 60

const longestAverage = 10_000 // milliseconds over which the current rate is averaged, unless the chart is short

type Observation = {
  known: Counts
  at: number // milliseconds, servers' time
  lostAt: number | undefined // since when the page got no counts; undefined if there was no outage
}

/** Likes per second of one bar. `observed` is false if the bar is an average over a longer time. */
export type Bar = { rate: number; observed: boolean }

/** The likes minus the unlikes of the half-open interval [start, end). */
type Stretch = { start: number; end: number; likes: number }

/**
 * The likes of a video over a span of time, as the bars of a chart, and as the current rate. Each call of `observe`
 * reports the video's counts. Likes that come while the page watches go to the bar of their arrival. Those from before
 * the first observation, or from an outage, are spread evenly over the time in which the counts allow them to have
 * come. Unlikes and imported likes are not shown.
 */
export class History {
  readonly #span: number // milliseconds
  readonly #average: number // milliseconds
  readonly #bars = new Map<number, Bar>() // keyed by the bar's number; bars are numbered from the epoch
  #recent: { at: number; likes: number }[] = []
  #last: Observation | undefined
  #watchedSince = Infinity // the first observation, or the end of the last outage

  constructor(span: number) {
    this.#span = span
    this.#average = Math.min(longestAverage, span / 4)
  }

  observe(next: Observation): void {
    const { known, at, lostAt } = next
    const last = this.#last
    this.#last = next
    if (last && lostAt === undefined) {
      // A count that comes after the end of its window has no later likes.
      this.#arrive(increase(last, next), Math.min(at, (known.running[0]?.end ?? Infinity) - 1))
    } else {
      const before = last?.known ?? nothingKnown
      const from = last ? Math.max(lostAt!, before.running[0]?.start ?? 0) : 0
      for (const stretch of missed(before, known, Math.min(from, at - 1), at)) this.#spread(stretch, at)
      this.#watchedSince = at
    }
    if (last && this.#barAt(last.at) !== this.#barAt(at)) this.#forget(at)
  }

  /** Returns the bars of the span that ends at an instant, oldest first. The last bar grows until it is over. */
  until(at: number): Bar[] {
    const first = this.#barAt(at) - bars + 1
    return Array.from({ length: bars }, (_, i) => this.#bars.get(first + i) ?? { rate: 0, observed: true })
  }

  /**
   * Returns the likes per second in the seconds before an instant, or undefined if the page has watched too few of
   * them. A single bar would not do, because likes arrive in batches, and the last bar may have only just begun.
   */
  rate(at: number): number | undefined {
    const watched = Math.min(this.#average, at - this.#watchedSince)
    if (watched < this.#average / 2) return undefined
    const recent = this.#recent.filter((each) => each.at > at - watched && each.at <= at)
    return (1000 * sum(recent.map(({ likes }) => likes))) / watched
  }

  #barAt(at: number): number {
    return Math.floor((at * bars) / this.#span)
  }

  #arrive(likes: number, at: number): void {
    if (likes <= 0) return
    this.#add(this.#barAt(at), likes, true)
    this.#recent.push({ at, likes })
  }

  #spread({ start, end, likes }: Stretch, now: number): void {
    if (likes <= 0) return
    // A bar need not last whole milliseconds. Times are multiplied by `bars`, so that no rounding error draws a bar.
    const first = Math.max(this.#barAt(start), this.#barAt(now) - bars)
    for (let bar = first; bar * this.#span < end * bars; bar++) {
      const covered = Math.min((bar + 1) * this.#span, end * bars) - Math.max(bar * this.#span, start * bars)
      this.#add(bar, (likes * covered) / ((end - start) * bars), false)
    }
  }

  #add(bar: number, likes: number, observed: boolean): void {
    const before = this.#bars.get(bar) ?? { rate: 0, observed }
    const rate = before.rate + (1000 * likes * bars) / this.#span
    this.#bars.set(bar, { rate, observed: observed && before.observed })
  }

  #forget(now: number): void {
    for (const bar of this.#bars.keys()) if (bar <= this.#barAt(now) - bars) this.#bars.delete(bar)
    this.#recent = this.#recent.filter(({ at }) => at > now - 2 * this.#average) // the page draws a little behind
  }
}

const sum = (numbers: number[]): number => numbers.reduce((all, n) => all + n, 0)

/** Returns the likes between two observations. It prefers a window's count, since an import also raises the total. */
function increase(last: Observation, next: Observation): number {
  const [before, now] = [last.known.running[2], next.known.running[2]]
  if (!now) return 0
  if (before?.start === now.start) return gain(now) - gain(before)
  // Only the total has the last likes of the window that has ended.
  const liked = now.count > 0 || next.at - last.at < closingTime
  return before && liked ? (next.known.total ?? 0) - (last.known.total ?? 0) : gain(now)
}

/**
 * Returns the likes that `known` has and `before` lacks, in stretches between `from` and `to` that do not overlap. The
 * shortest windows come first. A longer window then puts the rest of its likes into the time that is still open.
 */
function missed(before: Counts, known: Counts, from: number, to: number): Stretch[] {
  const found: Stretch[] = []
  const place = (start: number, end: number, likes: number) => {
    const inside = found.filter((each) => each.start >= start && each.end <= end)
    const rest = likes - sum(inside.map((each) => each.likes))
    const open = uncovered(Math.max(start, from), Math.min(end, to), found)
    const time = sum(open.map((each) => each.end - each.start))
    found.push(...open.map((each) => ({ ...each, likes: (rest * (each.end - each.start)) / time })))
  }
  const placeWindow = (w: Bounded | undefined, row: number) => {
    const seen = before.running[row]
    if (w) place(w.start, w.end, gain(w) - (seen?.start === w.start ? gain(seen) : 0))
  }
  for (const row of known.finals.keys()) {
    placeWindow(known.finals[row], row)
    placeWindow(known.running[row], row)
    if (row === 0) for (const { start, end } of quiet(known, to)) place(start, end, 0)
  }
  return found
}

/** Returns the times up to `to` that had no likes. The gateway sends no counts of such windows. */
function quiet({ total, running: [running], finals: [final] }: Counts, to: number): { start: number; end: number }[] {
  if (!running) return []
  const after = { start: Math.max(running.end, final?.end ?? 0), end: to }
  // A window between the two may still wait for its final count. The totals then differ by its likes.
  const nothingBetween = final && final.total + gain(running) === total
  return nothingBetween ? [{ start: final.end, end: running.start }, after] : [after]
}

/** Returns the parts of [start, end) that none of the stretches covers. */
function uncovered(start: number, end: number, stretches: readonly Stretch[]): { start: number; end: number }[] {
  const parts = []
  for (const each of [...stretches].sort((a, b) => a.start - b.start)) {
    parts.push({ start, end: Math.min(each.start, end) })
    start = Math.max(start, each.end)
  }
  return [...parts, { start, end }].filter((part) => part.end > part.start)
}
