// This module asks a site for new tickets. It is apart from the others, so that a bundle without tickets leaves it out.

import { counterOf } from './counters.js'
import type { LikeCounter } from './index.js'
import { logOnce } from './log.js'
import { page } from './page.js'
import { inTime } from './requests.js'
import { allows, expiryOf, isTicket, uses, type Held, type Renewer, type Tickets } from './tickets.js'

type Given = Readonly<Record<string, string | readonly string[] | null | undefined>>

/**
 * Returns new tickets by id, and leaves out the videos for which the visitor gets none. If the function throws, it is
 * asked again later.
 */
export type TicketSource = (ids: string[]) => Promise<Given> | Given

/**
 * Has `source` renew the tickets of all followed and clicked videos, shortly before they expire and after a refusal.
 * `of` is a LikeCounter, or the address of a gateway, which stands for the one that its elements and Viewers share.
 */
export function renewTickets(of: LikeCounter | string | URL, source: TicketSource): void {
  const { tickets } = typeof of === 'object' && 'tickets' in of ? of : counterOf(String(of))
  tickets.renewal = new Renewal(tickets, source)
  tickets.askAgain()
}

/**
 * The state of a video whose tickets last until `expiry`. It is renewed `ahead` of that time, and not before `notBefore`.
 * `answered` is when the site last gave a ticket, and `failures` counts the answers in a row that were of no use.
 */
type Plan = { expiry: number; ahead: number; notBefore: number; answered: number; failures: number }

// All times are in milliseconds.
const gather = 50 // for which a call waits for more videos
const soon = 300_000 // a ticket is renewed at most this long before it expires, or before another one that is renewed
const worksFor = 10_000 // a new ticket that is refused sooner than this is a failure, unless it has run out
const pause = { first: 1000, last: 60_000 }

class Renewal implements Renewer {
  readonly #tickets: Tickets
  readonly #source: TicketSource
  readonly #plans = new WeakMap<Held, Plan>()
  readonly #spread = 0.2 + 0.8 * Math.random() // all visitors' tickets expire at the same time
  #refused = 0 // the last expiry among the tickets that were refused since the last call
  #notBefore = 0 // after the function has failed, so that videos that appear meanwhile do not keep the site busy
  #asking = false
  #planned = false
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(tickets: Tickets, source: TicketSource) {
    this.#tickets = tickets
    this.#source = source
    if (!page) return
    page.addEventListener('visibilitychange', () => this.plan())
    addEventListener('online', () => {
      this.#notBefore = 0
      for (const held of tickets.videos.values()) this.#planOf(held).notBefore = 0
      this.plan()
    })
  }

  refused(held: Held, ticket: string | undefined): void {
    const plan = this.#planOf(held)
    if (Date.now() - plan.answered < worksFor && !hasRunOut(ticket, plan.answered)) this.#failed(plan)
    else plan.failures = 0
    if (ticket && expiryOf(ticket) < Infinity) this.#refused = Math.max(this.#refused, expiryOf(ticket))
    this.plan()
  }

  plan(): void {
    if (this.#planned) return
    this.#planned = true
    this.#wakeIn(gather)
  }

  async fetch(ids: string[]): Promise<string[][] | undefined> {
    const given = await inTime(() => this.#source([...ids])).then(entriesOf).catch((error: unknown) => {
      logOnce('warn', `like counter: no new tickets: ${String(error)}`)
    })
    return given ? ids.map((id) => [given.get(id) || []].flat().map((ticket) => String(ticket).trim())) : undefined
  }

  #wakeIn(wait: number): void {
    clearTimeout(this.#timer)
    // A timer stands still while the computer sleeps, and a long one overflows.
    if (wait < Infinity) this.#timer = setTimeout(() => this.#work(), Math.min(wait, pause.last))
  }

