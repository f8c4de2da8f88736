// This module sends requests to a gateway.

import { grouped, listed, raise, validIds, videoError, type ErrorListener, type VideoId, type VideoIds } from './ids.js'
import { countsOf, unexpired } from './page.js'
import { periodsOf, rankingsOf, windowOf } from './rankings.js'
import { timeout, trimmed } from './requests.js'
import { Tickets } from './tickets.js'
import type { Freshness, History, HistoryWindow, Period, Ranking, Sum, Totals, TrendingQuery, VideoCounts, WindowName } from './types.js'

export type * from './types.js'

const oldest = (answers: Freshness[]): Freshness =>
  ({ as_of: answers.map(({ as_of }) => as_of ?? '').sort()[0] || null, stale: answers.some(({ stale }) => stale) })

type Query = Record<string, string | number | Date | undefined>

/** The error of an answer with another status than 2xx. `refused` has the videos that lack a valid ticket. */
type Refusal = Error & { detail?: string; refused?: string[] }

/** Returns the error for an answer that has no counts. */
export async function refusalOf(answer: Response): Promise<Error> {
  const { detail, refused } = (await answer.json().catch(() => ({}))) as Partial<Refusal>
  return Object.assign(new Error(`like counter: ${detail ?? `the gateway answered ${answer.status}`}`, { cause: answer }), { detail, refused })
}

const written = (value: string | number | Date): string => (value as Date).toISOString?.() ?? String(value)

/** Requests counts from a gateway. */
export class Gateway {
  /** For the other modules of this package. Sites call `setTicket`. */
  readonly tickets = new Tickets()
  readonly #url: string
  readonly #atOnce: number
  readonly #key: string | undefined

  /**
   * `url` is the gateway's address, such as https://likes.example; without it, the page's own origin
   * is used. `atOnce` is the maximum number of videos in one request. If the gateway's setting
   * COUNTER_GATEWAY_ROOMS is not 200, pass the value of that setting as `atOnce`. `key` is a server key, which the
   * method `trending` needs unless COUNTER_LISTINGS is public, and which stands for all tickets. Never put it into a public page.
   */
  constructor(url: string | URL = '', atOnce = 200, key?: string) {
    this.#url = trimmed(url)
    this.#atOnce = atOnce
    this.#key = key
  }

  /** Gives a video the ticket that the site has made for it. All reads and likes of that video then carry it. */
  setTicket(id: VideoId, ticket: string | null | undefined): void {
    this.tickets.offer(String(id), ticket)
  }

  /**
   * Returns the counts of any number of videos, in the order of the ids. An id that is not valid, or needs a new
   * ticket, is passed to `failed` and left out. Without `failed`, the call rejects instead, because the videos would not line up with the ids.
   */
  async counts(ids: VideoIds, failed: ErrorListener = raise): Promise<Freshness & { videos: VideoCounts[] }> {
    const valid = validIds(ids, failed)
    const answers = await this.#getAll<Freshness & { videos: VideoCounts[] }>('videos/likes', valid)
    // An answer may have another order than the ids, and more videos.
    const byId = new Map(answers.flatMap(({ videos }) => videos).map((video) => [video.id, video]))
    for (const id of valid) if (!byId.has(id)) failed(this.tickets.lackOf(id, 'see') ?? videoError(id, 'the gateway left it out; it may be older than this client'), id)
    return { videos: valid.flatMap((id) => byId.get(id) ?? []), ...oldest(answers) }
  }

  /** Returns the final counts of a video's past windows, oldest first. The default is the last 60 windows. */
  async history<W extends HistoryWindow = WindowName>(id: VideoId, period: Period & { window?: W } = {}): Promise<History<W>> {
    validIds([id], raise)
    const { window, from, to, tz } = period
    return this.#get(`videos/${encodeURIComponent(id)}/likes/history`, { window, from, to, tz, ticket: this.#ticketOf(String(id)) })
  }

  /** Returns the sum of a video's final counts over any period. By default, the period is all that the gateway knows. */
  async sum(id: VideoId, { from, to, tz }: Period = {}): Promise<Sum> {
    validIds([id], raise)
    return this.#get(`videos/${encodeURIComponent(id)}/likes/sum`, { from, to, tz, ticket: this.#ticketOf(String(id)) })
  }

  /** Returns the most liked videos of a period and of the one before. For 'all' and for dates, `last` is empty. */
  async trending(query: TrendingQuery = {}): Promise<Freshness & { now: Ranking; last: Ranking }> {
    return rankingsOf(await this.#get('videos/trending', { ...query, window: windowOf(query), of: periodsOf(query) }))
  }

  /** Returns the totals of valid ids, unless they need a new ticket. No cache keeps an answer to a request with `after`, whatever its value. */
  protected async totals(ids: readonly string[], uncached: boolean): Promise<Totals> {
    // Sorted ids give all visitors of a page the same URL.
    const answers = await this.#getAll<Totals>('totals', [...ids].sort(), uncached ? '&after=now' : '')
    return { totals: Object.fromEntries(answers.flatMap(({ totals }) => Object.entries(totals))), ...oldest(answers) }
  }

  readonly #ticketOf = (id: string): string | undefined => this.tickets.of(id, 'see')

  /** Requests a route for any number of videos. If some tickets are refused, it asks again with the others. */
  async #getAll<T>(path: string, ids: readonly string[], more = ''): Promise<T[]> {
    const answers: T[] = []
    for (const group of this.groups(ids.filter((id) => !this.tickets.hides(id)))) {
      const sent = new Map(group.map((id) => [id, this.#ticketOf(id)]))
      try {
        answers.push(await this.#get(`${path}?${listed(group, this.#ticketOf)}${more}`))
      } catch (error) {
        const { detail, refused = [] } = error as Refusal
        const ours = refused.filter((id) => sent.has(id))
        if (ours.length === 0) throw error
        // The detail is about the first of them.
        for (const id of ours) this.tickets.refuse(id, 'see', sent.get(id), id === refused[0] ? detail! : 'it is missing, wrong or expired')
        answers.push(...(await this.#getAll<T>(path, group, more)))
      }
    }
    return answers
  }

  async #get<T>(path: string, query?: Query): Promise<T> {
    const key = this.#key
    const init = { ...unexpired(), ...(key && { headers: { Authorization: `Bearer ${key}` } }), signal: AbortSignal.timeout?.(timeout) }
    const answer = await fetch(this.#at(path, query), init)
    if (answer.ok) return countsOf<T>(answer)
    throw await refusalOf(answer)
  }

  #at(path: string, query: Query = {}): string {
    const given = Object.entries(query).flatMap(([name, value]) => (value == null ? [] : [[name, written(value)]]))
    return `${this.#url}/${path}${given.length > 0 ? `?${new URLSearchParams(given)}` : ''}`
  }

  /** Returns the URL of the stream of these videos. The ids must fit into one request. */
  protected stream(ids: readonly string[], of = 'videos/likes'): string {
    return this.#at(`${of}/stream?${listed(ids, this.#ticketOf)}&heartbeat=1`)
  }

  /** Returns the URL of a stream of rankings. The stream has the same data as the result of the method `trending`. */
  protected trendingStream(query: TrendingQuery): string {
    const { limit, tz, from, to, prefix } = query
    return this.#at('videos/trending/stream', { window: windowOf(query), limit, tz, from, to, prefix, of: periodsOf(query), heartbeat: 1 })
  }

  /** Splits ids into groups that fit into one request each. */
  protected groups(ids: readonly string[]): string[][] {
    return grouped(ids, this.#atOnce, this.#ticketOf)
  }
}
