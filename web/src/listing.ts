import type { Gateway, VideoCounts } from '../client/src/gateway'
import { recall, remember } from './storage'
import { Store } from './store'
import { net, windowNames, type Video } from './types'

/** What videos are ordered by: their place in the API's list, their title, the total, or the likes in a window. */
export const orders = ['list', 'title', 'total', ...windowNames] as const
export type Order = (typeof orders)[number]

export const views = ['cards', 'table'] as const
export type View = (typeof views)[number]

const renewEvery = 30_000 // milliseconds between two requests for the counts of all videos

/** The listed videos that match the search, sorted in the chosen order. */
export class Listing {
  readonly videos = new Store<readonly Video[]>([])
  readonly search = new Store('')
  readonly order = new Store<Order>(recall('local', 'order', oneOf(orders)) ?? 'list')
  readonly view = new Store<View>(recall('local', 'view', oneOf(views)) ?? 'cards')
  /**
   * Explains why the videos are not ordered by their current counts. It is undefined if there is nothing to explain.
   */
  readonly note = new Store<string | undefined>(undefined)
  readonly #all: Store<readonly Video[] | undefined>
  readonly #gateway: () => Gateway
  #ordered: Order | undefined // the order for which #likes were requested
  #likes: ReadonlyMap<string, number> = new Map()
  #timer: ReturnType<typeof setTimeout> | undefined

  /**
   * The argument `all` holds the whole list of videos. The function `gateway` returns the gateway whose counts decide
   * the order.
   */
  constructor(all: Store<readonly Video[] | undefined>, gateway: () => Gateway) {
    this.#all = all
    this.#gateway = gateway
  }

  start(): void {
    this.#all.subscribe(() => void this.#renew())
    this.search.subscribe(() => this.#arrange())
    this.order.subscribe(() => {
      remember('local', 'order', this.order.get())
      void this.#renew()
    })
    this.view.subscribe(() => remember('local', 'view', this.view.get()))
    document.addEventListener('visibilitychange', () => void this.#renew())
    void this.#renew()
  }

  /** Requests the counts that the order needs, sorts the videos, and schedules its own next call. */
  async #renew(): Promise<void> {
    clearTimeout(this.#timer)
    const [order, all] = [this.order.get(), this.#all.get() ?? []]
    this.#arrange() // sort at once, by the counts that are already known
    if (order === 'list' || order === 'title' || all.length === 0 || document.hidden) return this.note.set(undefined)
    this.#timer = setTimeout(() => void this.#renew(), renewEvery)
    if (order !== this.#ordered) this.note.set('Counting…')
    try {
      const { videos } = await this.#gateway().counts(all.map(({ id }) => id))
      if (order !== this.order.get()) return
      this.#likes = new Map(videos.map((counts) => [counts.id, likesOf(counts, order)]))
      this.#ordered = order
      this.note.set(undefined)
      this.#arrange()
    } catch {
      if (order === this.order.get()) this.note.set('The counts did not arrive, so the order of the videos may be wrong.')
    }
  }

  #arrange(): void {
    const found = matching(this.#all.get() ?? [], this.search.get())
    const order = this.order.get()
    if (order === 'title') found.sort((a, b) => alphabet.compare(a.title, b.title))
    else if (order !== 'list') found.sort((a, b) => (this.#likes.get(b.id) ?? 0) - (this.#likes.get(a.id) ?? 0))
    const before = this.videos.get()
    if (found.length !== before.length || found.some((video, i) => video !== before[i])) this.videos.set(found)
  }
}

const alphabet = new Intl.Collator(undefined, { numeric: true, sensitivity: 'base' })

function likesOf({ total, windows }: VideoCounts, order: Exclude<Order, 'list' | 'title'>): number {
  return order === 'total' ? total : net(windows[order].running)
}

/** Returns a text without accents, in small letters. */
const folded = (text: string): string => text.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase()

/** Returns the videos whose title or id has every word of a search, in whatever order. */
export function matching(videos: readonly Video[], search: string): Video[] {
  const words = folded(search).split(/\s+/).filter(Boolean)
  if (words.length === 0) return [...videos]
  return videos.filter(({ id, title }) => {
    const text = folded(`${title} ${id}`)
    return words.every((word) => text.includes(word))
  })
}

const oneOf =
  <T>(known: readonly T[]) =>
  (value: unknown): T | undefined =>
    known.find((each) => each === value)
