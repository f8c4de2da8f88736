// This module is a client for the gateway of a like counter. It runs in a browser, or in Node.js 26 or newer.

import { Following, type Total } from './follow.js'
import { Gateway, type Totals } from './gateway.js'
import type { ErrorListener, VideoId, VideoIds } from './ids.js'
import { FollowingTrending, type Trending, type TrendingListener, type TrendingQuery } from './trending.js'
import { countEvents, FollowingWindows, running, type Likes, type Listener } from './windows.js'

export type * from './gateway.js'
export type { ErrorListener, Likes, Listener, Total, Trending, TrendingListener, TrendingQuery, VideoId, VideoIds }

const log: ErrorListener = (error) => console.error(error)
const videosOf = ({ totals, ...state }: Totals) => ({ ...state, videos: Object.entries(totals).map(([id, total]) => ({ id, total })) })

/** Reads the counts of a gateway, once or as they change. */
export class LikeCounter extends Gateway {
  readonly #following = new FollowingWindows({
    counts: (ids, failed) => this.#running(ids, failed),
    cachedFor: 0,
    tickets: this.tickets,
    events: countEvents,
    streamable: (ids) => this.groups(ids)[0] ?? [],
    url: (ids) => this.stream(ids),
  })
  readonly #totals = new Following<Total>({
    counts: (ids, failed, uncached) => this.#readTotals(ids, failed, uncached),
    cachedFor: 5000, // in a proxy, and then in the browser
    tickets: this.tickets,
    events: { ...countEvents, totals: videosOf },
    streamable: (ids) => this.groups(ids)[0] ?? [],
    url: (ids) => (this.#hasTotals ? this.stream(ids, 'totals') : this.stream(ids)),
  })
  #hasTotals = true
  readonly #trending = new Map<string, FollowingTrending>() // by the URL of the stream

  /**
   * Calls the listener with a video's likes whenever they change. If the client already knows the likes, it also
   * calls the listener at once. Returns a function that unsubscribes.
   * If the gateway cannot push the counts, the client polls every few seconds.
   * All videos that one LikeCounter follows share one connection.
   *
   * `failed` is called once for each id that is not valid, and for each video whose first counts cannot be read; the
   * client keeps asking for the latter. It is also called when a video needs a new ticket, and the error's `kind` is then
   * 'ticket'. Other videos are not affected. By default, the error goes to the console.
   */
  follow(ids: VideoIds, changed: Listener, failed = log): () => void {
    return this.#following.follow(ids, changed, failed)
  }

  /**
   * Does what `follow` does, for totals alone, which cost the gateway less and can be cached. With `live: false`, it
   * reads them once, and opens no stream.
   */
  followTotals(ids: VideoIds, changed: (total: Total) => void, failed = log, { live = true } = {}): () => void {
    return this.#totals.follow(ids, changed, failed, live)
  }

  /** Reads a followed total again, past all caches. Reports whether that worked. */
  refresh(id: VideoId): Promise<boolean> {
    return this.#totals.read([String(id)], true)
  }

  /**
   * Gives a followed video a place in the stream, if not all fit into it, until the returned function is called.
   * The elements call it while they are visible.
   */
  prefer(id: VideoId): () => void {
    const ends = [this.#following, this.#totals].map((following) => following.prefer(String(id)))
    return () => ends.forEach((end) => end())
  }

  /**
   * Calls the listener with the rankings of the most liked videos whenever they change. If the client already knows
   * the rankings, it also calls the listener at once. Returns a function that unsubscribes. As in `follow`, the client
   * polls if the gateway cannot push, or if HTTP/1.1 leaves no connection free. All listeners of the same rankings
   * share one connection.
   */
  followTrending(of: TrendingQuery, changed: TrendingListener): () => void {
    const url = this.trendingStream(of)
    const query = { ...of }
    const source = { request: () => this.trending(query), url, query }
    const following = this.#trending.get(url) ?? new FollowingTrending(source)
    this.#trending.set(url, following)
    return following.follow(changed)
  }

  async #running(ids: readonly string[], failed: ErrorListener) {
    const answer = await this.counts(ids, failed)
    return { ...answer, videos: answer.videos.map(running) }
  }

  /** Falls back on the full counts, since a proxy with a list of paths may lack /totals. */
  async #readTotals(ids: readonly string[], failed: ErrorListener, uncached: boolean) {
    try {
      if (this.#hasTotals) return videosOf(await this.totals(ids, uncached))
    } catch (error) {
      const { cause, name } = error as Error // CORS may hide a 404
      if (name === 'TimeoutError' || (cause instanceof Response && (cause.status === 429 || cause.status >= 500))) throw error
    }
    const answer = await this.#running(ids, failed)
    this.#hasTotals = false
    return answer
  }
}
