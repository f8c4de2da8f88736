// This module sends requests to a gateway.

import { grouped, listed, raise, validIds, videoError, type ErrorListener, type VideoId, type VideoIds } from './ids.js'
import { countsOf, unexpired } from './page.js'
import { periodsOf, rankingsOf, windowOf } from './rankings.js'
import { timeout, trimmed } from './requests.js'
import type { Freshness, History, HistoryWindow, Period, Ranking, Sum, Totals, TrendingQuery, VideoCounts, WindowName } from './types.js'

export type * from './types.js'

const oldest = (answers: Freshness[]): Freshness =>
  ({ as_of: answers.map(({ as_of }) => as_of ?? '').sort()[0] || null, stale: answers.some(({ stale }) => stale) })

type Query = Record<string, string | number | Date | undefined>

const written = (value: string | number | Date): string => (value as Date).toISOString?.() ?? String(value)

/** Requests counts from a gateway. */
export class Gateway {
  readonly #url: string
  readonly #atOnce: number
  readonly #key: string | undefined

  /**
   * `url` is the gateway's address, such as https://likes.example; without it, the page's own origin
   * is used. `atOnce` is the maximum number of videos in one request. If the gateway's setting
   * COUNTER_GATEWAY_ROOMS is not 200, pass the value of that setting as `atOnce`. `key` is a server key, which the
   * method `trending` needs unless COUNTER_LISTINGS is public. Never put it into a public page.
   */
  constructor(url: string | URL = '', atOnce = 200, key?: string) {
    this.#url = trimmed(url)
    this.#atOnce = atOnce
    this.#key = key
  }

  /**
   * Returns the counts of any number of videos, in the order of the ids. An id that is not valid is passed to `failed`
   * and left out. Without `failed`, the call rejects instead, because the videos would not line up with the ids.
   */
  async counts(ids: VideoIds, failed: ErrorListener = raise): Promise<Freshness & { videos: VideoCounts[] }> {
    const valid = validIds(ids, failed)
    const answers: (Freshness & { videos: VideoCounts[] })[] = []
    for (const group of this.groups(valid)) answers.push(await this.#get(`videos/likes?${listed(group)}`))
    // An answer may have another order than the ids, and more videos.
    const byId = new Map(answers.flatMap(({ videos }) => videos).map((video) => [video.id, video]))
    for (const id of valid) if (!byId.has(id)) failed(videoError(id, 'the gateway left it out; it may be older than this client'), id)
    return { videos: valid.flatMap((id) => byId.get(id) ?? []), ...oldest(answers) }
  }

  /** Returns the final counts of a video's past windows, oldest first. The default is the last 60 windows. */
  async history<W extends HistoryWindow = WindowName>(id: VideoId, period: Period & { window?: W } = {}): Promise<History<W>> {
    validIds([id], raise)
    const { window, from, to, tz } = period
    return this.#get(`videos/${encodeURIComponent(id)}/likes/history`, { window, from, to, tz })
  }

  /** Returns the sum of a video's final counts over any period. By default, the period is all that the gateway knows. */
  async sum(id: VideoId, { from, to, tz }: Period = {}): Promise<Sum> {
    validIds([id], raise)
    return this.#get(`videos/${encodeURIComponent(id)}/likes/sum`, { from, to, tz })
  }

  /** Returns the most liked videos of a period and of the one before. For 'all' and for dates, `last` is empty. */
  async trending(query: TrendingQuery = {}): Promise<Freshness & { now: Ranking; last: Ranking }> {
    return rankingsOf(await this.#get('videos/trending', { ...query, window: windowOf(query), of: periodsOf(query) }, this.#key))
  }

  /** Returns the totals of valid ids. No cache keeps an answer to a request with `after`, whatever its value. */
  protected async totals(ids: readonly string[], uncached: boolean): Promise<Totals> {
    const answers: Totals[] = []
    // Sorted ids give all visitors of a page the same URL.
    for (const group of this.groups([...ids].sort())) {
      answers.push(await this.#get(`totals?${listed(group)}${uncached ? '&after=now' : ''}`))
    }
    return { totals: Object.fromEntries(answers.flatMap(({ totals }) => Object.entries(totals))), ...oldest(answers) }
  }

  async #get<T>(path: string, query?: Query, key?: string): Promise<T> {
    const init = { ...unexpired(), ...(key && { headers: { Authorization: `Bearer ${key}` } }), signal: AbortSignal.timeout?.(timeout) }
    const answer = await fetch(this.#at(path, query), init)
    if (answer.ok) return countsOf<T>(answer)
    const problem = (await answer.json().catch(() => ({}))) as { detail?: string }
    throw new Error(`like counter: ${problem.detail ?? `the gateway answered ${answer.status}`}`, { cause: answer })
  }

  #at(path: string, query: Query = {}): string {
    const given = Object.entries(query).flatMap(([name, value]) => (value == null ? [] : [[name, written(value)]]))
    return `${this.#url}/${path}${given.length > 0 ? `?${new URLSearchParams(given)}` : ''}`
  }

  /** Returns the URL of the stream of these videos. The ids must fit into one request. */
  protected stream(ids: readonly string[], of = 'videos/likes'): string {
    return this.#at(`${of}/stream?${listed(ids)}&heartbeat=1`)
  }

  /** Returns the URL of a stream of rankings. The stream has the same data as the result of the method `trending`. */
  protected trendingStream(query: TrendingQuery): string {
    const { limit, tz, from, to, prefix } = query
    return this.#at('videos/trending/stream', { window: windowOf(query), limit, tz, from, to, prefix, of: periodsOf(query), heartbeat: 1 })
  }

  /** Splits ids into groups that fit into one request each. */
  protected groups(ids: readonly string[]): string[][] {
    return grouped(ids, this.#atOnce)
  }
}
