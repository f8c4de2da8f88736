// This module sends a visitor's hearts. It runs in a browser, or in Node.js 26 or newer.

import { counterOf } from './counters.js'
import type { Total } from './follow.js'
import { raise, validIds, type VideoId } from './ids.js'
import type { LikeCounter } from './index.js'
import { isOfTicket, LikeError } from './like-error.js'
import { logOnce } from './log.js'
import { page } from './page.js'
import { newSecret } from './requests.js'
import { Site } from './site.js'
import { Taps, type Parcel } from './taps.js'

export type HeartsOptions = {
  /** The gateway's address; by default, the page's own origin. */
  gateway?: string | URL
  /** The API's address; by default, the one in the gateway's config.json. */
  api?: string | URL
  /** Has the tickets and the total; by default, the one that the elements of this gateway share. */
  counter?: LikeCounter
  /** The video's ticket for hearts. Give later ones to `counter`. */
  ticket?: string | null | undefined
}

export type HeartsState = {
  /** The video's likes, with this visitor's taps; undefined until they are known. */
  total: number | undefined
  /** True if `total` may be out of date. */
  stale: boolean
  /** True while some taps are not confirmed. */
  pending: boolean
  /** True while taps could not be sent, or have no answer for some seconds. */
  delayed: boolean
  /** Why taps were given up, or why `total` cannot be read. Its `kind` is 'ticket' while a new one is needed. */
  error: Error | undefined
}

const countedWithin = 10_000 // milliseconds for which a confirmed tap may be missing from a total

const isOffline = (): boolean => globalThis.navigator?.onLine === false

/** Sends the hearts of one video. Each tap is one anonymous like. */
export class Hearts {
  readonly counter: LikeCounter
  readonly #id: string
  readonly #site: Site
  readonly #taps = new Taps(Math.random, newSecret)
  readonly #followers = new Set<{ changed: (state: HeartsState) => void; last?: string }>()
  #likes: Total | undefined
  #countError: Error | undefined
  // A total does not say which taps it includes. But the number that was shown at a tap, plus one, is never too high.
  #atLeast = -Infinity
  #countedAt = 0 // when a total includes all confirmed taps
  #timer: ReturnType<typeof setTimeout> | undefined
  #unlisten: (() => void) | undefined // set while taps wait

  /** Throws if the id is not valid. */
  constructor(id: VideoId, { gateway, api, counter, ticket }: HeartsOptions = {}) {
    this.#id = validIds([id], raise)[0]!
    this.#site = new Site(gateway, api)
    this.#site.prepare() // taps outlive their page only if they need not ask for the API's address
    this.counter = counter ?? counterOf(this.#site.gateway)
    this.counter.tickets.offer(this.#id, ticket)
  }

  /** Sends a heart, together with the others of up to two seconds. Returns false if too many wait already. */
  tap(): boolean {
    if (this.#taps.waiting === 0) this.counter.tickets.retry(this.#id, 'hearts')
    const taken = this.#taps.tap(Date.now())
    if (taken && this.#likes) this.#atLeast = this.#total! + 1
    this.#work()
    return taken
  }

  /** Calls the listener with the state, now and after each change. Returns a function that unsubscribes. */
  follow(changed: (state: HeartsState) => void): () => void {
    const follower = { changed }
    this.#followers.add(follower)
    const counted = (likes: Total | undefined, error?: Error) => {
      this.#likes = likes
      this.#countError = error
      this.#work()
    }
    const stop = this.counter.followTotals(this.#id, counted, (error) => counted(this.#likes, error))
    const drop = this.counter.tickets.keep(this.#id, () => this.#announce())
    this.#announce()
    return () => {
      stop()
      drop()
      this.#followers.delete(follower)
    }
  }

  get #total(): number | undefined {
    return this.#likes && Math.max(this.#likes.total, this.#atLeast)
  }

  /** Sends what is due, and plans the next work. */
  #work(): void {
    const [taps, now] = [this.#taps, Date.now()]
    const parcel = taps.next(now)
    if (parcel) void this.#send(parcel)
    if (taps.waiting > 0) {
      this.#unlisten ??= this.#listen()
    } else {
      this.#unlisten?.()
      this.#unlisten = undefined
      if (now >= this.#countedAt || taps.error) this.#atLeast = -Infinity
    }
    clearTimeout(this.#timer)
    const due = taps.waiting === 0 && this.#atLeast > -Infinity ? this.#countedAt : taps.due
    if (due < Infinity) this.#timer = setTimeout(() => this.#work(), due - now)
    this.#announce()
  }

  async #send(parcel: Parcel): Promise<void> {
    const [video, sent, offline] = [this.#id, Date.now(), isOffline()]
    const post = async (ticket: string | undefined) => {
      const { stored } = await this.#site.send<{ stored?: number }>('POST', '/likes', undefined, { likes: [{ video, ...parcel, ticket }] })
        // Without a ticket, the API takes the request for a server's batch, and asks for a key.
        .catch((error: LikeError) => raise(!ticket && error.status === 401 ? new LikeError('ticket', 'none allows hearts') : error))
      if (!stored) throw new LikeError('failed', 'the answer is not that of the API', 0)
    }
    const error = await this.counter.tickets.spend(video, 'hearts', post, true).then(() => undefined, (error: LikeError) => error)
    if (!error) this.#countedAt = Date.now() + countedWithin
    else if (page && error.retryAfter !== undefined && !isOfTicket(error)) logOnce('warn', error.message)
    this.#taps.answered(parcel, error, offline && isOffline() ? Infinity : sent, Date.now())
    this.#work()
  }

  /** Hears what ends the taps' wait: a ticket, a network, or the end of the page. Returns a function that ends this. */
  #listen(): () => void {
    const { tickets } = this.counter
    const hurry = () => {
      this.#taps.hurry()
      this.#work()
    }
    const leave = () => {
      for (const parcel of this.#taps.leave(Date.now())) void this.#send(parcel)
    }
    const drop = tickets.keep(this.#id, () => (!tickets.lackOf(this.#id, 'hearts') || tickets.denies(this.#id, 'hearts')) && hurry())
    const ended = new AbortController()
    if (page) {
      addEventListener('online', hurry, ended)
      addEventListener('pagehide', leave, ended)
      page.addEventListener('visibilitychange', () => (page!.hidden ? leave() : hurry()), ended) // a phone may end a hidden page without `pagehide`
    }
    return () => {
      drop()
      ended.abort()
    }
  }

  #announce(): void {
    const { waiting, delayed } = this.#taps
    const error = this.counter.tickets.errorOf(this.#id, 'hearts', 'see') ?? [this.#taps.error, this.#countError].find((other) => other && !isOfTicket(other))
    const state = { total: this.#total, stale: !!this.#likes && (this.#likes.stale || !!this.#countError), pending: waiting > 0, delayed, error }
    const text = JSON.stringify({ ...state, error: error?.message })
    for (const follower of this.#followers) {
      if (follower.last === text) continue
      follower.last = text
      // A listener may throw, or tap, so it runs only after this work.
      queueMicrotask(() => this.#followers.has(follower) && follower.changed(state))
    }
  }
}