  #work(): void {
    this.#planned = false
    if (this.#asking || this.#tickets.renewal !== this) return
    const now = Date.now()
    const videos = [...this.#tickets.videos].filter(([, held]) => held.users.size > 0 && !isDenied(held))
    const due = videos.reduce((first, [, held]) => Math.min(first, this.#dueOf(held)), Infinity)
    if (due > now) return this.#wakeIn(due - now)
    // The tickets of one page expire together, but their refusals do not come together.
    const horizon = Math.max(now, this.#refused) + soon
    this.#refused = 0
    void this.#ask(videos.filter(([, held]) => neededOf(held).length > 0 || this.#planOf(held).expiry <= horizon))
  }

  /** Returns when a video needs a call. A hidden page asks only for its clicks. */
  #dueOf(held: Held): number {
    const [needed, { notBefore, ahead }] = [neededOf(held), this.#planOf(held)]
    if (page?.hidden && needed.every((use) => use === 'see')) return Infinity
    return Math.max(this.#notBefore, notBefore, needed.length > 0 ? 0 : ahead)
  }

  #planOf(held: Held): Plan {
    const plan = this.#plans.get(held) ?? { expiry: 0, ahead: Infinity, notBefore: 0, answered: -Infinity, failures: 0 }
    this.#plans.set(held, plan)
    // A video may have one ticket for seeing and another for liking.
    const best = uses.flatMap((use) => held.good.find((ticket) => allows(ticket, use)) ?? [])
    const expiry = best.length > 0 ? Math.min(...best.map(expiryOf)) : 0
    if (expiry === plan.expiry) return plan
    const left = expiry - Date.now()
    // If a new ticket seems about to expire, the clock may be wrong, and the next one would seem so too.
    return Object.assign(plan, { expiry, ahead: left > worksFor ? expiry - this.#spread * Math.min(left / 4, soon) : Infinity })
  }

  async #ask(videos: [id: string, held: Held][]): Promise<void> {
    this.#asking = true
    const given = await this.fetch(videos.map(([id]) => id))
    this.#notBefore = 0
    for (const [i, [id, held]] of videos.entries()) {
      const plan = this.#planOf(held)
      const tickets = given?.[i]
      if (this.#take(id, held, tickets)) Object.assign(plan, { ahead: Infinity, notBefore: 0, answered: tickets!.length > 0 ? Date.now() : -Infinity })
      else this.#failed(plan)
      if (!given) this.#notBefore = Math.max(this.#notBefore, plan.notBefore)
    }
    this.#asking = false
    this.plan()
  }

  /** Takes in what the site has given for a video, or that it has failed. Returns false if it must be asked again. */
  #take(id: string, held: Held, tickets: string[] | undefined): boolean {
    for (const ticket of tickets ?? []) {
      this.#tickets.offer(id, ticket)
      // Otherwise each of the old tickets would be tried once the new one has expired.
      if (held.good.includes(ticket)) for (const old of held.good) if (replaces(ticket, old)) held.bad.add(old)
      held.good = held.good.filter((old) => !held.bad.has(old))
    }
    const valid = !!tickets?.every(isTicket)
    for (const use of neededOf(held)) {
      // A ticket that was refused already may come from a cache, so it does not say that there is none.
      held.needs.get(use)!.state = valid && !tickets!.some((ticket) => allows(ticket, use)) ? 'denied' : 'unmet'
    }
    if (held.needs.size > 0) this.#tickets.tell(id)
    return valid && neededOf(held).length === 0
  }

  #failed(plan: Plan): void {
    plan.notBefore = Date.now() + Math.min(pause.first * 2 ** plan.failures++, pause.last) * (1 + this.#spread / 2)
  }
}

const neededOf = ({ needs }: Held) => [...needs].flatMap(([use, { state }]) => (state === 'denied' ? [] : [use]))

/** Reports whether the site has no ticket at all for a video. */
const isDenied = (held: Held): boolean => held.needs.size > 0 && held.good.length + neededOf(held).length === 0

/** Reports whether a ticket that was `given` at that time has lasted for a while, and up to about its expiry. */
function hasRunOut(ticket: string | undefined, given: number): boolean {
  const now = Date.now()
  return !!ticket && now - given >= pause.first && given < expiryOf(ticket) && expiryOf(ticket) < now + pause.first
}

const replaces = (ticket: string, old: string): boolean => expiryOf(old) < expiryOf(ticket) && uses.every((use) => allows(ticket, use) || !allows(old, use))

/** Throws for anything but a plain object, which must not be taken for "no ticket". */
function entriesOf(given: Given): Map<string, unknown> {
  if (Object.prototype.toString.call(given) !== '[object Object]') throw new Error('the function must return an object with tickets by id')
  return new Map(Object.entries(given))
}
