import type { History, WindowName } from '../../client/src/gateway'
import type { LiveCounts } from '../live'
import { Store } from '../store'
import { gain, windowNames } from '../types'
import { closingTime, windowAt } from '../windows'

/**
 * A run's likes in one window. `counted` is undefined while the count is not known. If the field `least` is true,
 * `counted` is a lower bound: the window has closed, but the page has no final count. The final count is either
 * delayed, or was sent while the page was disconnected.
 */
export type Line = {
  start: number
  end: number
  planned: number
  sent: number
  counted: number | undefined
  settled: boolean
  least: boolean
}

/**
 * The lines for each window length, oldest first, and the sums over the whole run. If `counted` begins before the run,
 * `since` is its beginning: a short window cannot be split afterward.
 */
export type Book = {
  lines: readonly (readonly Line[])[]
  planned: number
  sent: number
  counted: number | undefined
  since?: number | undefined
}

/**
 * What is recorded of one window. `counted` and `settled` are keyed by video id. `read` is set once the histories were
 * read for it, and is 'whole' if they lacked nothing.
 */
type Page = { planned: number; sent: number; counted: Map<string, number>; settled: Set<string>; read?: 'whole' | 'partly' }

/**
 * What a video had before the run. If `total` is worked out from a final count, `by` is the end of that window.
 * `unread` is true if the page had no counts of the video then, until the history has replaced them.
 */
type Before = { total: number | undefined; windows: Map<string, number>; by?: number; unread?: boolean }

/** Requests a video's final counts between two instants. */
type ReadHistory = (id: string, window: WindowName, from: number, to: number) => Promise<History>

/** The fields `from` and `to` are the times of the run's first and last like, by the servers' clock. */
type Sums = { planned: number; sent: number; from: number; to: number }

const empty: Book = { lines: [[], [], []], planned: 0, sent: 0, counted: undefined }
const noSums: Sums = { planned: 0, sent: 0, from: Number.MAX_SAFE_INTEGER, to: 0 }
const keptPages = 64 // the most lines that are kept for each window length; the oldest lines are dropped first
const mostWindows = 1400 // in one request for a history; a gateway allows 1,500
const lag = 5000 // a like may be counted up to this many milliseconds after it was sent
const drawEvery = 200 // milliseconds
const fillEvery = 5000 // milliseconds between two attempts to read what an outage has hidden
const lookEvery = 1000 // milliseconds between two updates of the ledger while a window is open

/**
 * Keeps three numbers side by side: how many likes the plan required, how many the API confirmed, and how many the
 * counter counted. A video's counted likes include the likes from other clients. The ledger begins to record a video's
 * counted likes when the plan's first like of that video is due.
 */
export class Ledger {
  readonly book = new Store<Book>(empty)
  readonly #live: LiveCounts
  readonly #lengths: () => number[]
  readonly #now: () => number
  readonly #tooMany: () => boolean
  readonly #history: ReadHistory | undefined
  #filling = false
  #completeSince = Number.MAX_SAFE_INTEGER // by the servers' clock; no count was missed since this instant
  #pages: Map<number, Page>[] = [new Map(), new Map(), new Map()]
  #sums = noSums
  // The total and the running counts that each video had before the plan's first like for it.
  #before = new Map<string, Before>()
  #dirty: ReturnType<typeof setTimeout> | undefined
  #later: ReturnType<typeof setTimeout> | undefined

