import { guest, Guest, type Take } from './guest.js'
import { raise } from './ids.js'
import { LikeError } from './like-error.js'
import { logOnce } from './log.js'
import { isAstray, noGateway } from './no-gateway.js'
import { page } from './page.js'
import { inTime, type Method } from './requests.js'
import { Site } from './site.js'
import { holder, renewIn } from './token.js'

/**
 * Returns a token for the signed-in user, or nothing if there is none. `rejected` is true if the last token got status
 * 401, so that a cache must not return it again. If the function throws, it is asked again later.
 */
export type TokenSource = (rejected: boolean) => Promise<string | null | undefined> | string | null | undefined

export type ViewerOptions = {
  /** The gateway's address, such as https://likes.example; by default, the page's own origin. */
  gateway?: string | URL
  /** The API's address; by default, the one in the gateway's config.json. */
  api?: string | URL
  token?: TokenSource
  /** The viewer's id, for a trial without tokens, or if `token` returns a server key. */
  name?: string
}

const renewAgain = 10_000 // milliseconds after a renewal has failed

/** Sends the requests of whoever is signed in. No request, and no answer, passes from one viewer to the next. */
export class Session {
  readonly gateway: string
  /** The viewer: null if signed out, undefined until that is known. */
  who: string | null | undefined
  readonly #options: ViewerOptions
  readonly #changed: (anew: boolean) => void
  readonly #watched: () => boolean
  readonly #guest: Guest
  readonly #site: Site
  #token: Promise<string | null | undefined> | undefined // may be `guest`
  #renewal: ReturnType<typeof setTimeout> | undefined
  #rejected = false
  #cached = true // whether a cached word on guests will do
  #astray = false // whether the last question about guests may have reached no gateway
  #epoch = 0

  /**
   * `changed` is called after `who` has changed. `anew` is false if the viewer has merely become known. While `watched`
   * returns true, the token is renewed before it expires, so that a click need not wait for one.
   */
  constructor(options: ViewerOptions, changed: (anew: boolean) => void, watched: () => boolean) {
    this.#site = new Site(options.gateway, options.api)
    this.gateway = this.#site.gateway
    this.#options = options
    this.#changed = changed
    this.#watched = watched
    this.#guest = new Guest(this.#site)
  }

  /** Asks again who is signed in, and whether the site allows guests. Throws if there is no viewer. */
  async insist(): Promise<void> {
    this.#cached = false
    this.expire()
    await this.identify()
    if (this.who === null) throw this.gone()
  }

  /** Forgets the token and the site's configuration, so that the next request asks for them. */
  expire(): void {
    this.#site.expire()
    this.#token = undefined
    clearTimeout(this.#renewal)
  }

  /** Forgets the token and the viewer. */
  reset(): void {
    this.expire()
    this.#become(undefined)
  }

  /** Returns the token, and learns from it who the viewer is. */
  async identify(): Promise<string | null | undefined> {
    for (;;) {
      const asked = (this.#token ??= this.#keep(this.#ask()))
      const token = await asked.catch((error: unknown) => new LikeError('failed', `no token: ${String(error)}`, 0))
      if (asked !== this.#token && (this.#token !== undefined || !(token instanceof LikeError))) continue // it may be the last user's
      if (token instanceof LikeError) {
        this.expire()
        throw token
      }
      this.#become(this.#options.name ?? (token === guest ? guest : token ? holder(token) : null))
      return token
    }
  }

  /** Sends a request for a path below /viewers/{viewer}. `like` is the video if it likes one. Throws a LikeError. */
  async request<T>(method: Method, path: string, like?: string): Promise<T> {
    const epoch = this.#epoch
    const check = () => {
      if (this.who === null || epoch !== this.#epoch) throw this.gone()
    }
    for (let first = true; ; first = false) {
      const token = await this.identify()
      const [used, isGuest] = [this.#token, this.who === guest]
      check()
      if (isGuest && !this.#guest.exists && method === 'GET') return { liked: [], likes: [], as_of: new Date().toISOString(), stale: false } as T
      if (this.#watched()) this.#site.prepare()
      const viewer = `/viewers/${encodeURIComponent(this.#options.name ?? 'me')}`
      const sent = isGuest ? this.#guest.request<T>(method, path, like) : this.#site.send<T>(method, viewer + path, token)
      const answer = await sent.catch((error: LikeError) => error)
      check()
      if (!(answer instanceof LikeError)) return answer
      if (isGuest && answer.status === 404) await this.insist() // guests may have been switched off
      if (answer.status !== 401 || !first || !token || isGuest) throw answer
      if (used === this.#token) {
        this.#rejected = true
        this.expire()
      }
    }
  }

  /** Gets what an unlike needs, so that it can be sent as the page ends. */
  prepareUnlike(): void {
    if (this.who === guest) this.#guest.fetchToken()
  }

  /** Whether this browser has liked as a guest. */
  get hadGuest(): boolean {
    return this.#guest.exists
  }

  /** Reports whether the site's likes need tickets. */
  needsTickets(): Promise<boolean> {
    return this.#site.tickets()
  }

  /** Renews a guest's token, and passes to `take` the likes of this browser's guests other than the present viewer. */
  async adoptGuest(take: Take): Promise<void> {
    const isGuest = this.who === guest
    if (isGuest) await this.#guest.renew().catch(() => undefined) // it may leave a former pass
    await this.#guest.move(take, !isGuest)
  }

  /** Returns the error for work whose viewer is no longer signed in. */
  gone(): LikeError {
    if (this.who !== null) return new LikeError('failed', 'the viewer has changed')
    const error = new LikeError('signed-out', 'nobody is signed in')
    if (this.#options.token) return error
    const guests = this.#guest.possible ? `COUNTER_GUESTS=on at ${this.gateway || 'the gateway'}` : 'localStorage'
    error.remedy = this.#astray ? noGateway(this.gateway) : `like counter: a like needs a Viewer with \`token\`, or a guest, who needs ${guests}`
    return error
  }

  async #ask(): Promise<string | null | undefined> {
    const rejected = this.#rejected
    this.#rejected = false
    const token = await inTime(() => this.#options.token?.(rejected))
    if (token || this.#options.name !== undefined || !this.#guest.possible) return token
    const { exists } = this.#guest
    this.#astray = false
    const guests = await this.#site.guests(this.#cached && !exists).catch((error: LikeError) => {
      this.#astray = isAstray(error.status)
      if (this.#astray && !this.#options.token) logOnce('warn', noGateway(this.gateway))
      // While the gateway does not answer, it would be wrong to ask the visitor to sign in.
      return exists || (error.status !== 404 && raise(error))
    })
    return guests ? guest : token
  }

  /** Plans the renewal of a token that is about to become the present one. */
  #keep(asked: Promise<string | null | undefined>): Promise<string | null | undefined> {
    const renew = () => {
      if (page?.hidden || !this.#watched()) return this.expire()
      const next = this.#ask() // until it answers, clicks use the old token
      next.then(() => {
        if (asked !== this.#token) return
        this.#token = this.#keep(next)
        this.identify().catch(() => undefined) // the next request reports it
      }, () => plan(renewAgain))
    }
    const plan = (wait: number) => {
      if (page && asked === this.#token) this.#renewal = setTimeout(renew, wait)
    }
    asked.then((token) => token && token !== guest && plan(renewIn(token, Date.now())), () => undefined)
    return asked
  }

  #become(who: string | null | undefined): void {
    if (who === this.who && who !== undefined) return
    const anew = this.who !== undefined || !who
    if (anew) this.#epoch++
    this.who = who
    this.#changed(anew)
  }
}
