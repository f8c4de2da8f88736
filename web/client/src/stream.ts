/** What a Stream needs of the class that uses it. */
export type Reader = {
  /** Reports whether anything is followed. */
  wanted: () => boolean
  /** Is called after update, and when the page is shown again, unless nothing is wanted or the page is hidden. */
  begin: () => void
  /** Is called in place of begin if nothing is wanted or the page is hidden. The stream is closed by then. */
  end?: () => void
  /** Returns the URL of the stream. */
  url: () => string
  /** Has a function for each kind of event, which receives the parsed data. */
  events: Record<string, (data: never) => void>
  /** Requests what the stream does not bring. It is called regularly, also while the stream works. */
  poll: () => void
}

const gather = 20 // milliseconds: parts of a page that start together, or leave and come back, share one stream
const sleptAfter = 5000 // milliseconds by which a timer is late if the computer has slept

const closed = 2 // EventSource.CLOSED, which Node.js does not have
const page = typeof document === 'undefined' ? undefined : document

/**
 * Keeps a stream of server-sent events open, and lets its reader poll. While the page is hidden, there are neither
 * a stream nor polls: over HTTP/1.1, a browser opens only six connections to a server, in all its tabs.
 */
export class Stream {
  /** Whether the stream has brought anything since it was connected. */
  works = false
  readonly #reader: Reader
  readonly #pollEvery: number
  #source: EventSource | undefined
  #begins: ReturnType<typeof setTimeout> | undefined
  #polls: ReturnType<typeof setTimeout> | undefined

  /** Polls are pollEvery milliseconds apart, or up to half as long again, so that clients do not all ask together. */
  constructor(reader: Reader, pollEvery = 5000) {
    this.#reader = reader
    this.#pollEvery = pollEvery
  }

  /** Whether the method open was called since the last end. */
  get opened(): boolean {
    return this.#polls !== undefined
  }

  /** Begins or ends soon, since what is wanted has changed. */
  update(): void {
    this.#begins ??= setTimeout(this.#begin, gather)
  }

  /** Opens the stream in place of the one before. Returns false if there are no event streams, as in Node.js. */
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
      // A browser connects again by itself, but not after a refusal. After sleep, a dead connection looks open.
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
