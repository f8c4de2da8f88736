import type { Freshness, VideoCounts, WindowCount, WindowName } from './gateway.js'
import { Stream } from './stream.js'

/** The current likes of a video. `total` is below zero if more likes were taken back than sent. */
export type Likes = {
  id: string
  total: number
  /** The likes of the current windows of each size. */
  windows: Record<WindowName, WindowCount>
  /** Whether there may be newer counts: the gateway does not answer, or is behind. */
  stale: boolean
}

export type Listener = (likes: Likes) => void

/** What Following needs of a gateway. */
type Source = {
  counts: (ids: readonly string[]) => Promise<Freshness & { videos: VideoCounts[] }>
  /** Returns the first ids, as many as fit into one stream. */
  streamable: (ids: readonly string[]) => readonly string[]
  /** Returns the URL of the stream of these videos. */
  url: (ids: readonly string[]) => string
}

type Video = { likes: Likes | undefined; listeners: Set<Listener>; pushed: number }

type Pushed = { video_uid: string; total: number; windows: Likes['windows']; as_of: string }

/**
 * Follows videos over one stream of server-sent events. If there is no stream, or if not all videos fit into it, the
 * counts of the missing videos are requested regularly.
 */
export class Following {
  readonly #gateway: Source
  readonly #videos = new Map<string, Video>()
  readonly #stream = new Stream({
    wanted: () => this.#videos.size > 0,
    begin: () => this.#begin(),
    end: () => this.#end(),
    url: () => this.#gateway.url([...this.#streamed]),
    events: { feed_state: (state: Freshness) => this.#fresh(state), live_counts: (live: Pushed) => this.#pushed(live) },
    // The stream sends nothing for a video without likes. So poll such a video, too, if its first request failed.
    poll: () => void this.#poll((id, { likes }) => !this.#stream.works || !this.#streamed.has(id) || !likes),
  })
  #known: ReadonlySet<string> = new Set() // the videos that were followed when the stream was opened
  #streamed: ReadonlySet<string> = new Set()
  #stale = false
  #ahead = -Infinity // milliseconds to add to this computer's clock to get the gateway's time, or a little less
  #rolls: ReturnType<typeof setTimeout> | undefined

  constructor(gateway: Source) {
    this.#gateway = gateway
  }

  follow(ids: readonly string[], listener: Listener): () => void {
    const called: Listener = (likes) => listener(likes) // the same function may follow twice
    for (const id of ids) {
      const video = this.#videos.get(id) ?? { likes: undefined, listeners: new Set(), pushed: 0 }
      this.#videos.set(id, video)
      if (video.likes && !video.listeners.has(called)) called(video.likes)
      video.listeners.add(called)
    }
    this.#stream.update()
    return () => {
      for (const id of ids) {
        const video = this.#videos.get(id)
        if (video?.listeners.delete(called) && video.listeners.size === 0) this.#videos.delete(id)
      }
      this.#stream.update()
    }
  }

  #begin(): void {
    const [ids, known] = [[...this.#videos.keys()], this.#known]
    if (ids.some((id) => !known.has(id))) {
      this.#known = new Set(ids)
      this.#streamed = new Set(this.#gateway.streamable(ids))
      this.#stream.open()
    }
    void this.#poll((id, { likes }) => !known.has(id) || !likes) // a stream brings no counts of videos without likes
  }

  #end(): void {
    this.#known = new Set()
    clearTimeout(this.#rolls)
    this.#rolls = undefined
  }

  #pushed({ video_uid: id, total, windows, as_of }: Pushed): void {
    this.#learn(as_of)
    const video = this.#videos.get(id)
    if (!video) return
    video.pushed = Date.now()
    this.#change(video, { id, total, windows, stale: this.#stale })
  }

  /** Requests the counts of the videos for which `needed` returns true. */
  async #poll(needed: (id: string, video: Video) => boolean): Promise<void> {
    const ids = [...this.#videos].flatMap(([id, video]) => (needed(id, video) ? [id] : []))
    if (ids.length === 0) return
    const asked = Date.now()
    try {
      const { videos, ...state } = await this.#gateway.counts(ids)
      this.#fresh(state)
      for (const { id, total, windows: w } of videos) {
        const video = this.#videos.get(id)
        if (!video || video.pushed >= asked) continue // what was pushed meanwhile is newer
        const windows = { '1min': w['1min'].running, '5min': w['5min'].running, '10min': w['10min'].running }
        this.#change(video, { id, total, windows, stale: state.stale })
      }
    } catch {
      if (!this.#stream.works) this.#fresh({ stale: true, as_of: null })
    }
  }

  #fresh({ stale, as_of }: Freshness): void {
    if (!stale && as_of !== null) this.#learn(as_of)
    if (stale === this.#stale) return
    this.#stale = stale
    for (const video of this.#videos.values()) if (video.likes) this.#change(video, { ...video.likes, stale })
  }

  /** Learns the gateway's time, which is at least the instant in its newest message. */
  #learn(asOf: string): void {
    this.#ahead = Math.max(this.#ahead, Date.parse(asOf) - Date.now())
  }

  #change(video: Video, next: Likes): void {
    const windows = Object.entries(next.windows).map(([name, window]) => [name, this.#current(window)])
    const likes = { ...next, windows: Object.fromEntries(windows) as Likes['windows'] }
    if (!this.#stale) this.#rolls ??= this.#roll(likes)
    if (JSON.stringify(likes) === JSON.stringify(video.likes)) return
    video.likes = likes
    for (const listener of [...video.listeners]) listener(likes)
  }

  /**
   * Returns the given window or, if it has ended, the current window with a count of zero. The gateway sends no message
   * when a window ends.
   */
  #current(window: WindowCount): WindowCount {
    const [start, end, now] = [Date.parse(window.start), Date.parse(window.end), Date.now() + this.#ahead]
    if (this.#stale || now < end) return window
    const begin = start + Math.floor((now - start) / (end - start)) * (end - start)
    return { count: 0, start: new Date(begin).toISOString(), end: new Date(begin + end - start).toISOString() }
  }

  /** Returns a timer for the end of the shortest window, which is the same for all videos. */
  #roll({ windows }: Likes): ReturnType<typeof setTimeout> | undefined {
    const left = Math.min(...Object.values(windows).map(({ end }) => Date.parse(end))) - Date.now() - this.#ahead
    if (!Number.isFinite(left)) return undefined
    return setTimeout(() => {
      this.#rolls = undefined
      for (const video of this.#videos.values()) if (video.likes) this.#change(video, video.likes)
    }, left + 1)
  }
}
