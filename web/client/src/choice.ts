// The logic of a like button. It has no I/O, clock or randomness of its own. Times are in milliseconds.
// choice.md has the table of its states.

import { isOfTicket, LikeError, type LikeLimit, notCounted } from './like-error.js'

/** A press of the button. `at` orders the clicks of a browser's tabs. With `until`, it is tried up to that time. */
export type Click = { liked: boolean; at: number; until?: number }

/** A click whose write got no answer, and may take effect `until` then. */
type Lost = Required<Click>

/** What the other tabs must hear: that a click was written, or that its write is lost. */
export type News = { click?: Click; receipt?: string; lost?: Lost }

/**
 * What another page needs to show the click made `at`: the heart, the receipts that no read has included yet, and
 * whether the write is still `unanswered`.
 */
export type Trace = { at: number; liked: boolean | undefined; receipts: readonly string[]; unanswered: boolean }

/**
 * What another page needs to watch for late writes: those that are `lost`, and the time of the last click. `click` is
 * there if it is a button's, and has been written.
 */
export type Watch = { at: number; click: Click | undefined; lost: readonly Lost[] }

/** A request to send. A read must include the write whose receipt is `after`. */
export type Step = { write: Click } | Read
export type Read = { after: string | undefined }

/** How often a click without `until` is written, or a receipt read, before the button stops waiting. */
export const attempts = 5
/** How long a write without an answer may still take effect. */
export const lateness = 60_000
const watchEvery = 5000 // between reads while such a write could undo a click
const pause = { first: 500, last: 30_000 }
const slowAfter = 3000 // a click that is not written by then is delayed
const longestWait = 60_000 // a click without `until` fails at once if Retry-After asks for more

/**
 * Whether one viewer likes one video, as one tab sees it. A click shows at once, is written, and is then verified by a
 * read with the write's receipt. Only one write is under way at a time, so clicks arrive in order. The exceptions are
 * a write that got no answer, one from `leave`, and one of another tab: if any of them undoes the last click, that is
 * written again.
 */
export class Choice {
  readonly #random: () => number
  #known: boolean | undefined // what the server has, by the last answer
  #click: Click | undefined // the last click in any tab, unless it has failed
  #at = 0 // of the last click, failed or not
  #stage: 'idle' | 'write' | 'await' | 'verify' = 'idle' // 'await' is for another page's unanswered write
  #awaited: Lost | undefined // that write; no read is sent before its `until`
  #writing: { click: Click; covers: number; crossed: boolean } | undefined // `covers` counts the older receipts
  #underWay: Click | undefined // the newest write, from `next` or `leave`, until an answer comes
  #reading: Read | undefined // the read whose answer still counts
  #receipts: string[] = [] // they are opaque and so have no order: each is read in turn
  #writeAt = 0
  #notBefore = 0 // by Retry-After
  #failing = false // whether the last write failed, or is slow
  #slowAt = Infinity
  #readAt = 0
  #writes = 0 // since the click was made or last confirmed
  #misses = 0 // failed reads in a row
  #lost: Lost[] = [] // the last lost like and unlike of any tab, until a read shows how they have ended
  #clickError: LikeError | undefined
  #readError: LikeError | undefined

  /** `random` returns numbers from 0 to 1, which keep browsers that failed together from retrying together. */
  constructor(random: () => number) {
    this.#random = random
  }

