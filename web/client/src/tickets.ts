// The tickets that a site has given for the videos of one gateway. Only a server says that a ticket has expired, since a
// visitor's clock may be wrong.

import { isOfTicket, LikeError } from './like-error.js'
import { logOnce } from './log.js'

/** What a request does with a video. */
export type Use = 'see' | 'like' | 'hearts'

export const uses: readonly Use[] = ['see', 'like', 'hearts']

const firsts = { see: /^[\dsh]/, like: /^[\dl]/, hearts: /^h/ } // a digit begins a ticket without a letter
export const allows = (ticket: string, use: Use): boolean => firsts[use].test(ticket)

/** Reports whether a text has a ticket's form. It is lenient, since a server says best what is wrong with a MAC. */
export const isTicket = (text: string): boolean => /^[a-z]?\d{1,20}\.[^\s,<]{1,64}$/.test(text)

/** A use whose tickets are all refused. It is `asked` until the site's function answers, and `denied` if that has no ticket. */
type Need = { error: LikeError; state: 'asked' | 'unmet' | 'denied' }

/** `good` has the longest-lasting ticket first. `users` are those that `keep` has added. */
export type Held = { good: string[]; bad: Set<string | undefined>; needs: Map<Use, Need>; users: Set<() => void> }

/** Calls the site's function. */
export type Renewer = {
  /** Looks at all videos again. */
  plan(): void
  refused(held: Held, ticket: string | undefined): void
  /** Asks once, apart from the plan, and keeps nothing. Returns a list for each id, or nothing if the function fails. */
  fetch(ids: string[]): Promise<string[][] | undefined>
}

/** Returns when a ticket expires, in milliseconds. */
export const expiryOf = (ticket: string): number => 1000 * Number(/\d+/.exec(ticket)) || Infinity

/** Returns the query that carries a like's ticket. */
export const ticketQuery = (ticket: string | undefined): string => (ticket ? `?ticket=${encodeURIComponent(ticket)}` : '')

export class Tickets {
  readonly videos = new Map<string, Held>()
  readonly #listeners = new Set<(id: string) => void>()
  /** Called with a video that gets a ticket, and without one when the site's function may have tickets that it had not. */
  readonly supplied = new Set<(id?: string) => void>()
  /** Set if the site has given a function for new tickets. */
  renewal: Renewer | undefined

  /** Forgets for which videos the site had no ticket, since another user may get one. */
  askAgain(): void {
    for (const { needs } of this.videos.values()) for (const need of needs.values()) if (need.state === 'denied') need.state = 'unmet'
    this.renewal?.plan()
    for (const listener of this.supplied) listener()
  }

  /** Adds a ticket for a video. A page may offer an old one again at any time, so a refused one is ignored. */
  offer(id: string, ticket: string | null | undefined): void {
    const given = ticket?.trim()
    if (!given) return
    if (!isTicket(given)) return logOnce('warn', `like counter: a ticket is ignored, since it lacks the form EXPIRY.MAC: ${given.slice(0, 20)}…`)
    const held = this.#held(id)
    if (held.bad.has(given) || held.good.includes(given)) return
    held.good = [given, ...held.good].sort((a, b) => expiryOf(b) - expiryOf(a) || 0)
    this.renewal?.plan()
    const met = [...held.needs.keys()].filter((use) => this.of(id, use))
    for (const use of met) held.needs.delete(use)
    if (met.length > 0) this.tell(id)
    for (const listener of this.supplied) listener(id)
  }

  /** Returns the ticket for a use that lasts longest. */
  of(id: string, use: Use): string | undefined {
    return this.videos.get(id)?.good.find((ticket) => allows(ticket, use))
  }

  /** Takes in that a server has refused a ticket, or a request without one. */
  refuse(id: string, use: Use, ticket: string | undefined, reason: string): void {
    const held = this.#held(id)
    held.bad.add(ticket)
    held.good = held.good.filter((other) => other !== ticket)
    if (!this.of(id, use) && !held.needs.has(use)) {
      const error = new LikeError('ticket', `video ${JSON.stringify(id)} needs a new ticket: ${reason}`, undefined, 403)
      held.needs.set(use, { error, state: this.renewal ? 'asked' : 'unmet' })
      this.renewal?.refused(held, ticket)
    }
    this.tell(id)
  }

  /**
   * Sends a write with a video's ticket, unless all are refused. The error of a refusal is final if the site has no
   * ticket, or if none is left and the caller never `waits` for one.
   */
  async spend<T>(id: string, use: Use, send: (ticket: string | undefined) => Promise<T>, waits: boolean): Promise<T> {
    const ticket = this.of(id, use)
    try {
      if (!this.lackOf(id, use)) return await send(ticket)
    } catch (error) {
      if (!isOfTicket(error as Error)) throw error
      this.refuse(id, use, ticket, (error as Error).message.replace('like counter: ', ''))
    }
    const lack = this.lackOf(id, use)
    throw lack && (!waits || this.denies(id, use)) ? lack : new LikeError('ticket', `video ${JSON.stringify(id)} waits for a new ticket`, 0, 403)
  }

  /** Lets a new click try again, whatever the servers and the site have said about the last one. */
  retry(id: string, use: Use): void {
    this.videos.get(id)?.needs.delete(use)
  }

  /** Returns why a use must wait for a new ticket, if it must. Counts may be public, although likes are not. */
  lackOf(id: string, use: Use): LikeError | undefined {
    return this.videos.get(id)?.needs.get(use)?.error
  }

  /** Reports whether the site has said that it has no ticket for a use. */
  denies(id: string, use: Use): boolean {
    return this.videos.get(id)?.needs.get(use)?.state === 'denied'
  }

  /** Returns the lack that a page must hear of. One that the site's function is about to end is no error. */
  errorOf(id: string, ...uses: Use[]): LikeError | undefined {
    return uses.map((use) => this.videos.get(id)?.needs.get(use)).find((need) => need && need.state !== 'asked')?.error
  }

  /** Reports whether a video's counts cannot be read until it gets a new ticket. */
  hides(id: string): boolean {
    return !!this.lackOf(id, 'see')
  }

  /** Has a video's tickets renewed until the returned function is called. `changed` is called as for `listen`. */
  keep(id: string, changed?: () => void): () => void {
    const [held, user] = [this.#held(id), () => changed?.()]
    held.users.add(user)
    this.renewal?.plan()
    return () => {
      if (!held.users.delete(user)) return
      if (held.users.size + held.good.length + held.bad.size === 0) this.videos.delete(id)
      this.renewal?.plan()
    }
  }

  /** Calls the listener when a ticket is refused, and when a video that needs a new one gets it, or fails to. */
  listen(listener: (id: string) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Calls a video's listeners. */
  tell(id: string): void {
    for (const listener of [...this.#listeners, ...this.#held(id).users]) listener(id)
  }

  #held(id: string): Held {
    const held = this.videos.get(id) ?? { good: [], bad: new Set(), needs: new Map(), users: new Set() }
    this.videos.set(id, held)
    return held
  }
}
