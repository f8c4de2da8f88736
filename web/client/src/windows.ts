import { Following, type Source, type Total } from './follow.js'
import type { Freshness, VideoCounts, WindowCount, WindowName } from './types.js'

/** The current likes of a video. */
export type Likes = Total & {
  /** The likes in the current window of each length. */
  windows: Record<WindowName, WindowCount>
}

export type Listener = (likes: Likes) => void

type Pushed = { video_uid: string; total: number; windows: Likes['windows']; as_of: string }

/** The events of /videos/likes/stream. */
export const countEvents: Source<Likes>['events'] = {
  feed_state: (state: Freshness) => ({ ...state, videos: [] }),
  live_counts: ({ video_uid: id, total, windows, as_of }: Pushed) => ({ as_of, videos: [{ id, total, windows }] }),
}

export const running = ({ id, total, windows: w }: VideoCounts): Omit<Likes, 'stale'> =>
  ({ id, total, windows: { '1min': w['1min'].running, '5min': w['5min'].running, '10min': w['10min'].running } })

/** Follows counts with their windows. It begins each new window itself, because the gateway sends nothing then. */
export class FollowingWindows extends Following<Likes> {
  #ahead = -Infinity // a lower bound on how many milliseconds the gateway's clock is ahead of this computer's
  #rolls: ReturnType<typeof setTimeout> | undefined

  protected override fresh(stale: boolean, asOf?: string | null): void {
    if (!stale && asOf) this.#ahead = Math.max(this.#ahead, Date.parse(asOf) - Date.now())
    super.fresh(stale)
  }

  protected override shown(likes: Likes): Likes {
    if (likes.stale) return likes
    const now = Date.now() + this.#ahead
    const windows = Object.entries(likes.windows).map(([name, window]) => [name, current(window, now)] as const)
    const left = Math.min(...windows.map(([, { end }]) => Date.parse(end))) - now // the same for all videos
    if (Number.isFinite(left)) {
      this.#rolls ??= setTimeout(() => {
        this.#rolls = undefined
        this.showAll()
      }, left + 1)
    }
    return { ...likes, windows: Object.fromEntries(windows) as Likes['windows'] }
  }

  protected override end(): void {
    super.end()
    clearTimeout(this.#rolls)
    this.#rolls = undefined
  }
}

/** Returns the given window or, if it has ended, the current window with a count of zero. */
function current(window: WindowCount, now: number): WindowCount {
  const [start, end] = [Date.parse(window.start), Date.parse(window.end)]
  if (now < end) return window
  const begin = start + Math.floor((now - start) / (end - start)) * (end - start)
  return { count: 0, start: new Date(begin).toISOString(), end: new Date(begin + end - start).toISOString() }
}
