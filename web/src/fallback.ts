import { Gateway, type VideoCounts } from '../client/src/gateway'
import { Stream } from '../client/src/stream'
import { Pulse } from './pulse'
import { Store } from './store'
import { readFeedState, readFinal, readLive, windowNames, type Config, type FeedState, type Final, type Live } from './types'

/** Receives the counts that a Fallback gets from the gateway. */
type Receiver = {
  running: (live: Live) => void
  final: (final: Final) => void
  /** Is called after the Fallback has passed the current counts of these videos to `running` and `final`. */
  received: (ids: readonly string[]) => void
}

/** How counts arrive, and what the gateway reports about them. */
export type Way = { by: 'events' | 'requests'; feed: FeedState | undefined }

// The least time between two polls, in milliseconds; the Stream adds up to 50 % at random. Two such intervals are
// shorter than the time after which a Pulse reports that the gateway is silent.
const anyId = '-'
const pollEvery = 1500
const pushedIn = 1000 // milliseconds by which a working stream may lag behind the answer to a poll

/**
 * Gets counts if Socket.IO is blocked. It uses a stream of server-sent events. If a proxy holds the events back, the
 * Fallback polls. A dead stream looks like a quiet one, so the Fallback polls even while the stream seems to work, and
 * compares the answers with the events. A Fallback that was stopped cannot be used again.
 */
export class Fallback extends Gateway {
  /** How counts arrive. It is undefined before the gateway's first answer, and while the gateway does not answer. */
  readonly way = new Store<Way | undefined>(undefined)
  /** When the gateway last answered, by this computer's clock. */
  heardAt = 0
  readonly #receiver: Receiver
  readonly #stream: Stream
  readonly #pulse = new Pulse()
  readonly #pushedAt = new Map<string, number>()
  readonly #totals = new Map<string, number>() // by video: the last total that was passed on
  readonly #finalUntil = new Map<string, number>() // by video: the window end of the newest final count passed on
  #ids: readonly string[] | undefined = [] // undefined once stopped
  #streamed: readonly string[] = []
  #waiting: ((received: boolean) => void)[] = [] // callers of follow that wait for an answer
  #asking = false

