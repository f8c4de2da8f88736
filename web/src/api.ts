import { unexpired } from '../client/src/page'
import type { Address } from './address'
import { addressable } from './ids'
import { recall, remember } from './storage'
import { readVideos, type Video } from './types'
import { Store } from './store'

/** Whether the API accepts likes. `why` is the reason to show, without an initial capital or a final period. */
export type Health =
  | { is: 'connecting' }
  | { is: 'ready' }
  /**
   * 'refusing': the API answers but takes no likes. 'away': it does not answer. 'blocked': this page may not use it.
   */
  | { is: 'refusing' | 'away' | 'blocked'; since: number; why: string }

/**
 * The outcome of a request. The field `again` is the number of milliseconds to wait before the request is repeated.
 * The repeated request must have the same idempotency key, so that the like counts once. The field `again` is undefined
 * if the API would also refuse a repeated request.
 */
export type Outcome = { is: 'counted' } | { is: 'refused' | 'unanswered'; why: string; again: number | undefined }

/** Consecutive videos of the list, or of those that match a search. `total` is the number of all matches. */
export type Part = { videos: readonly Video[]; total: number }

type Trouble = { is: 'refusing' | 'away' | 'blocked'; why: string }

const likeTimeout = 35_000 // beyond the longest deadline of the API
const listTimeout = 10_000
const probeTimeout = 3000
const listEvery = 30_000
const longestAdvice = 60_000 // milliseconds; the limit for Retry-After, because a proxy may ask for a wait of hours
const redirect = 'restart the gateway with the right address in COUNTER_PAGE_API'
const listRetry = { first: 1000, last: 10_000 }

/**
 * A client of the HTTP API. It sends likes, and requests the list of videos. It retries until the list arrives, and
 * then refreshes the list regularly.
 */
export class Api {
  readonly health = new Store<Health>({ is: 'connecting' })
  /**
   * The list of videos, or the beginning of a long list. Until the API answers, it is the list stored during the last
   * visit, if any.
   */
  readonly videos = new Store<readonly Video[] | undefined>(recall('local', 'videos', readVideos))
  /** How many videos the list has after those in `videos`. Only `find` and `lookUp` reach them. */
  readonly more = new Store(recall('local', 'more', Number) || 0)
  readonly #address: Address
  readonly #key: Store<string | undefined> | undefined
  #timer: ReturnType<typeof setTimeout> | undefined
  #fails = 0
  #probe: Promise<Trouble> | undefined

  /** `key` holds the server key for a private list. */
  constructor(address: Address, key?: Store<string | undefined>) {
    this.#address = address
    this.#key = key
  }

  start(): void {
    if (this.#timer === undefined) addEventListener('online', () => this.retry())
    this.retry()
  }

  /** Requests the list now. */
  retry(): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => void this.#list())
  }

  /**
   * Sends one like, or takes one back. A like counts once, no matter how often it is sent with the same key.
   * The option `keepalive` lets the request arrive even if the viewer leaves the page.
   */
  async like({ id, key, back = false }: { id: string; key: string; back?: boolean }): Promise<Outcome> {
    // In a URL, a browser reads "." and ".." as the current and the parent folder, so it would send the like to
    // the wrong address.
    if (id === '.' || id === '..') {
      return { is: 'refused', why: `no browser can address a video whose id is “${id}”`, again: undefined }
    }
    const secret = this.#address.config.get().tickets && this.#key?.get()
    let answer: Response
    try {
      const url = `${this.#base()}/videos/${encodeURIComponent(id)}/likes`
      answer = await fetch(url, {
        method: back ? 'DELETE' : 'POST',
        headers: { 'Idempotency-Key': `"${key}"`, ...(secret && { Authorization: `Bearer ${secret}` }) },
        keepalive: true,
        signal: AbortSignal.timeout(likeTimeout),
      })
    } catch {
      const trouble = await this.#whyNoAnswer()
      this.#fail(trouble)
      return { is: 'unanswered', why: trouble.why, again: 0 }
    }
    if (answer.ok) {
      void answer.arrayBuffer().catch(() => undefined) // reading the body frees the connection
      this.#ready()
      return { is: 'counted' }
    }
    // This page has sent neither a key nor a token, so the API's advice to send one is of no use to a viewer.
    if (!secret && answer.status === 401 && answer.headers.get('content-type') === 'application/problem+json') {
      void answer.body?.cancel().catch(() => undefined)
      const why = `only the site’s own servers may ${back ? 'take likes back' : 'send likes'} here (COUNTER_ANONYMOUS)`
      return { is: 'refused', why, again: undefined }
    }
    // Remove the API's advice to send the like again, because this page does that by itself.
    const why = (await detail(answer)).replace(/: send it again with the same Idempotency-Key.*/, '')
    const temporary = answer.status === 429 || answer.status >= 500
    if (!temporary) return { is: 'refused', why, again: undefined }
    this.#fail({ is: 'refusing', why })
    const again = retryAfter(answer.headers.get('retry-after'))
    return { is: answer.status === 429 ? 'refused' : 'unanswered', why, again }
  }

