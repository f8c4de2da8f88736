import { Backoff } from './backoff.js'
import { logOnce } from './log.js'
import { rankingsOf, type RankingResponse } from './rankings.js'
import { Stream } from './stream.js'
import type { Freshness, Ranking, TrendingQuery } from './types.js'

export type { TrendingQuery }

/** The most liked videos of the current window and of the last closed one. `now` is empty when a window begins. */
export type Trending = {
  now: Ranking
  last: Ranking
  /** True if these rankings may be out of date, because the gateway does not answer or lags behind. */
  stale: boolean
}

export type TrendingListener = (trending: Trending) => void

/** What the class FollowingTrending needs from a gateway: a way to request rankings, and the URL of their stream. */
type Source = { request: () => Promise<Freshness & { now: Ranking; last: Ranking }>; url: string; query: TrendingQuery }

const streamIn = 1000 // if a new stream delivers no rankings within this many milliseconds, they are requested

/**
 * Follows the rankings of one query over a stream of server-sent events. If there is no stream, the rankings are
 * requested regularly.
 */
export class FollowingTrending {
  readonly #gateway: Source
  readonly #listeners = new Set<TrendingListener>()
  readonly #stream = new Stream({
    wanted: () => this.#listeners.size > 0,
    begin: () => this.#begin(),
    end: () => this.#end(),
    url: () => this.#gateway.url,
    events: {
      feed_state: ({ stale }: Freshness) => this.#fresh(stale),
      trending: (event: RankingResponse) => this.#pushed(event),
    },
    silent: () => this.#fresh(true),
    poll: () => void this.#poll(),
    lowPriority: true, // a button's number comes first
  })
  readonly #backoff = new Backoff()
  #newest: Trending | undefined

  constructor(gateway: Source) {
    this.#gateway = gateway
  }

  follow(listener: TrendingListener): () => void {
    const called: TrendingListener = (trending) => listener(trending) // the wrapper lets one function subscribe twice
    if (this.#newest) called(this.#newest)
    this.#listeners.add(called)
    this.#stream.update()
    return () => {
      this.#listeners.delete(called)
      this.#stream.update()
    }
  }

  #begin(): void {
    if (!this.#stream.opened) this.#stream.pollLater(this.#stream.open() ? streamIn : 0)
  }

  #end(): void {
    if (this.#listeners.size === 0) this.#newest = undefined
  }

  /** Requests the rankings, unless the stream brings them. */
  async #poll(): Promise<void> {
    if ((this.#stream.works && this.#newest) || this.#backoff.waits) return
    const before = this.#newest
    try {
      const trending = await this.#gateway.request()
      this.#backoff.worked()
      // If the stream has delivered rankings during the request, they are newer, so the answer is dropped.
      if (this.#stream.opened && (!this.#stream.works || this.#newest === before)) this.#change(trending)
    } catch (error) {
      this.#backoff.failed(error)
      // Asking again does not mend a wrong query or a missing key, so its author must hear of it.
      const { cause, message } = error as Error
      if ([400, 401, 403].includes((cause as Response | undefined)?.status ?? 0)) logOnce('error', message)
      if (!this.#stream.works) this.#fresh(true)
    }
  }

  #pushed(event: RankingResponse): void {
    this.#change(rankingsOf(event))
  }

  #fresh(stale: boolean): void {
    if (this.#newest) this.#change({ ...this.#newest, stale })
  }

  #change({ now, last, stale }: Trending): void {
    const trending = { now, last, stale }
    if (JSON.stringify(trending) === JSON.stringify(this.#newest)) return
    this.#newest = trending
    for (const listener of [...this.#listeners]) listener(trending)
  }
}
