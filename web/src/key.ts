import type { Address } from './address'
import { recall, remember } from './storage'
import { Store } from './store'

const remedy = 'The proxy must pass the header Authorization on, and ask for no password of its own.'

/** Reports whether an answer is a refusal, or a page to sign in, that the gateway has not written. Its own errors are problem details. */
const byProxy = ({ status, redirected, headers }: Response, json: unknown): boolean =>
  (status === 401 || status === 403 || (redirected && !json)) && !headers.get('content-type')?.includes('problem+json')

/**
 * The key with which the page reads private listings and counts. It sends likes with it only if those need a ticket.
 * The browser remembers a read-only key. A server key can write, so only its tab keeps it.
 */
export class Key {
  readonly value = new Store(recall('session', 'key', String) ?? recall('local', 'key', String))
  /** Whether `value` is a server key. */
  readonly writes = new Store(recall('session', 'key', String) !== undefined)
  readonly #address: Address

  constructor(address: Address) {
    this.#address = address
  }

  /** Forgets a kept key that the gateway no longer accepts, or that another tab forgets. */
  start(): void {
    addEventListener('storage', ({ key, oldValue, newValue }) => {
      if (key === 'key' && newValue === null && oldValue === JSON.stringify(this.value.get())) this.value.set(undefined)
    })
    this.check()
  }

  /** Forgets the key if the gateway no longer accepts it. */
  check(): void {
    const kept = this.value.get()
    if (kept) void this.enter(kept, () => this.value.get() === kept)
  }

  /** Keeps a key if the gateway accepts it, and it is still `wanted`. Otherwise, returns a sentence that says why not. */
  async enter(typed: string, wanted = () => true): Promise<string | undefined> {
    // `counter key` prints a server key as a whole header.
    const key = typed.replace(/^[\s"']*(authorization:\s*)?(bearer\s+)?|[\s"']+$/gi, '')
    if (/^(COUNTER_API_KEYS=)?[\w.-]+:[\da-f]{64}$/i.test(key)) return 'This is the entry for the settings. Enter the key that was printed above it.'
    const wrong = 'This is not a server key or a read-only key of this counter.'
    if (!/^[ -~]+$/.test(key)) return wrong // a header could not carry it
    const headers = { Authorization: `Bearer ${key}` }
    const ask = (credentials: RequestCredentials) =>
      fetch(this.#address.of('whoami'), { headers, credentials, signal: AbortSignal.timeout(10_000) }).catch(() => undefined)
    // While the browser asks for a proxy's password, the request hangs. Without credentials, it shows the refusal.
    // That request comes second, because other proxies need their cookie.
    const answer = (await ask('same-origin')) ?? (await ask('omit').then((probe) => (probe?.headers.has('www-authenticate') ? probe : undefined)))
    const caller = (await answer?.json().catch(() => undefined)) as { server?: string; reader?: string; anonymous?: true } | undefined
    if (answer && byProxy(answer, caller)) return `A proxy in front of the gateway refused the request (status ${answer.status}). ${remedy}`
    if (!caller || !(answer!.ok || answer!.status === 401)) return 'The gateway does not answer. Try again.'
    if (!caller.server && !caller.reader) {
      if (key === this.value.get()) this.forget()
      return caller.anonymous ? `The gateway has no keys, or a proxy in front of it dropped this one. ${remedy}` : wrong
    }
    if (!wanted()) return undefined
    remember(caller.reader ? 'local' : 'session', 'key', key)
    this.writes.set(!caller.reader)
    this.value.set(key)
    return undefined
  }

  forget(): void {
    for (const store of ['session', 'local'] as const) remember(store, 'key', undefined)
    this.writes.set(false)
    this.value.set(undefined)
  }
}
