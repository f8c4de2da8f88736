import type { Address } from './address'
import { recall, remember } from './storage'
import { Store } from './store'

/**
 * The key with which the page reads private listings; it never sends likes with it. The browser remembers a read-only
 * key. A server key can write, so only its tab keeps it.
 */
export class Key {
  readonly value = new Store(recall('session', 'key', String) ?? recall('local', 'key', String))
  readonly #address: Address

  constructor(address: Address) {
    this.#address = address
  }

  /** Forgets a kept key that the gateway no longer accepts, or that another tab forgets. */
  start(): void {
    addEventListener('storage', ({ key, oldValue, newValue }) => {
      if (key === 'key' && newValue === null && oldValue === JSON.stringify(this.value.get())) this.value.set(undefined)
    })
    const kept = this.value.get()
    if (kept) void this.enter(kept)
  }

  /** Keeps a key if the gateway accepts it. Otherwise, returns a sentence that says why not. */
  async enter(key: string): Promise<string | undefined> {
    const wrong = 'This is not a server key or a read-only key of this counter.'
    if (!/^[ -~]+$/.test(key)) return wrong // a header could not carry it
    const headers = { Authorization: `Bearer ${key}` }
    const answer = await fetch(this.#address.of('whoami'), { headers, signal: AbortSignal.timeout(10_000) }).catch(() => undefined)
    const caller = (await answer?.json().catch(() => undefined)) as { server?: string; reader?: string } | undefined
    if (!caller || !(answer!.ok || answer!.status === 401)) return 'The gateway does not answer. Try again.'
    if (!caller.server && !caller.reader) {
      if (key === this.value.get()) this.forget()
      return wrong
    }
    remember(caller.reader ? 'local' : 'session', 'key', key)
    this.value.set(key)
    return undefined
  }

  forget(): void {
    for (const store of ['session', 'local'] as const) remember(store, 'key', undefined)
    this.value.set(undefined)
  }
}