  /** Takes in what has become of a like that another client of this page has sent. */
  heard(like: 'confirmed' | 'delayed'): void {
    if (like === 'confirmed') return this.#ready()
    if ('why' in this.health.get()) return // that reason says more
    this.#fail({ is: 'refusing', why: 'the API has not confirmed a like, and the page keeps sending it' })
    this.retry() // the list shows whether the API answers at all
  }

  /** Requests a part of the videos whose title or id contains `q`. The message of an error is the reason to show. */
  find({ q, offset, limit }: { q: string; offset: number; limit: number }): Promise<Part> {
    return this.#part(new URLSearchParams({ ...(q && { q }), offset: String(offset), limit: String(limit) }))
  }

  /** Requests the listed videos among these ids. Any 16 ids fit into a URL of 8 KB. */
  async lookUp(ids: readonly string[]): Promise<readonly Video[]> {
    const query = ids.filter(addressable).map((id) => ['ids', id])
    const parts: Promise<Part>[] = []
    while (query.length > 0) parts.push(this.#part(new URLSearchParams(query.splice(0, 16))))
    return (await Promise.all(parts)).flatMap(({ videos }) => videos)
  }

  async #part(query: URLSearchParams): Promise<Part> {
    const url = `${this.#base()}/videos/metadata?${query}`
    const answer = await this.#read(url).catch(() => undefined)
    if (!answer?.ok) throw new Error(answer ? await detail(answer) : 'the API does not answer')
    const videos = readVideos(await answer.json().catch(() => undefined))
    if (!videos) throw new Error('the API answers without a list of videos')
    return { videos, total: total(answer, videos) }
  }