  /** What the button shows; undefined until the first answer or click. */
  get liked(): boolean | undefined {
    if (this.#stage === 'await') return this.#awaited!.liked
    return this.#stage === 'write' ? this.#click!.liked : this.#known
  }

  /** Whether a click is not confirmed yet. */
  get pending(): boolean {
    return this.#stage !== 'idle'
  }

  /** The click that the server may not have yet, if it has `until`. */
  get unsent(): Click | undefined {
    return this.#stage === 'write' && this.#click!.until ? this.#click : undefined
  }

  get trace(): Trace {
    return { at: this.#at, liked: this.liked, receipts: this.#receipts, unanswered: this.#stage === 'write' || this.#stage === 'await' }
  }

  get watch(): Watch {
    const written = this.#stage !== 'write' && this.#click?.until
    return { at: this.#at, click: written ? this.#click : undefined, lost: this.#lost }
  }

  /** Whether a click waits for another attempt, or has waited long for its answer or its ticket. */
  get delayed(): boolean {
    return this.#stage === 'write' && this.#failing
  }

  /** When `next` finds the click delayed, unless it is written before. */
  get slowAt(): number {
    return this.#stage === 'write' && !this.#failing ? this.#slowAt : Infinity
  }

  /** Why the last click was taken back. */
  get clickError(): LikeError | undefined {
    return this.#clickError
  }

  /** Why the last read failed. */
  get readError(): LikeError | undefined {
    return this.#readError
  }

  /** When `next` has a request, unless something happens before. */
  get due(): number {
    if (this.#writing) return Infinity
    if (this.#stage === 'await') return Math.max(this.#readAt, this.#awaited!.until)
    return this.#stage === 'write' ? this.#writeAt : this.#readAt
  }

  /** Reports whether there is work left even if nobody looks at the button. */
  busy(now: number): boolean {
    return this.pending || this.#lost.some(({ until }) => now < until + watchEvery)
  }

  /** Shows what the page was rendered with, until the server answers. */
  assume(liked: boolean | undefined): void {
    this.#known ??= liked
  }

  press(liked: boolean, now: number, until?: number): void {
    this.#take({ liked, at: Math.max(now, this.#at + 1), ...(until && { until }) })
  }

  /** Takes over the click of an earlier page, unless there is a later one. If it was `tried`, it may still arrive. */
  resume(click: Click, now: number, tried = true): void {
    if (!this.#isNews(click.at)) return
    if (tried) this.#lose({ ...click, until: now + lateness })
    this.#take(click)
  }

  /**
   * Shows the click of another page, unless there is a later one, and reads how it has ended. Without a receipt, a read
   * could overtake the write, so it waits. Only `resume` writes such a click again.
   */
  recall({ at = 0, liked, receipts = [], unanswered }: Partial<Trace>, now: number): void {
    if (liked === undefined || this.#stage === 'write' || !this.#isNews(at)) return
    this.#at = at
    this.#click = undefined
    this.#clickError = undefined
    this.#receipts = [...new Set([...this.#receipts, ...receipts])]
    this.hear({})
    if (unanswered) {
      const sent = Math.min(at, now) // a clock may be set back
      this.#stage = 'await'
      this.#awaited = { liked, at, until: sent + watchEvery }
      this.#lose({ liked, at, until: sent + lateness })
    } else {
      this.#known = liked
      this.#stage = this.#receipts.length > 0 ? 'verify' : 'idle'
    }
  }

  /** Joins the watch of other pages. Their click is written again only if a read finds it undone. */
  join({ at, click, lost }: Watch): void {
    for (const each of lost) this.#lose(each)
    if (this.#stage === 'write' || at < this.#at) return
    if (at > this.#at) this.#click = undefined
    if (!click || (at === this.#at && this.#clickError)) return
    this.#at = at
    this.#click ??= click
  }

  /**
   * Prepares for the end of the page. Returns the click to write at once, if it waits behind the opposite write. The
   * page may see no more answers, so both writes count as lost. If it lives on, it writes the click again in its turn.
   * A page that is only `hidden` still expects the answer to its last click.
   */
  leave(now: number, hidden = false): Click | undefined {
    if (this.#stage !== 'write') return undefined
    const click = this.#click!
    if (hidden && this.#writing?.click === click) return undefined
    if (this.#writing) this.#lose({ ...this.#writing.click, until: now + lateness })
    const opposed = this.#lost.some(({ liked }) => liked !== click.liked)
    const ready = this.#writes === 0 && now >= this.#notBefore
    if (this.#underWay?.liked === click.liked || !(opposed || ready)) return undefined
    this.#lose({ ...click, until: now + lateness })
    this.#underWay = click
    return click
  }

  /**
   * Returns the Choice of a page that comes back from the back/forward cache. Other pages may have sent or overruled
   * its clicks unheard, so it writes none of them again, and only reads how they have ended. An unsent click stays
   * unless it was `handedOver` to those pages.
   */
  restored(handedOver: boolean | undefined): Choice {
    if (this.#stage === 'write' && !handedOver) return this
    const next = new Choice(this.#random)
    next.#known = this.liked
    next.#receipts = this.#receipts
    if (this.pending) next.#stage = 'verify'
    return next
  }

  /** Ends the pause between two writes, as far as Retry-After allows. */
  hurry(): void {
    this.#writeAt = this.#notBefore
  }

  /** Gives the last click no more attempts than one without `until`. */
  letGo(): void {
    if (this.#click) this.#click = { liked: this.#click.liked, at: this.#click.at }
    this.hurry()
  }

  /** Takes in the news of another tab. Empty news just cause a read. */
  hear({ click, receipt, lost }: News): void {
    this.#reading = undefined
    this.#readAt = 0
    if (receipt) this.#receipts.push(receipt)
    if (lost) this.#lose(lost)
    if (!click) return
    if (this.#writing && this.#writing.click.liked !== click.liked) this.#writing.crossed = true
    if (click.at > this.#at || (click.at === this.#at && (click.liked || !this.#click?.liked))) { // a like wins a tie
      this.#at = click.at
      this.#click = click
      this.#known = click.liked
      this.#clickError = undefined
      this.#writes = 0
      if (!this.#writing) this.#stage = 'idle'
    } else if (this.#click && this.#click.liked !== click.liked) {
      this.#write() // the older click may have arrived last
    }
  }

  /** Returns the request that is due, if any. Pass its result to `wrote` or `read`. */
  next(now: number): Step | undefined {
    if (now >= this.slowAt) this.#failing = true
    if (now < this.due) return undefined
    if (this.#stage !== 'write') {
      this.#readAt = Infinity
      return (this.#reading = { after: this.#receipts[0] })
    }
    this.#writes++
    this.#slowAt = Math.min(this.#slowAt, now + slowAfter)
    this.#underWay = this.#click
    this.#writing = { click: this.#click!, covers: this.#receipts.length, crossed: false }
    return { write: this.#click! }
  }

  /** Takes in the receipt of the write, or its error. */
  wrote(result: string | LikeError, now: number): News | undefined {
    const { click, covers, crossed } = this.#writing!
    const current = click.liked === this.#click!.liked
    this.#writing = undefined
    this.#underWay = undefined
    this.#readAt = this.#misses = 0
    if (typeof result === 'string') {
      this.#failing = false
      this.#slowAt = Infinity
      this.#receipts.splice(0, covers, result)
      this.#known = click.liked
      if (current && !crossed) this.#stage = 'verify'
      return { click: current ? this.#click! : click, receipt: result }
    }
    const { retryAfter = Infinity } = result
    if (!isOfTicket(result)) this.#failing = true // a new ticket usually comes at once
    const patient = now + retryAfter < (this.#click!.until ?? 0)
    const givesUp = current && !patient && (retryAfter > longestWait || this.#writes >= attempts)
    if (patient || retryAfter <= longestWait) {
      this.#notBefore = now + retryAfter
      this.#writeAt = now + (givesUp ? retryAfter : this.#pause(this.#writes, retryAfter))
    }
    if (givesUp) {
      this.#failing = false
      this.#stage = 'idle'
      this.#click = undefined
      this.#clickError = result
    }
    const mayArrive = retryAfter < Infinity && result.status !== 429 && !isOfTicket(result)
    return mayArrive ? { lost: this.#lose({ ...click, until: now + lateness }) } : undefined
  }

  /**
   * Takes in the answer to a read that was sent at the time `sent`, or its error. The answer is `abandoned` if it was
   * read without its receipt, which no gateway ever accepted. Reports whether the answer still counted.
   */
  read(step: Read, result: { liked: boolean; stale: boolean; abandoned?: boolean; limit?: LikeLimit | undefined } | LikeError, sent: number, now: number): boolean {
    if (step !== this.#reading) return false
    this.#reading = undefined
    this.#readError = result instanceof LikeError ? result : undefined
    if (result instanceof LikeError) {
      this.#missed(result.retryAfter, now)
    } else if (result.stale && !step.after) {
      this.#known ??= result.liked
      this.#missed(0, now)
    } else {
      this.#misses = 0
      this.#receipts.shift()
      if (result.abandoned && this.#receipts.length === 0 && result.liked !== this.#known) {
        this.#clickError = new LikeError('failed', 'the click could not be confirmed')
      }
      if (this.#receipts.length === 0) this.#learn(result.liked, result.limit, sent, now)
      else this.#readAt = 0
    }
    return true
  }

  /** Reports whether a click is later than all that are known here, or is the awaited one. */
  #isNews(at: number): boolean {
    return at > this.#at || (at === this.#at && this.#stage === 'await')
  }

  #take(click: Click): void {
    this.#at = click.at
    this.#click = click
    this.#writes = 0
    this.hurry()
    this.#write()
  }

  #learn(liked: boolean, limit: LikeLimit | undefined, sent: number, now: number): void {
    const undone = this.#click?.liked === !liked
    this.#known = liked
    // The read that finds a late write may itself be delayed, hence the margin.
    const byLost = this.#lost.some((lost) => lost.liked === liked && lost.at <= this.#at && sent < lost.until + lateness)
    // Once a lost write can no longer arrive, any further change is another device's, or an erasure.
    this.#lost = this.#lost.filter(({ until }) => sent < until)
    if (undone && byLost && (this.#writes < attempts || now < (this.#click!.until ?? 0))) {
      this.#writeAt = Math.max(this.#writeAt, now + this.#pause(this.#writes, 0))
      return this.#write()
    }
    if (undone && !liked && this.pending) this.#clickError = notCounted(limit)
    if (!undone) this.#writes = 0
    if (this.#lost.some((lost) => lost.liked !== liked)) this.#readAt = now + watchEvery
    this.#stage = 'idle'
  }

  #lose(lost: Lost): Lost {
    if (this.#lost.some(({ liked, until }) => liked === lost.liked && until > lost.until)) return lost
    this.#lost = [...this.#lost.filter(({ liked }) => liked !== lost.liked), lost]
    return lost
  }

  /** Plans the next read. A write with a receipt is durable, so the click stays even if it cannot be verified. */
  #missed(retryAfter: number | undefined, now: number): void {
    if (++this.#misses >= attempts || retryAfter === undefined) this.#stage = 'idle'
    if (retryAfter !== undefined) this.#readAt = now + this.#pause(this.#misses, Math.min(retryAfter, longestWait))
  }

  #write(): void {
    if (this.#stage !== 'write') this.#slowAt = Infinity
    this.#stage = 'write'
    this.#reading = this.#clickError = undefined
  }

  #pause(failures: number, atLeast: number): number {
    return Math.max(atLeast, Math.min(pause.first * 2 ** (failures - 1), pause.last)) * (1 + this.#random() / 2)
  }
}
