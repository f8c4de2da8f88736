// The tickets that a site has given for the videos of one gateway. Nothing here sends a request or reads a clock: only a
// server says that a ticket has expired, since a visitor's clock may be wrong.

import { LikeError } from './like-error.js'

/** `error` is set while all tickets are refused, and `hidden` if the gateway has refused the counts for that. */
type Held = { good: string[]; bad: Set<string | undefined>; error?: LikeError | undefined; hidden?: boolean }

const expiryOf = (ticket: string): number => Number.parseInt(ticket, 10) || Infinity

/** Returns the query that carries a like's ticket. */
export const ticketQuery = (ticket: string | undefined): string => (ticket ? `?ticket=${encodeURIComponent(ticket)}` : '')

export class Tickets {
  readonly #videos = new Map<string, Held>()
  readonly #listeners = new Set<(id: string) => void>()

  /** Adds a ticket for a video. A page may offer an old one again at any time, so a refused one is ignored. */
  offer(id: string, ticket: string | null | undefined): void {
    ticket = ticket?.trim()
    if (!ticket) return
    const held = this.#held(id)
    if (held.bad.has(ticket) || held.good.includes(ticket)) return
    held.good = [ticket, ...held.good].sort((a, b) => expiryOf(b) - expiryOf(a) || 0)
    if (!held.error) return
    held.error = undefined
    held.hidden = false
    this.#tell(id)
  }

  /** Returns the ticket that lasts longest. */
  of(id: string): string | undefined {
    return this.#videos.get(id)?.good[0]
  }

  /** Takes in that a server has refused a ticket, or a request without one. `read` is false for a like. */
  refuse(id: string, ticket: string | undefined, reason: string, read: boolean): void {
    const held = this.#held(id)
    held.bad.add(ticket)
    held.good = held.good.filter((other) => other !== ticket)
    if (held.good.length === 0) {
      held.error ??= new LikeError('ticket', `video ${JSON.stringify(id)} needs a new ticket: ${reason}`, undefined, 403)
      held.hidden ||= read // counts may be public, although likes are not
    }
    this.#tell(id)
  }

  /** Returns why a video needs a new ticket, if it does. */
  errorOf(id: string): LikeError | undefined {
    return this.#videos.get(id)?.error
  }

  /** Reports whether a video's counts cannot be read until it gets a new ticket. */
  hides(id: string): boolean {
    return !!this.#videos.get(id)?.hidden
  }

  /** Calls the listener when a ticket is refused, and when a video that needed a new one gets it. */
  listen(listener: (id: string) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  #held(id: string): Held {
    const held = this.#videos.get(id) ?? { good: [], bad: new Set() }
    this.#videos.set(id, held)
    return held
  }

  #tell(id: string): void {
    for (const listener of [...this.#listeners]) listener(id)
  }
}
