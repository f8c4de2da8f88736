import { Backoff } from './backoff.js'
import { validIds, type ErrorListener, type VideoIds } from './ids.js'
import { Stream } from './stream.js'
import type { Tickets } from './tickets.js'
import type { Freshness } from './types.js'

/** A video's likes of all time. `total` is below zero if more likes were taken back than sent. */
export type Total = {
  id: string
  total: number
  /** True if these counts may be out of date, because the gateway does not answer or lags behind. */
  stale: boolean
}

/** What an answer or an event says. */
type News<T> = Partial<Freshness> & { videos: Omit<T, 'stale'>[] }

/** The functions through which the class Following uses a gateway. */
export type Source<T> = {
  counts: (ids: readonly string[], failed: ErrorListener, uncached: boolean) => Promise<News<T>>
  /** For how many milliseconds an answer may have been in caches, unless it is `uncached`. */
  cachedFor: number
  tickets: Tickets
  events: Record<string, (data: never) => News<T>>
  /** Returns as many ids from the start of the list as one stream can carry. */
  streamable: (ids: readonly string[]) => readonly string[]
  /** Returns the URL of the stream of these videos. */
  url: (ids: readonly string[]) => string
}

/** One call of `follow`. `told` has the ids for which `failed` was called. */
type Follower<T> = { changed: (likes: T) => void; failed: ErrorListener; told: Set<string>; live: boolean }

/** The video's counts are at least as new as the time `heard`. `cutOff` is set if they have waited for a ticket since. */
type Video<T> = { likes: T | undefined; followers: Set<Follower<T>>; heard: number; cutOff?: boolean }

const gather = 100 // milliseconds that a change of the preferred videos waits for more changes
const reopenEvery = 5000 // milliseconds between two changes of the stream, at least

/**
 * Follows videos over one stream of server-sent events. The counts of videos that do not fit into the stream are
 * requested regularly. While the stream does not work, the counts of all videos are requested regularly.
 */
export class Following<T extends Total> {
  readonly #gateway: Source<T>
  readonly #videos = new Map<string, Video<T>>()
  readonly #stream: Stream
  readonly #backoff = new Backoff()
  readonly #asking = new Set<string>()
  readonly #preferred = new Set<{ id: string }>()
  #streamed = new Set<string>()
  #sent = new Map<string, string | undefined>() // the tickets in the stream's URL
  #reopenAt = 0
  #chooses: ReturnType<typeof setTimeout> | undefined
  #stale = false
  #answers = 0

