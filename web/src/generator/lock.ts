import { recall, remember } from '../storage'
import { Store } from '../store'

const keepEvery = 1000 // milliseconds
const expiresAfter = 5000 // milliseconds after which the lock of a crashed tab is free
const settlesIn = 100 // milliseconds until tabs that write at the same time see the same value
const key = 'running'

/** The stored value of the lock: which tab holds it, for which run, until when, and the run's progress. */
export type Held = { tab: string; run: string; until: number; sent: number; all: number }

/**
 * Lets only one tab of a browser send a plan at a time. The other tabs can see the sending tab's progress. The lock
 * expires unless that tab renews it regularly, so a crashed tab does not hold the lock for long.
 */
export class RunLock {
  /** The lock, if another tab holds it; otherwise undefined. */
  readonly elsewhere = new Store<Held | undefined>(undefined)
  readonly #tab = Math.random().toString(36).slice(2) // not randomUUID, which exists only on HTTPS pages
  #keptAt = 0
  #holds = false

  /** Starts to observe the lock. Whenever another tab takes or renews it, calls back with the new value. */
  start(written: (held: Held) => void): void {
    setInterval(() => this.look(), keepEvery)
    addEventListener('storage', (event) => {
      if (event.key !== key) return
      this.look()
      const other = this.elsewhere.get()
      if (other) written(other)
    })
    this.look()
  }

  /** Takes the lock for a run. Returns false if another tab has it. */
  async take(run: string): Promise<boolean> {
    this.look()
    if (this.elsewhere.get()) return false
    this.#write(run, 0, 0)
    await new Promise((done) => setTimeout(done, settlesIn))
    this.look()
    this.#holds = this.elsewhere.get() === undefined
    return this.#holds
  }

  /** Renews the lock with the run's progress. Returns false if another tab has it now. */
  keep(run: string, sent: number, all: number): boolean {
    if (!this.#holds) return true
    const now = Date.now()
    if (now >= this.#keptAt && now - this.#keptAt < keepEvery) return true
    this.look()
    if (this.elsewhere.get()) {
      this.#holds = false // this computer slept, and another tab took over
      return false
    }
    this.#write(run, sent, all)
    return true
  }

  release(): void {
    if (this.#holds && recall('local', key, readHeld)?.tab === this.#tab) remember('local', key, undefined)
    this.#holds = false
  }

  look(): void {
    const held = recall('local', key, readHeld)
    const other = held && held.tab !== this.#tab && held.until > Date.now() ? held : undefined
    if (JSON.stringify(other) !== JSON.stringify(this.elsewhere.get())) this.elsewhere.set(other)
  }

  #write(run: string, sent: number, all: number): void {
    this.#keptAt = Date.now()
    remember('local', key, { tab: this.#tab, run, until: this.#keptAt + expiresAfter, sent, all } satisfies Held)
  }
}

function readHeld(value: unknown): Held | undefined {
  const { tab, run, until, sent, all } = (value ?? {}) as Partial<Held>
  const ok = typeof tab === 'string' && typeof run === 'string' && [until, sent, all].every(Number.isFinite)
  // A clock that was set back must not extend the lock by hours.
  return ok && until! <= Date.now() + expiresAfter ? (value as Held) : undefined
}
