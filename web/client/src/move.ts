// The move of guests' likes to the viewer who has signed in. Each needs a ticket from the site, as any like does.
// Without one, the guest keeps the like, and it stands for the viewer's own, so that nobody likes a video twice.

import type { TakeBack } from './guest.js'
import { isOfTicket, LikeError } from './like-error.js'
import { shown } from './page.js'
import type { Session } from './session.js'
import { allows, expiryOf, isTicket, type Tickets } from './tickets.js'

/**
 * A guest's like on its way. Unless its ticket seems `valid`, the guest must keep it until the API has answered. It is
 * no longer `wanted` once the viewer has decided for themselves.
 */
export type Moving = { id: string; ticket: string | undefined; valid: boolean; wanted(): boolean; takeBack: TakeBack }

/** What a Move needs of its viewer. */
type Heir = {
  /** Likes a video. Throws a LikeError unless the viewer then has that like. */
  give(like: Moving): Promise<void>
  /** Returns those of some videos that the viewer likes. */
  check(ids: string[]): Promise<string[]>
  /** Called when `keeps` may have changed for a video. */
  changed(id: string): void
  /** Called when all likes have moved that can move for now. */
  passed(): void
}

const moveAgain = 5000 // milliseconds after which a move that has failed goes on, at least
/** The same, if the viewer could not take a like. */
export const limitedFor = 600_000