  #read(url: string): Promise<Response> {
    const key = this.#key?.get()
    return fetch(url, { ...unexpired(), ...(key && { headers: { Authorization: `Bearer ${key}` } }), signal: AbortSignal.timeout(listTimeout) })
  }

  async #list(): Promise<void> {
    if (this.#address.config.get().needsKey) {
      remember('local', 'videos', undefined) // it may be from a time when the list was public
      if (!this.#key?.get()) return // `retry` is called when the key comes
    }
    let wait = listEvery
    const trouble = await this.#ask()
    if (trouble) {
      this.#fail(trouble)
      wait = Math.min(listRetry.first * 2 ** this.#fails++, listRetry.last)
    } else {
      // The API can serve the list even while Kafka is down. So only a successful like ends the state 'refusing'.
      if (this.health.get().is !== 'refusing') this.#ready()
      this.#fails = 0
    }
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => void this.#list(), wait)
  }

  /** Requests the list once. Returns what went wrong, if anything. */
  async #ask(): Promise<Trouble | undefined> {
    let answer: Response
    try {
      answer = await this.#read(`${this.#base()}/videos/metadata`)
    } catch {
      const trouble = await this.#whyNoAnswer()
      return trouble.is === 'refusing' ? { is: 'away', why: 'the list of videos did not come in time' } : trouble
    }
    if (answer.status === 401) remember('local', 'videos', undefined) // the list has become private
    // SAM and API Gateway answer 403 for a path that they do not know, such as one with the wrong stage.
    const ours = answer.headers.get('content-type') === 'application/problem+json'
    if (answer.status === 404 || (answer.status === 403 && !ours)) {
      return { is: 'away', why: `the API at ${this.#base()} answers ${answer.status}; ${redirect}` }
    }
    if (!answer.ok) return { is: 'away', why: await detail(answer) }
    const list: unknown = await answer.json().catch(() => undefined)
    const videos = readVideos(list)
    if (!videos) return { is: 'away', why: `the API at ${this.#base()} answers without a list of videos; ${redirect}` }
    this.more.set(total(answer, videos) - videos.length)
    if (JSON.stringify(videos) !== JSON.stringify(this.videos.get())) this.videos.set(videos)
    remember('local', 'videos', this.#address.config.get().needsKey ? undefined : list) // a private list must not outlast its key
    remember('local', 'more', this.more.get())
    return undefined
  }

  /**
   * Finds out why a request failed. The browser's error does not show whether there was no answer, or whether
   * the page was not allowed to read the answer. Requests that fail together share one diagnosis.
   */
  #whyNoAnswer(): Promise<Trouble> {
    this.#probe ??= this.#diagnose().finally(() => (this.#probe = undefined))
    return this.#probe
  }

  async #diagnose(): Promise<Trouble> {
    const { api } = this.#address.config.get()
    if (api === '') return { is: 'away', why: 'the gateway has not sent the address of the API' }
    const answers = (mode: RequestMode) =>
      fetch(`${api}/videos/metadata`, { mode, cache: 'no-store', signal: AbortSignal.timeout(probeTimeout) }).then(
        (answer) => answer.body?.cancel().then(() => true) ?? true,
        () => false,
      )
    // Send both requests in parallel, so that an absent API costs one timeout, not two.
    const [readable, anything] = await Promise.all([answers('cors'), answers('no-cors')])
    if (readable) {
      return { is: 'refusing', why: 'this page got no readable answer to the like; perhaps a proxy limits the number of likes' }
    }
    if (!anything) return { is: 'away', why: `the API at ${api} does not answer; start it, or ${redirect}` }
    const { origin } = location
    return {
      is: 'blocked',
      why: `the API at ${api} answers, but does not allow pages from ${origin}: add ${origin} to COUNTER_API_ORIGINS where the API runs`,
    }
  }

  #base(): string {
    const { api } = this.#address.config.get()
    if (api === '') throw new Error('the address of the API is not known yet')
    return api
  }

  #ready(): void {
    if (this.health.get().is !== 'ready') this.health.set({ is: 'ready' })
  }

  #fail({ is, why }: Trouble): void {
    const before = this.health.get()
    if (before.is === is && before.why === why) return
    const since = 'since' in before ? before.since : Date.now()
    this.health.set({ is, since, why })
    // Request the list soon, so that the page notices the API's return even if the viewer sends no more likes.
    if (is !== 'refusing' && this.#fails === 0) {
      clearTimeout(this.#timer)
      this.#timer = setTimeout(() => void this.#list(), listRetry.first)
    }
  }
}

/** Returns the number of all videos that match a request. An API without X-Total-Count sends them all. */
function total(answer: Response, videos: readonly Video[]): number {
  return Math.max(Number(answer.headers.get('x-total-count')) || 0, videos.length)
}

/** Converts a Retry-After header (seconds or a date) to milliseconds. Returns 1000 if it is missing or malformed. */
function retryAfter(header: string | null): number {
  const seconds = header?.trim() || '1'
  const wait = /^\d+$/.test(seconds) ? Number(seconds) * 1000 : Date.parse(seconds) - Date.now()
  return Number.isNaN(wait) ? 1000 : Math.min(Math.max(0, wait), longestAdvice)
}

/** Returns the field `detail` of an error answer (RFC 9457). If it is missing, returns a text with the HTTP status. */
async function detail(answer: Response): Promise<string> {
  const problem: unknown = await answer.json().catch(() => undefined)
  const sentence = (problem as { detail?: unknown } | undefined)?.detail
  return typeof sentence === 'string' ? sentence : `the API answered ${answer.status}`
}
