import type { Address } from './address'
import { readRankings, windowNames, type Rankings } from './types'
import { Store } from './store'

const askEvery = 2000
const limit = 6

/** The most liked videos of the current and of the last window, requested regularly while the page is visible. */
export class Trending {
  /** The last answer; undefined before the first one. */
  readonly rankings = new Store<Rankings | undefined>(undefined)
  /** Whether the last request failed. */
  readonly failing = new Store(false)
  readonly #address: Address
  #row = 0
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(address: Address) {
    this.#address = address
  }

  /** Requests the windows of this row from now on. */
  start(row: number): void {
    this.#row = row
    this.#next(0)
  }

  #next(wait: number): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => void this.#ask(), wait)
  }

  async #ask(): Promise<void> {
    if (!document.hidden) {
      const row = this.#row
      const rankings = await this.#get(row).catch(() => undefined)
      if (row === this.#row) {
        this.failing.set(rankings === undefined)
        if (rankings) this.rankings.set(rankings)
      }
    }
    this.#next(askEvery)
  }

  async #get(row: number): Promise<Rankings | undefined> {
    const url = this.#address.of(`videos/trending?window=${windowNames[row]}&limit=${limit}&of=both`)
    const answer = await fetch(url, { signal: AbortSignal.timeout(5 * askEvery) })
    return answer.ok ? readRankings(await answer.json()) : undefined
  }
}