  constructor(url: string, config: Config, receiver: Receiver, key?: string) {
    super(url, config.maxRooms, key)
    this.#receiver = receiver
    const final = (payload: unknown) => this.#pushed(readFinal(payload), this.#final)
    const events = {
      feed_state: (payload: unknown) => this.#heard(readFeedState(payload)),
      [config.liveEvent]: (payload: unknown) => this.#pushed(readLive(payload), this.#running),
      ...Object.fromEntries(config.windows.map(({ event }) => [event, final])),
    }
    this.#stream = new Stream({
      wanted: () => this.#ids !== undefined,
      begin: () => this.#begin(),
      end: () => this.#ids && this.way.set(undefined), // hiding the page ends the stream and the polling
      // A stream of counts needs at least one video. If no video is followed, any id brings the event feed_state.
      url: () => this.stream(this.#streamed.length > 0 ? this.#streamed : [anyId]),
      events,
      poll: () => void this.#poll(),
    }, pollEvery)
    this.#pulse.silentSince.subscribe(() => this.#pulse.silentSince.get() !== undefined && this.way.set(undefined))
    this.#pulse.start()
  }

  /** Follows exactly these videos. Returns true once their current counts have come, false if they did not. */
  follow(ids: readonly string[]): Promise<boolean> {
    this.#ids = ids
    this.#stream.update()
    return new Promise((done) => this.#waiting.push(done))
  }

  stop(): void {
    this.#ids = undefined
    this.#stream.update()
    this.#pulse.stop()
    for (const done of this.#waiting.splice(0)) done(false)
  }

  #begin(): void {
    this.#streamed = this.groups(this.#ids!)[0] ?? []
    for (const known of [this.#pushedAt, this.#totals, this.#finalUntil]) known.clear()
    this.#stream.open()
    void this.#poll()
  }

  #pushed<T extends { id: string }>(counts: T | undefined, pass: (counts: T) => void): void {
    if (!counts || !this.#ids) return
    this.#pushedAt.set(counts.id, Date.now())
    pass(counts)
  }

  readonly #running = (live: Live): void => {
    this.#totals.set(live.id, live.total)
    this.#receiver.running(live)
  }

  readonly #final = (final: Final): void => {
    this.#finalUntil.set(final.id, Math.max(final.end, this.#finalUntil.get(final.id) ?? 0))
    this.#receiver.final(final)
  }

  /** Requests the counts. If no video is followed, requests those of any id, to check that the gateway answers. */
  async #poll(): Promise<void> {
    const ids = this.#ids
    if (!ids || this.#asking) return
    const waiting = this.#waiting.splice(0)
    // `streamed` has the videos whose counts the stream is expected to deliver.
    const streamed = new Set(this.#stream.works && waiting.length === 0 ? this.#streamed : [])
    const asked = Date.now()
    this.#asking = true
    const request = ids.length > 0 ? this.counts(ids) : this.counts([anyId]).then((state) => ({ ...state, videos: [] }))
    const answer = await request.catch(() => undefined)
    this.#asking = false
    const received = answer !== undefined && this.#ids !== undefined
    if (received) {
      const polled = answer.videos.filter(({ id }) => !streamed.has(id))
      const expected = answer.videos.filter(({ id }) => streamed.has(id))
      for (const counts of this.#notPushed(polled, asked)) this.#pass(counts)
      this.#receiver.received(polled.map(({ id }) => id))
      if (expected.length > 0) setTimeout(() => ids === this.#ids && this.#compare(expected, asked), pushedIn)
      const feed = readFeedState(answer)
      this.#heard(feed && { ...feed, reason: this.#stream.works ? this.way.get()?.feed?.reason : undefined })
    } else if (this.#ids && (!this.#stream.works || waiting.length > 0)) {
      this.#waiting.push(() => undefined) // this dummy caller makes the next poll pass on the counts of all videos
      this.way.set(undefined)
    }
    for (const done of waiting) done(received)
  }

  /** Leaves out the videos for which an event has come since the request was sent: the event has newer counts. */
  #notPushed(videos: readonly VideoCounts[], asked: number): VideoCounts[] {
    return videos.filter(({ id }) => (this.#pushedAt.get(id) ?? 0) < asked)
  }

  /** Replaces the stream if an answer has counts that the stream should have brought. */
  #compare(videos: readonly VideoCounts[], asked: number): void {
    const missed = this.#notPushed(videos, asked).filter(({ id, total, windows }) => {
      const ends = windowNames.flatMap((name) => windows[name].final?.end ?? [])
      return total !== (this.#totals.get(id) ?? 0) || ends.some((end) => Date.parse(end) > (this.#finalUntil.get(id) ?? 0))
    })
    if (missed.length === 0 || !this.#stream.works) return
    for (const counts of missed) this.#pass(counts)
    this.#stream.open()
    const way = this.way.get()
    if (way) this.way.set({ ...way, by: 'requests' })
  }

  /** Passes on the counts from an answer as if they had come in events. */
  #pass({ id, total, windows }: VideoCounts): void {
    for (const type of windowNames) {
      const counts = windows[type].final
      const final = counts && readFinal({ ...counts, id, type, window_start: counts.start, window_end: counts.end })
      if (final) this.#final(final)
    }
    const running = Object.fromEntries(windowNames.map((name) => [name, windows[name].running]))
    // The page estimates the gateway's clock from as_of, the time at which counts were written. The answer to a poll
    // lacks that time. Use the start of the current window instead: the gateway's clock has at least reached it.
    const live = readLive({ video_uid: id, total, windows: running, as_of: windows['1min'].running.start })
    if (live) this.#running(live)
  }

  #heard(feed: FeedState | undefined): void {
    if (!this.#ids || !this.#stream.opened) return // an answer may arrive after the page was hidden
    this.heardAt = Date.now()
    this.#pulse.heard()
    this.way.set({ by: this.#stream.works ? 'events' : 'requests', feed })
  }
}
