import { LikeError } from './like-error.js'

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

const timeout = 10_000

/** Sends the requests of whoever is signed in. No request, and no answer, passes from one viewer to the next. */
export class Session {
  readonly gateway: string
  /** The viewer: null if signed out, undefined until that is known. */
  who: string | null | undefined
  readonly #options: ViewerOptions
  readonly #changed: (anew: boolean) => void
  #api: string | URL | undefined
  #token: Promise<string | null | undefined> | undefined
  #rejected = false
  #epoch = 0

  /** `changed` is called after `who` has changed. `anew` is false if the viewer has merely become known. */
  constructor(options: ViewerOptions, changed: (anew: boolean) => void) {
    this.gateway = trimmed(options.gateway ?? '')
    this.#api = options.api
    this.#options = options
    this.#changed = changed
  }

  /** Forgets the token, so that the next request asks for one. */
  expire(): void {
    this.#token = undefined
  }

  /** Forgets the token and the viewer. */
  reset(): void {
    this.expire()
    this.#become(undefined)
  }

  /** Returns the token, and learns from it who the viewer is. */
  async identify(): Promise<string | null | undefined> {
    for (;;) {
      const asked = (this.#token ??= this.#ask())
      const token = await asked.catch((error: unknown) => new LikeError('failed', `no token: ${String(error)}`, 0))
      if (asked !== this.#token && (this.#token !== undefined || !(token instanceof LikeError))) continue // it may be the last user's
      if (token instanceof LikeError) {
        this.expire()
        throw token
      }
      this.#become(this.#options.name ?? (token ? subject(token) : null))
      return token
    }
  }

  /** Sends a request for a path below /viewers/{viewer}: a GET to the gateway, others to the API. Throws a LikeError. */
  async request<T>(method: 'GET' | 'PUT' | 'DELETE', path: string): Promise<T> {
    const epoch = this.#epoch
    const check = () => {
      if (this.who === null || epoch !== this.#epoch) throw this.gone()
    }
    for (let first = true; ; first = false) {
      const token = await this.identify()
      const used = this.#token
      check()
      const base = method === 'GET' ? this.gateway : trimmed((this.#api ??= await this.#findApi()))
      check()
      const url = `${base}/viewers/${encodeURIComponent(this.#options.name ?? 'me')}${path}`
      // With keepalive, a click arrives even if the viewer leaves the page.
      const answer = await send(url, { method, keepalive: method !== 'GET', headers: token ? { authorization: `Bearer ${token}` } : {} })
      check()
      if (answer.status !== 401 || !first || !token) return bodyOf<T>(answer)
      if (used === this.#token) {
        this.#rejected = true
        this.expire()
      }
    }
  }

  /** Returns the error for work whose viewer is no longer signed in. */
  gone(): LikeError {
    return this.who === null ? new LikeError('signed-out', 'nobody is signed in') : new LikeError('failed', 'the viewer has changed')
  }

  #ask(): Promise<string | null | undefined> {
    const rejected = this.#rejected
    this.#rejected = false
    return new Promise((resolve, reject) => {
      const timer = setTimeout(reject, timeout, 'the function did not answer in time')
      void (async () => this.#options.token?.(rejected))().then(resolve, reject).finally(() => clearTimeout(timer))
    })
  }

  #become(who: string | null | undefined): void {
    if (who === this.who && who !== undefined) return
    const anew = this.who !== undefined || !who
    if (anew) this.#epoch++
    this.who = who
    this.#changed(anew)
  }

  async #findApi(): Promise<string> {
    return bodyOf<{ api: string }>(await send(`${this.gateway}/config.json`, {})).api
  }
}

const trimmed = (url: string | URL): string => String(url).replace(/\/+$/, '')

/** Returns the viewer that a token names. It only tells viewers apart: the servers verify the token. */
function subject(token: string): string {
  try {
    return String((JSON.parse(atob(token.split('.')[1]!.replaceAll('-', '+').replaceAll('_', '/'))) as { sub: unknown }).sub)
  } catch {
    throw new LikeError('failed', 'the function `token` returned something other than a JWT')
  }
}

type Answer = { status: number; retryAfter: string | null; body: { detail?: string } | undefined }

/** Returns the answer to a request. Without an answer, the status is 0. */
async function send(url: string, init: RequestInit): Promise<Answer> {
  try {
    const answer = await fetch(url, { ...init, signal: AbortSignal.timeout(timeout) })
    return { status: answer.status, retryAfter: answer.headers.get('retry-after'), body: await answer.json().catch(() => undefined) }
  } catch {
    return { status: 0, retryAfter: null, body: { detail: `${url.split('/viewers/')[0]} does not answer, or does not allow this page's origin` } }
  }
}

function bodyOf<T>({ status, retryAfter, body }: Answer): T {
  if (status >= 200 && status < 300 && body) return body as T
  const final = status >= 400 && status < 500 && status !== 408 && status !== 429
  const wait = Number(retryAfter) * 1000 || Date.parse(retryAfter ?? '') - Date.now() || 0
  throw new LikeError('failed', body?.detail ?? `unexpected answer with status ${status}`, final ? undefined : wait, status || undefined)
}
