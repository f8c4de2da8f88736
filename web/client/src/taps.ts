// A visitor's taps on one video, on their way to the API. It has no I/O, clock or randomness of its own. Times are in
// milliseconds.

import { isOfTicket, LikeError } from './like-error.js'

/** The taps of one request. The API ignores a repeated key whatever its count, so neither ever changes. */
export type Parcel = { readonly count: number; readonly key: string }

/** `doubted` is when the first request was sent that may have been stored, although no answer has said so. */
type Frozen = { parcel: Parcel; underWay: boolean; doubted: number }

/** How long taps are gathered after a request. BenchmarkHearts sends at this rhythm. */
export const gatherFor = 2000
const firstWaits = 200 // a tap after a pause, for those that follow it closely
/** How many taps the API takes in one parcel. */
export const mostInParcel = 50
/** How many taps may wait. A page that ends can send only so much. */
export const mostWaiting = 3000
/** How long a parcel in doubt is repeated. The API remembers a key for ten minutes, and a request may arrive late. */
export const repeatFor = 480_000
const slowAfter = 3000 // after which a request without an answer is delayed
const pause = { first: 500, last: 15_000 }

/** Only one parcel is sent at a time, unless the page ends. So an outage leaves few taps in doubt. */
export class Taps {
  readonly #random: () => number
  readonly #newKey: () => string
  #gathered = 0
  #frozen: Frozen[] = []
  #sendAt = 0
  #sentAt = -Infinity
  #notBefore = 0 // by Retry-After
  #failures = 0 // in a row
  #slowAt = Infinity
  /** Whether taps have waited long for an answer, or wait for another attempt. */
  delayed = false
  /** Why taps were given up, until the next tap. */
  error: LikeError | undefined

  constructor(random: () => number, newKey: () => string) {
    this.#random = random
    this.#newKey = newKey
  }

  /** How many taps are not confirmed yet. */
  get waiting(): number {
    return this.#frozen.reduce((sum, { parcel }) => sum + parcel.count, this.#gathered)
  }

  /** When `next` has something to do, unless an answer comes before. */
  get due(): number {
    return this.waiting === 0 ? Infinity : Math.min(this.#busy ? Infinity : this.#sendAt, this.delayed ? Infinity : this.#slowAt)
  }

  /** Takes in a tap, and reports whether there was room for it. */
  tap(now: number): boolean {
    this.error = this.waiting < mostWaiting ? undefined : new LikeError('failed', `${mostWaiting} hearts wait already`)
    if (this.error) return false
    if (this.#gathered++ === 0 && this.#failures === 0) this.#sendAt = Math.max(this.#notBefore, now + firstWaits, Math.min(this.#sentAt, now) + gatherFor) // a clock may be set back
    return true
  }

  /** Ends a pause after a failure, as far as Retry-After allows. */
  hurry(): void {
    if (this.#failures > 0) this.#sendAt = this.#notBefore
  }

  /** Returns the parcel to send, if one is due. Pass the result to `answered`. */
  next(now: number): Parcel | undefined {
    if (now >= this.#slowAt) this.delayed = true
    if (this.#busy || now < this.#sendAt) return undefined
    this.#expire(now)
    if (this.#frozen.length === 0 && this.#gathered > 0) this.#freeze()
    return this.#frozen[0] && this.#send(this.#frozen[0], now)
  }

  /** Returns the parcels to send at once, since the page may end. If it lives on, pass their results to `answered`. */
  leave(now: number): Parcel[] {
    this.#expire(now)
    while (this.#gathered > 0) this.#freeze()
    return this.#frozen.filter(({ underWay }) => !underWay).map((frozen) => this.#send(frozen, now))
  }

  /** Takes in the result of a request that was `sent` at that time; Infinity if it cannot have left the device. */
  answered(parcel: Parcel, error: LikeError | undefined, sent: number, now: number): void {
    const frozen = this.#frozen.find((each) => each.parcel === parcel)!
    frozen.underWay = false
    if (error?.retryAfter === undefined) {
      this.#failures = 0
      this.delayed = false
      this.#slowAt = Infinity
      this.#frozen = this.#frozen.filter((other) => other !== frozen)
      this.error = error ?? this.error
      return
    }
    if (error.status !== 429 && !isOfTicket(error)) frozen.doubted = Math.min(frozen.doubted, sent)
    if (!isOfTicket(error)) this.delayed = true // a new ticket usually comes at once
    this.#notBefore = now + error.retryAfter
    this.#sendAt = now + Math.max(error.retryAfter, Math.min(pause.first * 2 ** this.#failures++, pause.last)) * (1 + this.#random() / 2)
  }

  get #busy(): boolean {
    return this.#frozen.some(({ underWay }) => underWay)
  }

  #freeze(): void {
    const count = Math.min(this.#gathered, mostInParcel)
    this.#gathered -= count
    this.#frozen.push({ parcel: { count, key: this.#newKey() }, underWay: false, doubted: Infinity })
  }

  #send(frozen: Frozen, now: number): Parcel {
    frozen.underWay = true
    this.#sentAt = now
    this.#slowAt = Math.min(this.#slowAt, now + slowAfter)
    return frozen.parcel
  }

  /** Gives up the parcels that could count twice if they were sent again. */
  #expire(now: number): void {
    const kept = this.#frozen.filter(({ underWay, doubted }) => underWay || now < doubted + repeatFor)
    if (kept.length === this.#frozen.length) return
    this.#frozen = kept
    this.error = new LikeError('failed', 'some hearts could not be confirmed, and may not count')
    if (this.waiting > 0) return
    this.#failures = 0
    this.delayed = false
    this.#slowAt = Infinity
  }
}
