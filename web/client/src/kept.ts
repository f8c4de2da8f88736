// What a Viewer keeps in the browser, so that it outlives the page: unsent clicks, their numbers, and a guest.

import { attempt } from './attempt.js'
import type { Click } from './choice.js'
import { page } from './page.js'

/** The entries of one gateway in localStorage. Without storage, as in a sandboxed frame, nothing is kept. */
export class Shelf {
  readonly #prefix: string

  constructor(gateway: string, kind: string) {
    this.#prefix = `like-button ${gateway} ${kind} `
  }

  get<T>(name: string): T | undefined {
    return stored((storage) => JSON.parse(storage.getItem(this.#prefix + name) ?? '') as T) ?? undefined
  }

  /** Sets an entry, or removes it. Reports whether that worked. */
  set(name: string, value?: unknown): boolean {
    const key = this.#prefix + name
    return !!stored((storage) => (value === undefined ? storage.removeItem(key) : storage.setItem(key, JSON.stringify(value)), true))
  }

  /** Returns the entries that are still good, and removes the others. */
  sift<T>(good: (entry: T) => boolean): T[] {
    return this.names().flatMap((name) => {
      const entry = this.get<T>(name)
      if (entry && good(entry)) return [entry]
      this.set(name)
      return []
    })
  }

  names(): string[] {
    const keys = stored((storage) => Array.from({ length: storage.length }, (_, i) => storage.key(i) ?? '')) ?? []
    return keys.filter((key) => key.startsWith(this.#prefix)).map((key) => key.slice(this.#prefix.length))
  }
}

const stored = <T>(use: (storage: Storage) => T): T | undefined => attempt(() => page && use(localStorage))

/** A click that is not written yet. `who` is missing if the click came before the page knew its viewer, and `left` is when that page was left. */
export type Unsent = { who?: string | undefined; id: string; click: Click; left?: number }

const nextPage = 10_000 // milliseconds for which a click without a viewer passes to the viewer of the next page

/** The unsent clicks of all tabs. Each has its own entry, so that tabs do not overwrite each other's. */
export class Outbox {
  readonly #shelf: Shelf

  constructor(gateway: string) {
    this.#shelf = new Shelf(gateway, 'click')
  }

  /** Reports whether the outbox has the click, or a later one. */
  put(unsent: Unsent): boolean {
    return this.#hasLater(unsent) || this.#shelf.set(nameOf(unsent), unsent)
  }

  remove(unsent: Unsent): void {
    if (!this.#hasLater(unsent)) this.#shelf.set(nameOf(unsent))
  }

  /** Returns the clicks that may still be sent, and removes the others. */
  all(now: number): Unsent[] {
    return this.#shelf.sift<Unsent>(({ who, click, left }) => click && now < (who ? (click.until ?? 0) : (left ?? click.at) + nextPage))
  }

  #hasLater(unsent: Unsent): boolean {
    return (this.#shelf.get<Unsent>(nameOf(unsent))?.click?.at ?? 0) > unsent.click.at
  }
}

const nameOf = ({ who, id }: Unsent): string => JSON.stringify([who, id])
