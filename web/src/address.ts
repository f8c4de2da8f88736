import type { Clock } from './clock'
import { recall, remember } from './storage'
import { readConfig, windowNames, type Config } from './types'
import { Store } from './store'

const minute = 60_000
const retryAfter = 2000
const timeout = 5000

/**
 * These defaults apply until the gateway has sent its configuration. They have windows of 1, 5 and 10 minutes and
 * the default event names, but no address of the API.
 */
const defaults: Config = {
  api: '',
  liveEvent: 'live_counts',
  windows: windowNames.map((name) => {
    const minutes = Number.parseInt(name, 10)
    return { event: `live_aggregations_${minutes}`, ms: minutes * minute }
  }),
  maxRooms: 200,
  generator: false,
}

/**
 * Loads the page's configuration, such as the API's address and the windows, from config.json of
 * the page's own origin. It retries until it gets an answer; until then, the last known configuration applies.
 */
export class Address {
  readonly config: Store<Config>
  readonly #base: string
  readonly #clock: Clock

  /** The argument `base` is the address of the page. */
  constructor(base: string, clock: Clock) {
    this.#base = base
    this.#clock = clock
    this.config = new Store(recall('local', 'config', readConfig) ?? defaults)
  }

  /** Returns the address of a path that the gateway serves. */
  of(path: string): string {
    return new URL(path, this.#base).href
  }

  /** Returns the address of a video's thumbnail or link, if it is http(s). A path is relative to the list's page. */
  ofEntry(text: string | undefined): URL | undefined {
    try {
      const url = text ? new URL(text, this.#base) : undefined
      return url && /^https?:$/.test(url.protocol) ? url : undefined
    } catch {
      return undefined
    }
  }

  async load(): Promise<void> {
    for (;;) {
      const answer = await this.#ask().catch(() => undefined)
      const config = readConfig(answer)
      if (config) {
        remember('local', 'config', answer)
        return this.config.set(config)
      }
      await new Promise((done) => setTimeout(done, retryAfter))
    }
  }

  async #ask(): Promise<unknown> {
    const sent = Date.now()
    const answer = await fetch(this.of('config.json'), { cache: 'no-store', signal: AbortSignal.timeout(timeout) })
    this.#clock.learnDate(answer.headers.get('date'), sent, Date.now())
    return answer.ok ? answer.json() : undefined
  }
}
