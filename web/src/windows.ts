import { gain, net, type Bounded, type Final } from './types'

/** The known likes of a video. Each array has one entry (a row) per window length, the shortest length first. */
export type Counts = {
  /** Whether the gateway has sent this video's current counts. If it has, any count that is still missing is zero. */
  received: boolean
  total: number | undefined
  running: readonly (Bounded | undefined)[]
  /** For each length, the last known count of the window before the one in `running`. */
  ended: readonly (Bounded | undefined)[]
  finals: readonly (Final | undefined)[]
}

export const nothingKnown: Counts = {
  received: false,
  total: undefined,
  running: [undefined, undefined, undefined],
  ended: [undefined, undefined, undefined],
  finals: [undefined, undefined, undefined],
}

/** Returns the window of this length that contains an instant: windows tumble, aligned to the epoch. */
export function windowAt(now: number, ms: number): { start: number; end: number } {
  const start = Math.floor(now / ms) * ms
  return { start, end: start + ms }
}

/**
 * Returns the running count of the current window. The gateway sends no message when a window ends. So if the last
 * known window has ended, the current window is assumed to have no likes. But a disconnected page cannot assume that,
 * so the count of the current window is then undefined rather than 0.
 */
export function running(c: Counts, row: number, at: { now: number; ms: number; connected: boolean }, measure = net) {
  const last = c.running[row]
  if (last && last.end > at.now) return { start: last.start, end: last.end, count: measure(last) }
  const empty = windowAt(at.now, at.ms)
  return { ...empty, count: at.connected ? 0 : undefined }
}

/**
 * Returns the window before the current one. The window is settled once its final count is known; until then, its
 * last known count is returned. A window without likes gets no final count. Such a window is settled once closingTime
 * has passed, because any final count would have arrived by then.
 */
export function finished(c: Counts, row: number, at: { now: number; ms: number; connected: boolean }, measure = net) {
  const end = running(c, row, at).start
  const before = { start: end - at.ms, end }
  const final = c.finals[row]
  if (final && final.start === before.start) return { ...before, count: measure(final), settled: true }
  const last = [c.running[row], c.ended[row]].find((w) => w?.start === before.start)
  if (last) return { ...before, count: measure(last), settled: false }
  const settled = at.now - end > closingTime
  const empty = at.connected && (settled || !hasUnseenLikes(c, row, end))
  return { ...before, count: empty ? 0 : undefined, settled: settled && at.connected }
}

/** Reports whether the page came too late for the window that ended at `end`, and the total suggests likes in it. */
function hasUnseenLikes(c: Counts, row: number, end: number): boolean {
  const current = c.running[row]
  if (current?.start !== end || c.ended[row] || c.total === undefined) return false
  return c.total - gain(current) !== (c.finals[row]?.total ?? 0)
}

/** Applies new running counts. If they belong to a newer window, the old window's count moves to the field `ended`. */
export function runOn(c: Counts, running: readonly Bounded[]): Counts {
  const ended = c.ended.map((known, row) => {
    const last = c.running[row]
    return last && last.start < running[row]!.start ? last : known
  })
  return { ...c, running, ended }
}

/** The longest time from a window's end to its final count: COUNTER_GRACE plus COUNTER_IDLE_AFTER, plus a margin. */
export const closingTime = 10_000