/** Lasts from a sign-in to `end`. It asks the site for a video's ticket only once, unless that fails. */
export class Move {
  readonly #session: Session
  readonly #tickets: Tickets
  readonly #heir: Heir
  readonly #kept = new Map<string, TakeBack>() // the guests' likes that have not moved, if likes need tickets
  readonly #surplus = new Set<string>() // videos that the viewer has liked or unliked, so that a guest's like just goes
  readonly #given = new Map<string, string | undefined>() // by the site's function; undefined if it has no ticket
  readonly #refused = new Set<string | undefined>() // tickets
  #guarded = false // whether likes need tickets
  #giving: Promise<unknown> | undefined
  #state: 'idle' | 'running' | 'outdated' | 'ended' = 'idle' // an 'outdated' run is followed by another
  #pause = moveAgain
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(session: Session, tickets: Tickets, heir: Heir) {
    this.#session = session
    this.#tickets = tickets
    this.#heir = heir
    tickets.supplied.add(this.#supplied)
    void this.#run()
  }

  /** Reports whether a guest's like stands for the viewer's. */
  keeps(id: string): boolean {
    return this.#kept.has(id) && !this.#surplus.has(id)
  }

  /** Takes in the viewer's unlike of a video, or of all. Returns a promise if a guest's like must be taken back first. */
  unlike(id?: string): Promise<void> | undefined {
    const ids = id === undefined ? [...this.#kept.keys()] : [id]
    for (const each of ids) this.#surplus.add(each)
    return ids.some((each) => this.#kept.has(each)) ? this.#takeBack(ids) : undefined
  }

  /** Reads the guests' likes again, since other pages may have moved them. */
  refresh(): void {
    if (this.#kept.size > 0) void this.#run()
  }

  end(): void {
    this.#state = 'ended'
    this.#tickets.supplied.delete(this.#supplied)
    clearTimeout(this.#timer)
  }

  readonly #supplied = (id?: string): void => {
    if (id === undefined ? this.#unasked.length > 0 : this.#kept.has(id) && this.#ticketOf(id)) void this.#run()
  }

  /** The videos for which the site's function must be asked. */
  get #unasked(): string[] {
    return [...this.#kept.keys()].filter((id) => this.#tickets.renewal && !this.#given.has(id) && !this.#canGo(id))
  }

  #ticketOf(id: string): string | undefined {
    return [this.#given.get(id), this.#tickets.of(id, 'like')].find((ticket) => ticket && !this.#refused.has(ticket))
  }

  #canGo(id: string): boolean {
    return this.#surplus.has(id) || !!this.#ticketOf(id)
  }

  #assertGoing(): void {
    if (this.#state === 'ended') throw this.#session.gone()
  }

  async #run(): Promise<void> {
    if (this.#state === 'running') this.#state = 'outdated'
    if (this.#state !== 'idle') return
    this.#state = 'running'
    clearTimeout(this.#timer)
    const error = await this.#work().catch((error: LikeError) => error)
    this.#ran(error || undefined)
  }

  #ran(error: LikeError | undefined): void {
    if (this.#state === 'ended') return
    const outdated = this.#state === 'outdated'
    this.#state = 'idle'
    if (error?.retryAfter !== undefined) {
      this.#timer = setTimeout(() => void this.#run(), Math.max(error.retryAfter, this.#pause))
      this.#pause = Math.min(2 * this.#pause, limitedFor)
      return
    }
    if (error) this.#heir.passed()
    if (outdated) void this.#run()
  }

  async #work(): Promise<void> {
    await this.#pass()
    if (this.#kept.size === 0) return
    for (const id of await this.#heir.check([...this.#kept.keys()])) this.#surplus.add(id)
    await this.#ask()
    if ([...this.#kept.keys()].some((id) => this.#canGo(id))) await this.#pass()
    if (this.#unasked.length > 0) throw new LikeError('failed', "the site has given no valid ticket for a guest's like", 0)
  }

  /** Goes through all likes of the guests once. */
  async #pass(): Promise<void> {
    const gone = new Set(this.#kept.keys())
    await this.#session.adoptGuest((id, takeBack) => {
      gone.delete(id)
      return this.#take(id, takeBack)
    })
    this.#assertGoing()
    for (const id of gone) this.#forget(id)
    this.#heir.passed()
  }

  async #ask(): Promise<void> {
    await shown()
    this.#assertGoing()
    const ids = this.#unasked
    const answer = ids.length > 0 ? await this.#tickets.renewal!.fetch(ids) : undefined
    for (const [i, tickets] of answer?.entries() ?? []) {
      const ticket = tickets.find((each) => allows(each, 'like'))
      // A ticket that was refused already may come from a cache, so it does not say that there is none.
      if (tickets.every(isTicket) && !(ticket && this.#refused.has(ticket))) this.#given.set(ids[i]!, ticket)
    }
  }

  /** Moves one like, and reports whether the guest's can go. */
  async #take(id: string, takeBack: TakeBack): Promise<boolean> {
    this.#guarded ||= await this.#session.needsTickets()
    if (this.#guarded) this.#keep(id, takeBack)
    await shown() // a phone may end a hidden page without a word
    this.#assertGoing()
    if (this.#guarded && this.#surplus.has(id)) {
      this.#forget(id)
      return true
    }
    const ticket = this.#ticketOf(id)
    if (this.#guarded && !ticket) return false
    const valid = !this.#guarded || Date.now() < expiryOf(ticket!)
    const wanted = () => !this.#surplus.has(id)
    const giving = this.#heir.give({ id, ticket, valid, wanted, takeBack }).catch((error: LikeError) => error)
    this.#giving = giving
    const error = await giving
    if (error && isOfTicket(error)) {
      this.#guarded = true
      this.#refused.add(ticket)
      if (this.#given.get(id)) this.#given.delete(id)
      return this.#take(id, takeBack)
    }
    if (error && error.status !== 404) throw error // with 404, the site no longer has that video
    this.#forget(id)
    return !error
  }

  async #takeBack(ids: string[]): Promise<void> {
    const likes = ids.map((id) => this.#kept.get(id))
    await this.#giving // it must not arrive after the unlike
    for (const takeBack of likes) await takeBack?.()
    this.#assertGoing()
    void this.#run() // it erases a guest who has no like left
  }

  #keep(id: string, takeBack: TakeBack): void {
    const isNew = !this.#kept.has(id)
    this.#kept.set(id, takeBack)
    if (isNew) this.#heir.changed(id)
  }

  #forget(id: string): void {
    if (this.#kept.delete(id)) this.#heir.changed(id)
  }
}
