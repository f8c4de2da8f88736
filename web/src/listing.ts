import type { Gateway, VideoCounts } from '../client/src/gateway'
import type { Api, Part } from './api'
import { Failures, theOrder } from './failures'
import { readable } from './format'
import { addressable, spellings } from './ids'
import { recall, remember } from './storage'
import { Store } from './store'
import { net, windowNames, type Video } from './types'

/** What videos are ordered by: their place in the API's list, their title, the total, or the likes in a window. */
export const orders = ['list', 'title', 'total', ...windowNames] as const
export type Order = (typeof orders)[number]

export const views = ['cards', 'table'] as const
export type View = (typeof views)[number]

const renewEvery = 30_000 // milliseconds between two requests for the counts of all videos
const typingPause = 250 // milliseconds without a keystroke until the API is searched
const retryAfter = 5000 // milliseconds
const nearby = 200 // how many videos are requested before and after the shown ones, so that most page turns are instant
const longestPart = 10_000 // the API's limit

/** The videos that match `search`. The field `videos` holds those from the index `offset` on that the page has. */
export type Found = Part & { offset: number; search: string }

/**
 * The listed videos that match the search, sorted in the chosen order. If the page holds only the beginning of the
 * list, the API does the search, and the videos keep the list's order.
 */
export class Listing {
  readonly found = new Store<Found>({ videos: [], total: 0, offset: 0, search: '' })
  readonly search = new Store('')
  readonly order = new Store<Order>(recall('local', 'order', oneOf(orders)) ?? 'list')
  readonly view = new Store<View>(recall('local', 'view', oneOf(views)) ?? 'cards')
  /** Explains why the videos are not yet the wanted ones, or not in the wanted order. It is undefined if they are. */
  readonly note = new Store<string | undefined>(undefined)
  readonly #all: Store<readonly Video[] | undefined>
  readonly #api: Pick<Api, 'more' | 'find'>
  readonly #gateway: () => Gateway
  readonly #failures: Failures
  #needed = { from: 0, n: 0 }
  #requested: object | undefined // the newest request to the API; answers to older ones are ignored
  #outdated = false // whether the list has changed since `found` was set
  #request: ReturnType<typeof setTimeout> | undefined
  #ordered: Order | undefined // the order for which #likes were requested
  #likes: ReadonlyMap<string, number> = new Map()
  #liked: { search: string; video: Video } | undefined // the last search that was the id of a liked video
  #timer: ReturnType<typeof setTimeout> | undefined

  /**
   * The argument `all` holds the list of videos, or its beginning. The function `gateway` returns the gateway whose
   * counts decide the order.
   */
  constructor(all: Store<readonly Video[] | undefined>, api: Pick<Api, 'more' | 'find'>, gateway: () => Gateway, failures = new Failures()) {
    this.#failures = failures
    this.#all = all
    this.#api = api
    this.#gateway = gateway
  }

