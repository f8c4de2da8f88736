import { raise } from './ids.js'
import { toJson } from './json.js'
import { LikeError } from './like-error.js'
import { send, trimmed, type Method } from './requests.js'

/** What a gateway's /config.json says. */
type Config = { api: string; guests?: boolean; tickets?: string }

/**
 * The gateway and the API of a site. A click outlives its page only if it need not ask for the API's address first,
 * but a visitor who only reads should cost no request. So the browser's cached /config.json serves, however old it is,
 * until there is a token or a click. The present one then serves until `expire` is called, or the API fails.
 */
export class Site {
  readonly gateway: string
  readonly #api: string | URL | undefined
  #cached: Promise<Config> | undefined
  #present: Promise<Config> | undefined
  #config: Config | undefined

  constructor(gateway: string | URL = '', api?: string | URL) {
    this.gateway = trimmed(gateway)
    this.#api = api
  }

  /** Finds the API's present address, so that a click need not wait for that. */
  prepare(): void {
    if (this.#api === undefined) this.#load().catch(() => undefined) // the click tries again
  }

  /** Makes the next request read the configuration again. Until that has come, clicks use the old one. */
  expire(): void {
    this.#present = undefined
  }

  /** Reports whether the site allows guests. Without `cached`, an old answer serves only if no new one comes. */
  async guests(cached: boolean): Promise<boolean> {
    if (!cached) return !!(await this.#load().catch((error: Error) => this.#config ?? raise(error))).guests
    // A cache may hold an error, too.
    this.#cached ??= send<Config>(`${this.gateway}/config.json`, { cache: 'force-cache' })
    const config = await this.#cached.catch(() => this.#load())
    return !!(this.#config ??= config).guests
  }

  /** Reports whether likes need tickets. A gateway that serves no configuration is taken to need none. */
  async tickets(): Promise<boolean> {
    const config = await this.#load().catch((error: LikeError) => this.#config ?? (error.retryAfter === undefined ? undefined : raise(error)))
    return !!config?.tickets
  }

  /** Sends a GET to the gateway, and other requests to the API. Throws a LikeError. */
  async send<T>(method: Method, path: string, token?: string | null, body?: object): Promise<T> {
    if (method === 'GET') return send(this.gateway + path, { method }, token)
    this.prepare()
    const api = this.#api ?? (this.#config ?? (await this.#load())).api
    // With keepalive, a click arrives even if the viewer leaves the page. A body of plain text needs no preflight.
    return send<T>(trimmed(api) + path, { method, keepalive: true, ...(body && { body: toJson(body) }) }, token).catch(async (error: LikeError) => {
      if (this.#api !== undefined) throw error
      // The API may have moved, and its old address may give any answer. Only a final error waits to learn that.
      this.expire()
      const moved = this.#load().then((config) => config.api !== api, () => false)
      throw error.retryAfter === undefined && (await moved) ? new LikeError('failed', 'the API has moved', 0) : error
    })
  }

  #load(): Promise<Config> {
    return (this.#present ??= send<Config>(`${this.gateway}/config.json`, { cache: 'no-cache' }).then((config) => (this.#config = config), (error: Error) => {
      this.expire()
      return raise(error)
    }))
  }
}