  constructor(gateway: Source<T>) {
    this.#gateway = gateway
    this.#stream = new Stream({
      wanted: () => this.#wanted,
      begin: () => this.#begin(),
      end: () => this.end(),
      url: () => {
        this.#sent = new Map([...this.#streamed].map((id) => [id, gateway.tickets.of(id, 'see')]))
        return this.#streamed.size > 0 ? gateway.url([...this.#streamed]) : undefined
      },
      events: {
        ...Object.fromEntries(Object.entries(gateway.events).map(([name, read]) => [name, (data: never) => this.#take(read(data))])),
        ticket_expired: ({ videos }: { videos: string[] }) => {
          for (const id of videos) gateway.tickets.refuse(id, 'see', this.#sent.get(id), 'it has expired')
        },
      },
      silent: () => this.fresh(true),
      poll: () => this.#poll((id) => !this.#stream.works || !this.#streamed.has(id)),
    })
    gateway.tickets.listen((id) => this.#ticketChanged(id))
  }

  /** Without `live`, a video is read only until its counts are known. */
  follow(given: VideoIds, changed: (likes: T) => void, failed: ErrorListener, live = true): () => void {
    const follower: Follower<T> = { changed, failed, told: new Set(), live }
    // Errors are reported later, so that the caller can finish its setup first.
    const reports: ReturnType<typeof setTimeout>[] = []
    const ids = new Set(validIds(given, (error, id) => reports.push(setTimeout(() => tell(follower, error, id)))))
    for (const id of ids) {
      const video = this.#videos.get(id) ?? { likes: undefined, followers: new Set(), heard: -Infinity }
      this.#videos.set(id, video)
      if (video.likes) changed(video.likes)
      video.followers.add(follower)
      if (this.#gateway.tickets.hides(id)) reports.push(setTimeout(() => this.#ticketChanged(id)))
    }
    const kept = [...ids].map((id) => this.#gateway.tickets.keep(id))
    this.#stream.update()
    return () => {
      for (const end of kept) end()
      for (const report of reports) clearTimeout(report)
      for (const id of ids) {
        const video = this.#videos.get(id)
        if (video?.followers.delete(follower) && video.followers.size === 0) this.#videos.delete(id)
      }
      this.#stream.update()
    }
  }

  prefer(id: string): () => void {
    const preference = { id }
    this.#preferred.add(preference)
    this.#chooseIn(gather)
    return () => void this.#preferred.delete(preference)
  }

  /** Stops asking for a video that needs a new ticket, and goes on once it has one. */
  #ticketChanged(id: string): void {
    const { tickets } = this.#gateway
    const video = this.#videos.get(id)
    // The next stream gets the new ticket, or else must leave the video out.
    if (tickets.hides(id) || tickets.of(id, 'see') !== this.#sent.get(id)) this.#streamed.delete(id)
    if (!video) return
    if (tickets.hides(id)) {
      video.cutOff = true
      if (video.likes) this.#change(video, video.likes)
    }
    const error = tickets.errorOf(id, 'see')
    for (const follower of [...video.followers]) {
      if (error) tell(follower, error, id)
      else follower.told.delete(id)
    }
    this.#stream.update()
  }

  #begin(): void {
    const resumed = !this.#stream.opened
    this.#choose()
    this.#poll(() => resumed)
  }

  /** Opens a new stream if the present one lacks a preferred video, or has room for more videos. */
  #choose(): void {
    const { opened } = this.#stream
    const preferred = new Set([...this.#preferred].map(({ id }) => id))
    const live = this.#ids(isLive)
    const next = this.#gateway.streamable(ranked(live, preferred))
    const room = live.filter((id) => this.#streamed.has(id)).length < next.length
    if (opened) {
      if (!next.some((id) => !this.#streamed.has(id) && (room || preferred.has(id)))) return
      if (Date.now() < this.#reopenAt) return this.#chooseIn(Math.min(this.#reopenAt - Date.now(), reopenEvery))
      this.#reopenAt = Date.now() + reopenEvery
    }
    this.#streamed = new Set(next)
    this.#stream.open()
  }

  #chooseIn(wait: number): void {
    if (!this.#stream.opened) return
    this.#chooses ??= setTimeout(() => {
      this.#chooses = undefined
      this.#choose()
    }, wait)
  }

  protected end(): void {
    clearTimeout(this.#chooses)
    this.#chooses = undefined
    this.#reopenAt = 0
  }

  get #wanted(): boolean {
    return this.#ids((video) => isLive(video) || isUnknown(video)).length > 0
  }

  /** Returns the chosen videos, except those that wait for a ticket. */
  #ids(chosen: (video: Video<T>, id: string) => boolean): string[] {
    return [...this.#videos].flatMap(([id, video]) => (!this.#gateway.tickets.hides(id) && chosen(video, id) ? [id] : []))
  }

  /** Requests the live counts that are `missed`, and all unknown ones: a stream may omit videos without likes. */
  #poll(missed: (id: string) => boolean): void {
    const ids = this.#ids((video, id) => !this.#asking.has(id) && (isUnknown(video) || (isLive(video) && missed(id))))
    // A stream does not repeat what it sent before a video was followed again, so it would not correct a cached answer.
    void this.read(ids, this.#stream.works && ids.some((id) => this.#streamed.has(id)))
  }

  /** Requests counts, and reports whether they came and are not stale. */
  async read(ids: readonly string[], uncached: boolean): Promise<boolean> {
    if (ids.every((id) => this.#gateway.tickets.hides(id)) || this.#backoff.waits) return false
    const since = Date.now() - (uncached ? 0 : this.#gateway.cachedFor)
    const answers = this.#answers
    for (const id of ids) this.#asking.add(id)
    try {
      const news = await this.#gateway.counts(ids, (error, id) => this.#fail(error, id), uncached)
      this.#backoff.worked()
      this.#answers++
      this.#take(news, since)
      if (!this.#wanted) this.#stream.update()
      return !news.stale && !ids.some((id) => this.#gateway.tickets.hides(id))
    } catch (error) {
      this.#backoff.failed(error)
      // If another request has succeeded meanwhile, none may follow that would end the staleness.
      if (!this.#stream.works && answers === this.#answers) this.fresh(true)
      for (const id of ids) this.#fail(error as Error, id)
      return false
    } finally {
      for (const id of ids) this.#asking.delete(id)
    }
  }

  /** Takes in an event, or an answer that may be as old as `since`, and so must not replace what was heard later. */
  #take({ videos, stale = this.#stale, as_of }: News<T>, since?: number): void {
    this.fresh(since !== undefined && this.#stream.works ? this.#stale : stale, as_of)
    for (const likes of videos) {
      const video = this.#videos.get(likes.id)
      if (!video || (video.heard >= (since ?? Infinity) && video.heard <= Date.now())) continue // a clock may be set back
      video.heard = since ?? Date.now()
      video.cutOff &&= this.#gateway.tickets.hides(likes.id)
      this.#change(video, likes)
    }
  }

  /** Reports why a video has no counts. A video that has counts keeps them, and becomes stale instead. A lacking ticket has its own report. */
  #fail(error: Error, id: string): void {
    const video = this.#videos.get(id)
    if (video && !video.likes && !this.#gateway.tickets.hides(id)) for (const follower of [...video.followers]) tell(follower, error, id)
  }

  protected fresh(stale: boolean, _asOf?: string | null): void {
    if (stale === this.#stale) return
    this.#stale = stale
    this.showAll()
  }

  /** Returns what followers get for a video's counts. */
  protected shown(likes: T): T {
    return likes
  }

  protected showAll(): void {
    for (const video of this.#videos.values()) if (video.likes) this.#change(video, video.likes)
  }

  #change(video: Video<T>, next: Omit<T, 'stale'>): void {
    const likes = this.shown({ ...next, stale: this.#stale || !!video.cutOff } as T)
    if (JSON.stringify(likes) === JSON.stringify(video.likes)) return
    video.likes = likes
    for (const { changed } of [...video.followers]) changed(likes)
  }
}

const isUnknown = <T>({ likes, cutOff }: Video<T>): boolean => !likes || !!cutOff

const isLive = <T>({ followers }: Video<T>): boolean => [...followers].some(({ live }) => live)

/** Puts the preferred ids first, and then their neighbors in the list, which a feed is likely to show next. */
function ranked(ids: readonly string[], preferred: ReadonlySet<string>): string[] {
  const places = ids.flatMap((id, place) => (preferred.has(id) ? [place] : []))
  const middle = places[places.length >> 1] ?? 0
  const distances = ids.map((id, place) => ({ id, distance: preferred.has(id) ? -1 : Math.abs(place - middle) }))
  return distances.sort((a, b) => a.distance - b.distance).map(({ id }) => id)
}

function tell({ failed, told }: Follower<never>, error: Error, id: string): void {
  if (told.has(id)) return
  told.add(id)
  failed(error, id)
}