  /**
   * The function `lengths` returns the lengths of the windows, in milliseconds. The function `now`
   * returns the servers' time. The function `tooMany` reports whether a plan has more videos than can
   * be watched. In that case, the ledger cannot know what was counted. With `history`, it fills in the final counts that
   * were not pushed.
   */
  constructor(live: LiveCounts, lengths: () => number[], now: () => number, tooMany = () => false, history?: ReadHistory) {
    this.#history = history
    this.#live = live
    this.#lengths = lengths
    this.#now = now
    this.#tooMany = tooMany
    const look = () => {
      // The state 'stale' is treated as connected: the counts then arrive late, but the page does not miss any.
      const { is } = live.connection.get()
      const connected = (is === 'live' || is === 'stale') && !live.overfull.get()
      if (connected !== this.#completeSince < Number.MAX_SAFE_INTEGER) this.#completeSince = connected ? now() : Number.MAX_SAFE_INTEGER
      this.#change()
    }
    live.connection.subscribe(look)
    live.overfull.subscribe(look) // the shown videos displace those of the plan
    look() // counts may already be live when the generator's page creates the ledger
    live.listen({
      // Skip windows without likes: they never get a final count, so their lines would never be settled.
      running: (l) => l.windows.forEach((w, row) => w.count > 0 && this.#counted(l.id, row, w, false)),
      final: (f) => this.#final(f.id, f.window, f),
    })
  }

  /** Starts over with an empty ledger. */
  begin(): void {
    this.#pages = [new Map(), new Map(), new Map()]
    this.#sums = noSums
    this.#before = new Map()
    this.#change()
  }

  /** Starts to record a video's counted likes. A second call changes nothing. */
  follow(id: string): void {
    if (this.#before.has(id)) return
    const c = this.#live.newest(id)
    const windows = new Map(c.running.flatMap((w, row) => (w ? [[`${row} ${w.start}`, w.count] as const] : [])))
    // `received` means that the gateway has sent the video's current counts. If it sent no total, the video has no likes.
    const total = c.total ?? (c.received ? 0 : undefined)
    this.#before.set(id, { total, windows, unread: total === undefined })
  }

  planned(likes: number, at: number): void {
    if (likes === 0) return
    for (const page of this.#at(at)) page.planned += likes
    this.#sums = { ...this.#sums, planned: this.#sums.planned + likes, from: Math.min(at, this.#sums.from) }
    this.#change()
  }

  sent(at: number): void {
    for (const page of this.#at(at)) page.sent++
    this.#sums = { ...this.#sums, sent: this.#sums.sent + 1, to: at }
    this.#change()
  }

  /** Returns the ledger in a form that can be stored. */
  kept(): unknown {
    const pages = this.#pages.map((row) =>
      [...row].map(([start, p]) => [start, { ...p, counted: [...p.counted], settled: [...p.settled] }]),
    )
    const before = [...this.#before].map(([id, b]) => [id, { ...b, windows: [...b.windows] }])
    return { pages, before, sums: this.#sums }
  }

  /** Restores a ledger from a value that the method `kept` has returned. */
  restore(kept: unknown): void {
    try {
      const { pages, before, sums } = kept as {
        pages: [number, { planned: number; sent: number; counted: [string, number][]; settled: string[] }][][]
        before: [string, { total?: number; by?: number; unread?: boolean; windows: [string, number][] }][]
        sums: Sums
      }
      this.#pages = pages.map(
        (row) => new Map(row.map(([start, p]) => [start, { ...p, counted: new Map(p.counted), settled: new Set(p.settled) }])),
      )
      this.#before = new Map(before.map(([id, b]) => [id, { ...b, total: b.total, windows: new Map(b.windows) }]))
      this.#sums = { ...noSums, ...sums }
    } catch {
      this.begin()
    }
    this.#change()
  }

  #at(at: number): Page[] {
    return this.#lengths().map((ms, row) => this.#page(row, windowAt(at, ms).start))
  }

  #page(row: number, start: number): Page {
    const pages = this.#pages[row]!
    let page = pages.get(start)
    if (!page) {
      page = { planned: 0, sent: 0, counted: new Map(), settled: new Set() }
      pages.set(start, page)
      if (pages.size > keptPages) pages.delete(Math.min(...pages.keys()))
    }
    return page
  }

  /** Takes in a final count. That of the run's first window with likes tells the total before it. */
  #final(id: string, row: number, f: { start: number; end: number; count: number; unlikes?: number | undefined; total: number }): void {
    const before = this.#before.get(id)
    const isFirst = before && row === 0 && f.end > this.#sums.from && (before.total === undefined || f.end < (before.by ?? 0))
    if (isFirst) Object.assign(before, { total: f.total - gain(f), by: f.end })
    this.#counted(id, row, f, true)
  }

  /** Reads the closed windows whose final counts the page may have missed, until it has them. */
  async #fill(): Promise<void> {
    if (!this.#history || this.#filling || this.#tooMany() || this.#live.overfull.get() || this.#live.connection.get().is !== 'live') return
    const gaps = this.#pages.map((pages, row) => [...pages].filter(([start, page]) => {
      const line = this.#line(row, start, page)
      return !page.read && this.#now() > line.end + closingTime && !(line.settled && this.#heardAll(line))
    }))
    if (gaps.flat().length === 0 && ![...this.#before.values()].some((b) => b.unread)) return
    this.#filling = true
    const reads = [this.#fillBefore(), ...gaps.map((pages, row) => pages.length > 0 && this.#fillRow(row, pages))]
    const failure = await Promise.all(reads).then(() => undefined, (error: Error) => error)
    if (failure?.cause instanceof Response && failure.cause.status === 404) return // this gateway keeps no history
    this.#change()
    setTimeout(() => {
      this.#filling = false
      this.#change()
    }, fillEvery)
  }

  /** Works out what the videos had before a run that began without their counts, as during an outage. */
  async #fillBefore(): Promise<void> {
    const [run, connected, lengths] = [this.#before, this.#completeSince, this.#lengths()]
    const starts = lengths.map((ms) => windowAt(this.#sums.from, ms).start)
    const [ms, first, from] = [lengths[0]!, starts[0]!, Math.min(...starts)]
    const heard = Math.max(first, windowAt(connected, ms).start) // the page has the running counts from here on
    const to = Math.min(heard, from + mostWindows * ms)
    for (const [id, before] of [...run]) {
      if (!before.unread || !this.#live.newest(id).received) continue
      const history = await this.#history!(id, windowNames[0]!, from, to + ms)
      if (run !== this.#before || connected !== this.#completeSince || (Date.parse(history.as_of ?? '') || 0) < to) return
      before.unread = false
      for (const f of history.counts) {
        const [start, end] = [Date.parse(f.start), Date.parse(f.end)]
        if (start >= first) this.#final(id, 0, { ...f, start, end })
        else starts.forEach((longer, row) => start >= longer && this.#leaveOut(id, row, longer, f.count))
      }
      // A video without likes since the run's start gets no final count that would tell its total.
      const { running, ended, total } = this.#live.newest(id)
      const liked = [running[0], ended[0]].some((w) => w && w.end > first && (w.count > 0 || w.unlikes))
      if (!liked && to === heard && Date.parse(history.complete_since) <= first) before.total ??= total ?? 0
    }
  }

  /** Takes likes from before the run out of a window's count. */
  #leaveOut(id: string, row: number, start: number, likes: number): void {
    const { windows } = this.#before.get(id)!
    windows.set(`${row} ${start}`, (windows.get(`${row} ${start}`) ?? 0) + likes)
    const counted = this.#pages[row]!.get(start)?.counted
    if (counted?.has(id)) counted.set(id, counted.get(id)! - likes)
  }

  async #fillRow(row: number, pages: readonly [number, Page][]): Promise<void> {
    const [ms, starts, run] = [this.#lengths()[row]!, pages.map(([start]) => start), this.#before]
    let [since, until] = [0, Infinity]
    for (const id of [...run.keys()]) {
      const history = await this.#history!(id, windowNames[row]!, Math.min(...starts), Math.max(...starts) + ms)
      if (run !== this.#before) return
      for (const f of history.counts) this.#final(id, row, { ...f, start: Date.parse(f.start), end: Date.parse(f.end) })
      since = Math.max(since, Date.parse(history.complete_since))
      until = Math.min(until, Date.parse(history.as_of ?? '') || 0)
    }
    for (const [start, page] of pages) if (start + ms <= until) page.read = start >= since ? 'whole' : 'partly'
  }

  /** Reports whether the page was connected for a window. Only the likes since the run's first one matter. */
  #heardAll({ start, end }: { start: number; end: number }): boolean {
    return this.#completeSince <= Math.max(start, Math.min(this.#sums.from, end))
  }

  #counted(id: string, row: number, w: { start: number; end: number; count: number }, final: boolean): void {
    const before = this.#before.get(id)
    if (!before || this.#tooMany()) return
    const since = w.count - (before.windows.get(`${row} ${w.start}`) ?? 0)
    // A window gets a line if likes were sent in it, or shortly before it began.
    const ours = since > 0 && w.end > this.#sums.from && w.start <= this.#sums.to + lag
    const page = this.#pages[row]!.get(w.start) ?? (ours ? this.#page(row, w.start) : undefined)
    if (page && (final || !page.settled.has(id))) {
      page.counted.set(id, since)
      if (final) page.settled.add(id)
    }
    this.#change() // the sums may have changed even if this window has no line
  }

  #change(): void {
    clearTimeout(this.#later)
    this.#dirty ??= setTimeout(() => {
      this.#dirty = undefined
      const book = this.#draw()
      this.book.set(book)
      void this.#fill()
      // The gateway sends nothing when a window closes without likes. To notice such a window, update the ledger
      // regularly while a window is open.
      const open = book.lines.some((row) => row.some((line) => (!line.settled || !this.#heardAll(line)) && this.#now() < line.end + 2 * closingTime))
      if (open) this.#later = setTimeout(() => this.#change(), lookEvery)
    }, drawEvery)
  }

  #draw(): Book {
    const lines = this.#pages.map((pages, row) => {
      const before = new Map(this.book.get().lines[row]!.map((line) => [line.start, line]))
      return [...pages]
        .map(([start, p]) => sameLine(before.get(start), this.#line(row, start, p)))
        .sort((a, b) => a.start - b.start)
    })
    const { planned, sent, from } = this.#sums
    const first = windowAt(from, this.#lengths()[0]!)
    const early = first.start < from && [...this.#before.values()].some(({ by }) => by === first.end)
    return { lines, planned, sent, counted: this.#countedInAll(), since: early ? first.start : undefined }
  }

  #line(row: number, start: number, { planned, sent, counted, settled, read }: Page): Line {
    let sum = 0
    for (const likes of counted.values()) sum += likes
    const end = start + this.#lengths()[row]!
    // A longer window that began before the run may still include likes from before it.
    const early = start < windowAt(this.#sums.from, this.#lengths()[0]!).start
    if (early && [...counted.keys()].some((id) => this.#before.get(id)?.unread)) {
      return { start, end, planned, sent, counted: undefined, settled: false, least: false }
    }
    const closed = this.#now() > end + closingTime
    // If no count has come for a closed window, and the page has missed no count, then the window had no likes.
    const live = this.#live.connection.get().is === 'live'
    const none = counted.size === 0 && !this.#tooMany() && closed && (read === 'whole' || (live && this.#heardAll({ start, end })))
    const final = counted.size > 0 && counted.size === settled.size
    return {
      start,
      end,
      planned,
      sent,
      counted: counted.size > 0 || (sent === 0 && !this.#tooMany()) || none ? sum : undefined,
      settled: none || final,
      least: closed && counted.size > 0 && !final,
    }
  }

  #countedInAll(): number | undefined {
    if (this.#before.size === 0 || this.#tooMany()) return undefined
    let counted = 0
    for (const [id, { total }] of this.#before) {
      if (total === undefined) return undefined
      counted += (this.#live.newest(id).total ?? total) - total
    }
    return counted
  }
}

/** Returns the previous line if nothing has changed, so that nothing is redrawn. */
function sameLine(before: Line | undefined, now: Line): Line {
  const same =
    before !== undefined && before.planned === now.planned && before.sent === now.sent &&
    before.counted === now.counted && before.settled === now.settled && before.least === now.least && before.end === now.end
  return same ? before : now
}
