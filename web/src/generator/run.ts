import type { Outcome } from '../api'
import type { Ledger } from './ledger'
import { due, minutes, sum, total, type Plan } from './plan'
import { newName, remembered } from '../hearts'
import { idle, readKept, type Kept, type Pending, type Progress } from './progress'
import { recall, remember } from '../storage'
import { Store } from '../store'

/**
 * The largest number of likes that may be under way at a time. A browser opens up to six connections to a host, and
 * this limit keeps one connection free for clicks on hearts.
 */
const atOnce = 5
const publishEvery = 200 // milliseconds
// Milliseconds between two saves of the run. If the browser crashes, the likes since the last save are sent again.
const keepEvery = 1000
const pause = { first: 500, last: 10_000 } // milliseconds to wait after failures
const rateOver = 5000 // the rate of likes is averaged over this many milliseconds
const longestBeat = 2000 // one call of sendDue advances the plan by at most this many milliseconds
// When the user leaves the page, the browser may cancel requests before it fires pagehide. That is not a failure. So a
// like without an answer counts as failed only if the page is still open this many milliseconds later.
const stillHere = 500

export type RunConfig = {
  plan: Plan
  ledger: Ledger
  send: (id: string, key: string) => Promise<Outcome>
  now: () => number // the servers' clock, for the ledger
  minute: () => number // a minute of the plan, in milliseconds
}

/**
 * Sends each like in the minute for which it is planned. The due likes are computed from the current plan and from the
 * time that has passed, so an edit takes effect at once, and likes that
 * could not be sent stay due. The method sendDue must be called often.
 */
export class Run {
  readonly progress = new Store<Progress>(idle)
  /** Likes sent, by video. */
  readonly sent = new Store<ReadonlyMap<string, number>>(new Map())
  readonly #c: RunConfig
  #p = { ...idle }
  #id = newName()
  #sent = new Map<string, number>()
  #unconfirmed = new Map<string, number>() // likes that were given up, by video
  #flying = new Set<Pending>() // likes under way
  #waiting: Pending[] = [] // likes without a confirmation: they are sent again before any new likes
  #beatAt = 0
  #publishedAt = 0
  #keptAt = 0
  #failures = 0 // the number of consecutive failures
  #turn = 0
  #left = false
  #recent: number[] = []

  constructor(config: RunConfig) {
    this.#c = config
    const kept = recall('session', 'run', readKept)
    if (!kept) return
    if (kept.id === recall('local', 'finished', String)) {
      this.#keep() // This tab is a duplicate of a tab that has finished the run, so remove the run from the storage.
      return
    }
    this.#p = { ...idle, ...kept.progress, phase: 'stopped', rate: 0, trouble: undefined, again: undefined }
    this.#id = kept.id
    this.#sent = new Map(kept.sent)
    this.#unconfirmed = new Map(kept.unconfirmed)
    this.#waiting = kept.pending
    config.ledger.restore(kept.ledger)
    this.#publish()
  }

  /** The run's id, which survives a reload. */
  get id(): string {
    return this.#id
  }

