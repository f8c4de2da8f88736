// What a Viewer keeps in the browser, so that it outlives the page: unsent clicks, recent ones, watches and a guest.

import { attempt } from './attempt.js'
import type { Click, Trace, Watch } from './choice.js'
import type { Held } from './count.js'
import { toJson } from './json.js'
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
    return !!stored((storage) => (value === undefined ? storage.removeItem(key) : storage.setItem(key, toJson(value)), true))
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
    // Old libraries replace Array.from.
    const keys = stored((storage) => [...Array(storage.length).keys()].map((i) => storage.key(i) ?? '')) ?? []
    return keys.filter((key) => key.startsWith(this.#prefix)).map((key) => key.slice(this.#prefix.length))
  }
}

const stored = <T>(use: (storage: Storage) => T): T | undefined => attempt(() => page && use(localStorage))

/** A video's last click, which a total from before `until` may lack. Older scripts neither write nor read the Trace. */
export type Recent = Held & Partial<Trace> & { who: string }

const frozenFor = 3_600_000 // milliseconds for which the back/forward cache may keep a page with such a total

/** The recent clicks of all tabs, by video. */
export class Recents {
  readonly #shelf: Shelf

  constructor(gateway: string, now: number) {
    this.#shelf = new Shelf(gateway, 'count')
    this.prune(now - frozenFor)
  }

  ids(): string[] {
    return this.#shelf.names()
  }

  get(id: string): Recent | undefined {
    return this.#shelf.get(id)
  }

  /** Sets the entry of the click made `at`, or ends it, unless another page has kept a later click. */
  set(id: string, at: number, recent: Recent | undefined, now: number): void {
    const kept = this.get(id)
    const current = kept && now < kept.until
    if (current && at < (kept.at ?? 0)) return
    if (recent) this.#shelf.set(id, recent)
    else if (current) this.#shelf.set(id, { ...kept, until: now })
  }

  /** Returns the last receipt that no read has included. It may be another viewer's, which does a read no harm. */
  receipt(now: number): string | undefined {
    const current = this.ids().flatMap((id) => this.get(id) ?? []).filter(({ until }) => now < until)
    current.sort((a, b) => (a.at ?? 0) - (b.at ?? 0))
    return current.flatMap(({ receipts }) => receipts ?? []).pop()
  }

  /** Removes the entries that had ended by a time. */
  prune(time: number): void {
    this.#shelf.sift<Recent>(({ until }) => time < until)
  }
}

/** A click that is not written yet. `who` is missing if the click came before the page knew its viewer, and `left` is when that page was left. */
export type Unsent = { who?: string | undefined; id: string; click: Click; ticket?: string | undefined; left?: number }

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

type Pair = Pick<Unsent, 'who' | 'id' | 'ticket'>

/** The watches for late writes, which all tabs share. They are not in the outbox, whose clicks every page sends again. */
export class Watches {
  readonly #shelf: Shelf

  constructor(gateway: string) {
    this.#shelf = new Shelf(gateway, 'watch')
  }

  /** Returns a watch, with those of its lost writes that can still arrive. */
  get(pair: Pair, now: number): Watch | undefined {
    const watch = this.#shelf.get<Watch>(nameOf(pair))
    return watch && isNeeded(watch, now) ? { ...watch, lost: watch.lost.filter(({ until }) => now < until) } : undefined
  }

  /** Sets a watch, or removes it if it is over. */
  set(pair: Pair, watch: Watch, now: number): void {
    this.#shelf.set(nameOf(pair), isNeeded(watch, now) ? { ...pair, ...watch } : undefined)
  }

  /** Removes a viewer's watches. */
  forget(viewer: string): void {
    this.#shelf.sift<Pair>(({ who }) => who !== viewer)
  }

  /** Returns the pairs whose clicks a late write may undo, and removes the watches that are over. */
  contested(now: number): Pair[] {
    return this.#shelf.sift<Pair & Watch>((watch) => isNeeded(watch, now))
      .filter(({ click, lost }) => click && lost.some(({ liked }) => liked !== click.liked))
  }
}

// A lost write that agrees with the last click can still undo the next one.
const isNeeded = (watch: Watch, now: number): boolean => !!attempt(() => watch.lost.some(({ until }) => now < until))

const nameOf = ({ who, id }: Pair): string => toJson([who, id])
