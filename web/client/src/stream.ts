import { attempt } from './attempt.js'
import { Backoff } from './backoff.js'
import { connections, mayStream } from './connections.js'
import { page } from './page.js'
import { closed, PostedSource } from './posted-source.js'

/** The callbacks that a Stream needs from its user. */
export type Reader = {
  /** Reports whether the reader has any listeners, and therefore wants a stream. */
  wanted: () => boolean
  /**
   * Is called after Stream.update, and whenever the page becomes visible. In both cases, it is called only if `wanted`
   * returns true and the page is visible.
   */
  begin: () => void
  /** Is called instead of `begin` if `wanted` is false or the page is hidden. The stream is closed by then. */
  end?: () => void
  /** Returns the URL of the stream, or nothing if the reader only polls. */
  url: () => string | undefined
  /** The handlers, by event name. Each receives the event's parsed data. */
  events: Record<string, (data: never) => void>
  /** Is called if a stream that worked has missed its heartbeats. A new stream and a call of `poll` follow. */
  silent?: () => void
  /** Requests the data that the stream does not deliver. It is called regularly, even while the stream works. */
  poll: () => void
  /** Whether the reader leaves the last of a page's streams to others. */
  lowPriority?: boolean
}

const gather = 20 // milliseconds that `update` waits, so that components that mount together share one stream
const sleptAfter = 5000 // milliseconds; if a timer is overdue by more than this, the computer has slept
const connectsIn = 30_000 // milliseconds; a stream that delivers no first event in this time is replaced
const missedBeats = 2 // a stream is dead once it has been silent for this many intervals between heartbeats

/**
 * Reports whether a service worker sees this page's requests. A worker that caches answers reads its copy of a stream
 * to the end, so the connection would outlive the page. Such workers usually take only GET, so the page asks with POST.
 * If that is refused, the page polls, since six leftover streams would block all its requests to the gateway.
 */
const hasServiceWorker = (): boolean => !!attempt(() => navigator.serviceWorker.controller)

const connect = (url: string) => (hasServiceWorker() ? new PostedSource(url) : new EventSource(url))

const dataOf = (event: Event): unknown => JSON.parse((event as MessageEvent<string>).data)

/**
 * Keeps a stream of server-sent events open, and lets its reader poll. While the page is hidden, the stream is
 * closed and polling stops. This frees a connection for other tabs: over HTTP/1.1, all tabs of a browser share only
 * six connections to a server.
 */
export class Stream {
  /** Whether the stream has delivered an event since it connected. */
  works = false
  readonly #reader: Reader
  readonly #pollEvery: number
  readonly #backoff = new Backoff()
  #owed = false // whether a stream is to be opened once the backoff has ended and the page has room
  #source: EventSource | PostedSource | undefined
  #deadAt = Infinity // when the stream counts as dead, unless an event arrives before
  #begins: ReturnType<typeof setTimeout> | undefined
  #polls: ReturnType<typeof setTimeout> | undefined

  /**
   * The time between two polls is chosen at random, from `pollEvery` milliseconds up to 1.5 times that value, so that
   * clients do not all poll at the same moment.
   */
  constructor(reader: Reader, pollEvery = 5000) {
    this.#reader = reader
    this.#pollEvery = pollEvery
  }

  /** Whether `open` was called since the stream last ended. */
  get opened(): boolean {
    return this.#polls !== undefined
  }

  /** Schedules a call of the reader's `begin` or `end`. Call it whenever the reader gains or loses a listener. */
  update(): void {
    this.#begins ??= setTimeout(this.#begin, gather)
  }

  /** Opens a new stream, and closes the previous one. Returns false if only polling is possible, as in Node.js. */
  open(): boolean {
    this.#close()
    if (!this.opened) this.pollLater() // a new stream must not put off the poll of what it does not carry
    const url = this.#reader.url()
    if (!url) return false
    const connection = { url, lowPriority: this.#reader.lowPriority }
    this.#owed = this.#backoff.waits || !mayStream(connection, this.#retry)
    const source = !this.#owed && attempt(() => connect(url))
    if (!source) return false
    this.#source = source
    connections.set(this, connection)
    this.#deadAt = Date.now() + connectsIn
    let beatEvery = Infinity // until the first heartbeat states it
    const heard = () => (this.#deadAt = Date.now() + missedBeats * beatEvery)
    source.addEventListener('heartbeat', (event) => {
      beatEvery = (dataOf(event) as { every: number }).every
      heard()
    })
    for (const [name, read] of Object.entries(this.#reader.events)) {
      source.addEventListener(name, (event) => {
        this.works = true
        this.#backoff.worked()
        heard()
        read(dataOf(event) as never)
      })
    }
    source.onerror = () => {
      if (hasServiceWorker()) source.close() // an EventSource would reconnect through a worker that has taken over since
      if (source.readyState === closed) this.#backoff.failed()
      if (this.works) this.pollLater(Math.random() * 1000)
      this.works = false
      beatEvery = Infinity // the browser reconnects, perhaps to another gateway
      this.#deadAt = Date.now() + connectsIn
    }
    return true
  }

  /** Sets the time until the next poll. */
  pollLater(wait = this.#pollEvery * (1 + Math.random() / 2)): void {
    const due = Date.now() + wait
    clearTimeout(this.#polls)
    this.#polls = setTimeout(() => {
      this.pollLater()
      // Open a new stream in the cases in which the browser does not reconnect by itself: the server has refused the
      // stream, the stream is silent, or the computer has slept. A dead connection still looks open.
      const dead = Date.now() > this.#deadAt
      if (dead && this.works) this.#reader.silent?.()
      if (dead || this.#owed || this.#source?.readyState === closed || Date.now() > due + sleptAfter) this.open()
      this.#reader.poll()
    }, wait)
  }

  #close(): void {
    this.#source?.close()
    this.#source = undefined
    connections.delete(this)
    this.#owed = false
    this.#deadAt = Infinity
    this.works = false
  }

  readonly #retry = (): void => {
    if (this.#owed) this.open()
  }

  readonly #begin = (): void => {
    this.#begins = undefined
    const wanted = this.#reader.wanted()
    page?.removeEventListener('visibilitychange', this.#begin)
    if (wanted) page?.addEventListener('visibilitychange', this.#begin)
    if (wanted && !page?.hidden) return this.#reader.begin()
    this.#close()
    clearTimeout(this.#polls)
    this.#polls = undefined
    this.#reader.end?.()
  }
}