  start(): void {
    for (const each of [this.#all, this.#api.more]) {
      each.subscribe(() => {
        this.#outdated = true
        void this.#renew()
      })
    }
    let typing: ReturnType<typeof setTimeout> | undefined
    this.search.subscribe(() => {
      this.#arrange(typingPause)
      clearTimeout(typing)
      typing = setTimeout(() => void this.#lookForId(), typingPause)
    })
    this.order.subscribe(() => {
      remember('local', 'order', this.order.get())
      void this.#renew()
    })
    this.view.subscribe(() => remember('local', 'view', this.view.get()))
    document.addEventListener('visibilitychange', () => void this.#renew())
    void this.#renew()
  }

  /** Makes `found` hold the n videos from the index `from` on: at once, or when the API has answered. */
  need(from: number, n: number): void {
    if (from === this.#needed.from && n === this.#needed.n) return
    this.#needed = { from, n }
    if (this.#long()) this.#arrange()
  }

  /** Returns the n videos from the index `from` on, or undefined if they have not arrived. */
  slice(from: number, n: number): readonly Video[] | undefined {
    return within(this.found.get(), from, n)
  }

  #long(): boolean {
    return this.#api.more.get() > 0
  }

  /** Requests the counts that the order needs, sorts the videos, and schedules its own next call. */
  async #renew(): Promise<void> {
    clearTimeout(this.#timer)
    const [order, all] = [this.order.get(), this.#all.get() ?? []]
    this.#arrange() // sort at once, by the counts that are already known
    if (this.#long()) return
    if (order === 'list' || order === 'title' || all.length === 0 || document.hidden) {
      this.#failures.report(theOrder)
      return this.note.set(undefined)
    }
    this.#timer = setTimeout(() => void this.#renew(), renewEvery)
    if (order !== this.#ordered) this.note.set('Counting…')
    try {
      const { videos } = await this.#gateway().counts(all.map(({ id }) => id).filter(addressable))
      if (order !== this.order.get()) return
      this.#likes = new Map(videos.map((counts) => [counts.id, likesOf(counts, order)]))
      this.#ordered = order
      this.note.set(undefined)
      this.#failures.report(theOrder)
      this.#arrange()
    } catch (error) {
      if (order !== this.order.get()) return
      this.note.set('The counts did not arrive, so the order of the videos may be wrong.')
      this.#failures.report(theOrder, error as Error)
      clearTimeout(this.#timer)
      this.#timer = setTimeout(() => void this.#renew(), retryAfter)
    }
  }

  /** Asks the gateway whether the search is the id of a liked video, which the list may lack. */
  async #lookForId(): Promise<void> {
    const search = this.search.get().trim()
    if (!addressable(search)) return
    const counts = await this.#gateway().counts(spellings(search)).catch(() => undefined)
    const id = counts?.videos.find(({ total }) => total)?.id
    if (id === undefined || search !== this.search.get().trim()) return
    this.#liked = { search, video: { id, title: id } }
    this.#arrange()
  }

  /** Updates `found`. A request to the API, if one is needed, is sent after `wait` milliseconds. */
  #arrange(wait = 0): void {
    clearTimeout(this.#request)
    this.#requested = undefined
    const [all, search] = [this.#all.get() ?? [], this.search.get().trim()]
    if (!this.#long()) return this.#set({ ...this.#sorted(matching(all, search)), offset: 0, search })
    const { from, n } = this.#needed
    const beginning = { videos: all, total: all.length + this.#api.more.get(), offset: 0, search: '' }
    const known = [beginning, ...(this.#outdated ? [] : [this.found.get()])]
    const enough = known.find((found) => found.search === search && within(found, from, n))
    this.note.set(enough || search === this.found.get().search ? undefined : 'Searching…')
    if (enough) return this.#set(enough)
    this.#request = setTimeout(() => void this.#ask(search), wait)
  }

  async #ask(search: string): Promise<void> {
    const { from, n } = this.#needed
    const request = { q: search, offset: Math.max(0, from - nearby), limit: Math.min(n + 2 * nearby, longestPart) }
    this.#requested = request
    const part = await this.#api.find(request).catch((error: Error) => error)
    if (request !== this.#requested) return
    if (part instanceof Error) {
      this.#request = setTimeout(() => void this.#ask(search), retryAfter)
      return this.note.set(`${search ? 'The search has failed' : 'These videos have not loaded'}: ${part.message}. The page keeps trying.`)
    }
    this.note.set(undefined)
    this.#set({ ...part, offset: request.offset, search })
  }

  #sorted(found: Video[]): Part {
    const order = this.order.get()
    if (order === 'title') found.sort((a, b) => alphabet.compare(a.title, b.title))
    else if (order !== 'list') found.sort((a, b) => (this.#likes.get(b.id) ?? 0) - (this.#likes.get(a.id) ?? 0))
    return { videos: found, total: found.length }
  }

  #set(found: Found): void {
    this.#outdated = false
    const liked = this.#liked?.search === found.search && this.#liked.video
    if (liked && found.videos.length === found.total && !found.videos.some(({ id }) => id === liked.id)) {
      found = { ...found, videos: [liked, ...found.videos], total: found.total + 1 }
    }
    const { videos, total, offset, search } = this.found.get()
    const same = found.total === total && found.offset === offset && found.search === search && found.videos.length === videos.length
    if (!same || found.videos.some((video, i) => video !== videos[i])) this.found.set(found)
  }
}

function within({ videos, offset, total }: Found, from: number, n: number): readonly Video[] | undefined {
  const end = Math.min(from + n, total)
  return from >= offset && end <= offset + videos.length ? videos.slice(from - offset, end - offset) : undefined
}

const alphabet = new Intl.Collator(undefined, { numeric: true, sensitivity: 'base' })

function likesOf({ total, windows }: VideoCounts, order: Exclude<Order, 'list' | 'title'>): number {
  return order === 'total' ? total : net(windows[order].running)
}

const english = new Intl.Collator('en', { sensitivity: 'base' })
const plainForms = ['', ...'abcdefghijklmnopqrstuvwxyz', 'ae', 'oe']
const plainFormOf = new Map<string, string>()

/**
 * Returns a text in small letters, with the dash of a keyboard, and without accents, quotes and the punctuation of
 * sentences. The collator knows that ł is an l, and which marks are accents rather than vowels.
 */
function folded(text: string): string {
  const typed = text.replace(/['‘’‚ʼ´`′"“”„«»″.…,;:!?()]/g, '').replace(/\p{Pd}/gu, '-')
  return typed.normalize('NFKD').toUpperCase().toLowerCase().replace(/[^ -~\s]/gu, (sign) => {
    if (!plainFormOf.has(sign)) plainFormOf.set(sign, plainForms.find((form) => english.compare(form, sign) === 0) ?? sign.replace('ς', 'σ'))
    return plainFormOf.get(sign)!
  })
}

/** Returns the videos whose title or id has every word of a search, in whatever order. Matches of titles come first. */
export function matching(videos: readonly Video[], search: string): Video[] {
  const words = folded(readable(search)).split(/\s+/).filter(Boolean)
  if (words.length === 0) return [...videos]
  const has = (text: string) => words.every((word) => text.includes(word))
  const [byTitle, byId]: [Video[], Video[]] = [[], []]
  for (const video of videos) {
    const title = folded(readable(video.title))
    if (video.title !== video.id && has(title)) byTitle.push(video)
    else if (has(`${title} ${folded(readable(video.id))}`)) byId.push(video)
  }
  return [...byTitle, ...byId]
}

const oneOf =
  <T>(known: readonly T[]) =>
  (value: unknown): T | undefined =>
    known.find((each) => each === value)
