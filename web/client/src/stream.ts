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
  /** Returns the URL of the stream. */
  url: () => string
  /** The handlers, by event name. Each receives the event's parsed data. */
  events: Record<string, (data: never) => void>
  /** Requests the data that the stream does not deliver. It is called regularly, even while the stream works. */
  poll: () => void
}

const gather = 20 // milliseconds that `update` waits, so that components that mount together share one stream
const sleptAfter = 5000 // milliseconds; if a timer is overdue by more than this, the computer has slept

const closed = 2 // EventSource.CLOSED, which Node.js does not have
const page = typeof document === 'undefined' ? undefined : document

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
  #source: EventSource | undefined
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

  /** Opens a new stream, and closes the previous one. Returns false if EventSource is missing, as in Node.js. */
  open(): boolean {
    this.#source?.close()
    this.works = false
    this.pollLater()
    if (typeof EventSource === 'undefined') return false
    const source = new EventSource(this.#reader.url())
    this.#source = source
    for (const [event, read] of Object.entries(this.#reader.events)) {
      source.addEventListener(event, ({ data }: MessageEvent<string>) => {
        this.works = true
        read(JSON.parse(data) as never)
      })
    }
    source.onerror = () => {
      if (this.works) this.pollLater(Math.random() * 1000)
      this.works = false
    }
    return true
  }

  /** Sets the time until the next poll. */
  pollLater(wait = this.#pollEvery * (1 + Math.random() / 2)): void {
    const due = Date.now() + wait
    clearTimeout(this.#polls)
    this.#polls = setTimeout(() => {
      this.pollLater()
      // Open a new stream in the two cases in which the browser does not reconnect by itself: the server has refused
      // the stream, or the computer has slept. After sleep, a dead connection still looks open.
      if (this.#source?.readyState === closed || Date.now() > due + sleptAfter) this.open()
      this.#reader.poll()
    }, wait)
  }

  readonly #begin = (): void => {
    this.#begins = undefined
    const wanted = this.#reader.wanted()
    page?.removeEventListener('visibilitychange', this.#begin)
    if (wanted) page?.addEventListener('visibilitychange', this.#begin)
    if (wanted && !page?.hidden) return this.#reader.begin()
    this.#source?.close()
    this.#source = undefined
    this.works = false
    clearTimeout(this.#polls)
    this.#polls = undefined
    this.#reader.end?.()
  }
}