  /** Forgets a run that is not running, as if there had been none. */
  forget(): void {
    if (this.#p.phase === 'running') return
    this.#sent = new Map()
    this.#unconfirmed = new Map()
    this.#flying = new Set()
    this.#waiting = []
    this.#p = { ...idle }
    this.#id = newName()
    this.#c.ledger.begin()
    this.#publish()
  }

  /**
   * Starts the plan from its first minute, unless it is running. The counts of all
   * videos should be known before the call, if possible, because the ledger uses them as its starting values.
   */
  start(): void {
    if (this.#p.phase === 'running') return
    const [flying, waiting, { unconfirmed }] = [this.#flying, this.#waiting, this.#p]
    this.forget()
    this.#flying = flying
    this.#waiting = waiting
    for (const like of [...flying, ...waiting]) like.earlier = true
    this.#p.earlier = flying.size + waiting.length + unconfirmed
    this.resume()
  }

  /** Continues where the run was stopped. It also tries the refused videos again. */
  resume(): void {
    if (this.#p.phase === 'running') return
    this.#enter('running')
    this.#p.again = undefined
    this.#p.refused = []
    this.#beatAt = Date.now()
    this.#failures = 0
    this.#recent = []
    this.sendDue()
    this.#publish()
  }

  stop(): void {
    if (this.#p.phase !== 'running') return
    this.sendDue()
    this.#enter('stopped')
    this.#p.again = undefined
    this.#publish()
  }

  /** Ends a stopped run for good. Its figures stay. */
  end(): void {
    if (this.#p.phase !== 'stopped') return
    for (const like of [...this.#flying, ...this.#waiting]) this.#giveUp(like)
    this.#flying = new Set()
    this.#waiting = []
    this.#finish()
  }

  /** Returns how many likes of each video are sent, unconfirmed or under way. */
  begun(): Map<string, number> {
    const begun = new Map(this.#sent)
    for (const [id, likes] of this.#unconfirmed) add(begun, id, likes)
    for (const { id, earlier } of [...this.#flying, ...this.#waiting]) if (!earlier) add(begun, id)
    return begun
  }

  /** Repeats failed attempts now. */
  retry(): void {
    this.#p.again = undefined
    this.sendDue()
    this.#publish()
  }

  sendDue(): void {
    if (this.#p.phase === 'stopped') this.#resend() // a stopped run still repeats its unconfirmed likes
    if (this.#p.phase !== 'running') return
    const now = Date.now()
    // The lower limit keeps the plan from going backward if the clock is set back. The upper limit prevents a burst of
    // likes after the computer has slept.
    const passed = Math.min(Math.max(0, now - this.#beatAt), longestBeat)
    // Round the plan's elapsed time to whole milliseconds. Otherwise, floating-point errors would add up, and the
    // elapsed time could fall just short of the time at which a like is due.
    const minute = this.#c.minute()
    this.#p.passed = Math.min(minutes, Math.round(this.#p.passed * minute + passed) / minute)
    this.#beatAt = now
    this.#reckon()
    this.#dispatch()
    if (this.#isComplete()) this.#finish()
    if (now - this.#publishedAt >= publishEvery || now < this.#publishedAt) this.#publish()
  }

  /**
   * Stops, and stores the progress for the last time. Likes that are under way may reach the API, but this page will
   * not get the answers. After the next page load, these likes are therefore sent again, with the same keys.
   */
  leave(): void {
    if (this.#p.phase === 'running') this.#enter('stopped')
    this.#keptAt = 0
    this.#publish()
    this.#left = true
  }

  /** Undoes `leave`. Call it when the browser shows the same page again. */
  back(): void {
    this.#left = false
    this.#publish()
  }

  #enter(phase: Progress['phase']): void {
    this.#p.phase = phase
    this.#keptAt = 0 // store the progress now, even if it was just stored
  }

  #keep(): void {
    const now = Date.now()
    if (this.#left || (now >= this.#keptAt && now - this.#keptAt < keepEvery)) return
    this.#keptAt = now
    const { phase, ...progress } = this.#p
    if (phase === 'idle' || phase === 'finished') return remember('session', 'run', undefined)
    const pending = [...this.#flying, ...this.#waiting]
    const ledger = this.#c.ledger.kept()
    const kept: Kept = { id: this.#id, progress, sent: [...this.#sent], unconfirmed: [...this.#unconfirmed], pending, ledger }
    remember('session', 'run', kept)
  }

  #reckon(): void {
    const before = this.#p.due
    const begun = this.begun() // these were due, even if the running minute has been lowered since
    let all = 0
    let row = 0
    for (const [id, likes] of this.#c.plan.rows.get()) {
      const now = Math.max(due(likes, this.#p.passed, phase(row++)), begun.get(id) ?? 0)
      if (now > 0) this.#c.ledger.follow(id)
      all += now
    }
    this.#p.due = all
    this.#c.ledger.planned(all - before, this.#c.now())
  }

  /** Repeats the likes that the API has not confirmed. Returns false if nothing can be sent now. */
  #resend(): boolean {
    if (this.#left || (this.#p.again !== undefined && Date.now() < this.#p.again)) return false
    while (this.#flying.size < atOnce && this.#waiting.length > 0) {
      const like = this.#waiting.shift()!
      // Do not repeat an old like: the processors may have forgotten its key, and would count it twice.
      if (like.at !== undefined && Date.now() - like.at > remembered) {
        this.#giveUp(like)
        this.#publish()
      } else {
        void this.#send(like)
      }
    }
    return true
  }

  /** Sends due likes while connections are free. The videos take turns. */
  #dispatch(): void {
    if (!this.#resend()) return
    const begun = this.begun()
    const rows = [...this.#c.plan.rows.get()]
    let idleRows = 0
    while (this.#flying.size < atOnce && idleRows < rows.length) {
      const turn = this.#turn++ % rows.length
      const [id, likes] = rows[turn]!
      if (due(likes, this.#p.passed, phase(turn)) <= (begun.get(id) ?? 0) || this.#isRefused(id)) {
        idleRows++
        continue
      }
      idleRows = 0
      add(begun, id)
      void this.#send({ id, key: newName() })
    }
  }

  async #send(like: Pending): Promise<void> {
    this.#flying.add(like)
    const { at } = like
    like.at ??= Date.now()
    const outcome = await this.#c.send(like.id, like.key)
    if (outcome.is === 'refused') like.at = at // this attempt has not counted, but an earlier one may have
    if (outcome.is === 'unanswered') await new Promise((done) => setTimeout(done, stillHere))
    this.#landed(like, outcome)
  }

  #landed(like: Pending, outcome: Outcome): void {
    // Ignore the outcome if the like was given up.
    if (!this.#flying.delete(like)) return
    if (outcome.is === 'counted') {
      if (like.earlier) {
        this.#p.earlier--
        this.#p.confirmedEarlier++
      } else {
        this.#confirmed(like.id)
      }
      this.#failures = 0
      this.#p.trouble = undefined
      this.#p.again = undefined
    } else if (this.#left) {
      this.#waiting.push(like) // the browser canceled the request, because the user has left the page
    } else {
      this.#failed(like, outcome)
    }
    if (this.#p.phase === 'running') this.sendDue()
    else this.#publish()
  }

  #confirmed(id: string): void {
    add(this.#sent, id)
    this.#p.sent++
    this.#recent.push(Date.now())
    this.#c.ledger.sent(this.#c.now())
  }

  /** Counts a like that is not repeated as unconfirmed, unless it is certain that it has not arrived. */
  #giveUp({ id, at, earlier }: Pending): void {
    if (at === undefined || earlier) return
    add(this.#unconfirmed, id)
    this.#p.unconfirmed++
  }

  #isRefused(id: string): boolean {
    return this.#p.refused.some((video) => video.id === id)
  }

  #failed(like: Pending, outcome: Exclude<Outcome, { is: 'counted' }>): void {
    if (outcome.again === undefined) {
      this.#giveUp(like)
      // The run sends no more likes for this video.
      if (!this.#isRefused(like.id)) this.#p.refused = [...this.#p.refused, { id: like.id, why: outcome.why }]
      return
    }
    this.#p.failed++
    this.#p.trouble = outcome.why
    this.#waiting.push(like)
    // Attempts that fail together count as one failure.
    if (this.#p.again !== undefined && this.#p.again > Date.now()) return
    const wait = Math.min(pause.first * 2 ** this.#failures++, pause.last)
    this.#p.again = Date.now() + Math.max(wait, outcome.again)
  }

  #isComplete(): boolean {
    if (this.#p.passed < minutes || this.#flying.size + this.#waiting.length > 0) return false
    const begun = this.begun()
    return [...this.#c.plan.rows.get()].every(([id, likes]) => this.#isRefused(id) || (begun.get(id) ?? 0) >= sum(likes))
  }

  #finish(): void {
    this.#p.planned = total(this.#c.plan.rows.get())
    this.#enter('finished')
    remember('local', 'finished', this.#id)
    this.#publish()
  }

  #publish(): void {
    const now = Date.now()
    this.#publishedAt = now
    this.#recent = this.#recent.filter((at) => at > now - rateOver)
    const since = Math.max(1000, Math.min(rateOver, now - (this.#recent[0] ?? now)))
    this.#p.rate = this.#p.phase === 'running' ? (this.#recent.length * 1000) / since : 0
    if (this.#p.phase !== 'finished') this.#p.planned = total(this.#c.plan.rows.get())
    this.progress.set({ ...this.#p })
    this.sent.set(new Map(this.#sent))
    this.#keep()
  }
}

function add(likes: Map<string, number>, id: string, more = 1): void {
  likes.set(id, (likes.get(id) ?? 0) + more)
}

/**
 * Returns the argument `phase` of the function `due` for a row. Multiples of the golden ratio, modulo 1, are spread
 * evenly between 0 and 1 for any number of rows.
 */
const phase = (row: number): number => (row * 0.6180339887) % 1
