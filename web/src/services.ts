import { createContext, useContext } from 'react'
import { Gateway } from '../client/src/gateway'
import { Viewer } from '../client/src/viewer'
import { Address } from './address'
import { Api } from './api'
import { hasOnlyExamples, withLiked } from './cards'
import { Catalog } from './catalog'
import { Clock } from './clock'
import { Failures } from './failures'
import { Hearts, keptName } from './hearts'
import { spellings } from './ids'
import { Key } from './key'
import { Listing } from './listing'
import { LiveCounts } from './live'
import { recall, remember } from './storage'
import { Route } from './route'
import { Trending } from './trending'
import type { Video } from './types'
import { Store } from './store'
import { number, readable } from './format'

const firstShown = 12
const tableRows = 50

/** With more videos than this, the generator's plan has a scroll bar. */
export const many = 24

/** Returns how many videos to show at a time, as last chosen in this tab or in another. */
const recallShown = (): number =>
  recall('local', 'shown', (n) => (Number.isInteger(n) ? (n as number) : undefined)) ?? firstShown

/**
 * Returns the address of the list of videos. It is taken from the HTML attribute data-root, because the current address
 * may be a deeper one, such as that of a video's page.
 */
const root = (): string => new URL(document.documentElement.dataset['root'] ?? '.', document.baseURI).href

/** The page's state and services. They exist outside of React's components. */
export class Services {
  readonly clock = new Clock()
  readonly route = new Route(root())
  readonly address = new Address(this.route.of('list'), this.clock)
  readonly key = new Key(this.address)
  /** A refusal may come from a revoked key, which brings the form back, or from settings that have changed. */
  readonly failures = new Failures(() => {
    this.key.check()
    void this.address.load()
  })
  /** Grows when the gateway is back after a lost connection. It may then have other counts, or none. */
  readonly returns = new Store(0)
  readonly live = new LiveCounts(this.address.config.get(), this.clock, this.key.value)
  readonly api = new Api(this.address, this.key.value)
  readonly hearts = new Hearts((request) => this.api.like(request))
  /** This browser as a viewer, if anybody may name one. Otherwise, likes are anonymous and go through `hearts`. */
  readonly viewer = new Store<Viewer | undefined>(undefined)
  /**
   * The API's list of videos, or its beginning. If the API has never answered, the value holds the videos that are
   * being liked now, without titles. The value is undefined until one of these two lists is known.
   */
  readonly videos = new Store<readonly Video[] | undefined>(undefined)
  /** The videos that get a card: those in `videos`, and before them any liked ones that an example list lacks. */
  readonly cards = new Store<readonly Video[] | undefined>(undefined)
  readonly trending = new Trending(() => this.gateway(), this.failures)
  /** The videos that the search finds, in the chosen order. */
  readonly listing = new Listing(this.cards, this.api, () => this.gateway(), this.failures)
  /** The most liked videos and the video whose page is shown, if they are beyond the beginning of a long list. */
  readonly catalog = new Catalog(this.api)
  /** How many videos the user wants to see at a time. The method `shown` returns how many are actually shown. */
  readonly wanted = new Store(recallShown())
  /** The index of the first shown video in the listing. */
  readonly first = new Store(0)
  /** The latest announcement for screen readers. Changes of state are announced, but changes of counts are not. */
  readonly statusText = new Store('')
  /** The videos whose counts the page needs even if they are not shown, namely those of the generator's run. */
  readonly followed = new Store<readonly string[]>([])
  /** The videos in the overview's ranking, whose titles the page needs. */
  readonly ranked = new Store<readonly string[]>([])
  readonly #emptied = new Set<string>() // the videos that have lost all their likes, and so their right to a card
  #viewerApi: string | undefined

  constructor() {
    this.#chooseViewer()
  }

  start(): void {
    this.address.config.subscribe(() => this.#configured())
    this.clock.run(this.address.config.get().windows[0]!.ms)
    this.live.pulse.start()
    this.clock.roll.subscribe(() => this.live.repeat())
    this.#connect()
    this.#watchRestarts()
    this.route.start()
    this.route.view.subscribe(() => void this.watch())
    // This subscription precedes the listing's own, so that the listing's last step is to wait for more typing.
    this.listing.search.subscribe(() => this.first.set(0))
    this.#keepListing()
    this.listing.start()
    this.#announceSearches()
    this.listing.order.subscribe(() => this.first.set(0))
    for (const each of [this.listing.found, this.listing.view]) each.subscribe(() => void this.watch())
    this.api.videos.subscribe(() => this.#listed())
    for (const each of [this.trending.list, this.trending.ever]) each.subscribe(() => this.#listed())
    this.api.health.subscribe(() => this.#listed())
    this.api.health.subscribe(() => 'why' in this.api.health.get() && this.key.check())
    this.wanted.subscribe(() => void this.watch())
    this.first.subscribe(() => void this.watch())
    this.followed.subscribe(() => void this.watch())
    for (const each of [this.videos, this.api.more]) each.subscribe(() => this.catalog.renew())
    for (const each of [this.videos, this.api.more, this.trending.list, this.ranked, this.route.view]) each.subscribe(() => this.#lookUp())
    this.#listed()
    void this.address.load()
    if (this.address.config.get().api !== '') this.api.start()
    this.key.value.subscribe(() => this.api.retry())
    this.key.start()
    for (const each of [this.route.view, this.key.value, this.address.config]) each.subscribe(() => void this.#respell())
    this.hearts.start()
    this.api.health.subscribe(() => this.api.health.get().is === 'ready' && this.hearts.retry())
    addEventListener('online', () => this.hearts.retry())
    addEventListener('storage', (event) => event.key === 'shown' && this.wanted.set(recallShown()))
  }

  show(n: number): void {
    this.wanted.set(n)
    remember('local', 'shown', n)
  }

  /**
   * Returns which videos of the listing are shown. The field `from` is the index of the first shown video, and `n` is
   * the number of videos on a page; the last page may have fewer. The field `most` is the largest possible `n`.
   */
  shown(): { from: number; n: number; most: number } {
    const all = this.listing.found.get().total
    const most = Math.min(all, this.address.config.get().maxRooms)
    const wanted = this.listing.view.get() === 'table' ? tableRows : this.wanted.get()
    const n = Math.max(Math.min(wanted, most), Math.min(1, most))
    const first = n < all ? this.first.get() : 0
    return { from: Math.max(0, first < all ? first : all - n), n, most }
  }

  /**
   * Watches the shown videos and the followed videos, up to the number that the gateway allows. Returns true once the
   * gateway has sent the current counts, or false if it failed to send them.
   */
  watch(): Promise<boolean> {
    const { from, n } = this.shown()
    if (this.route.view.get() === 'list') this.listing.need(from, n)
    return this.live.watch([...new Set([...this.#inView(), ...this.followed.get()])])
  }

  #inView(): readonly string[] {
    const view = this.route.view.get()
    if (view === 'generator' || view === 'overview') return []
    if (view !== 'list') return [view.video]
    const { from, n } = this.shown()
    return this.listing.slice(from, n)?.map(({ id }) => id) ?? []
  }

  /** Returns a client that sends HTTP requests to the gateway. */
  gateway(): Gateway {
    return new Gateway(this.address.of(''), this.address.config.get().maxRooms, this.key.value.get())
  }

  /** Returns a video's entry in the list, if the page has it. */
  videoOf(id: string): Video | undefined {
    const is = (video: Video) => video.id === id
    return this.videos.get()?.find(is) ?? this.catalog.videos.get().get(id) ?? this.listing.found.get().videos.find(is)
  }

  /** Returns a video's title. If the video is not in the list, returns its id. */
  titleOf(id: string): string {
    return readable(this.videoOf(id)?.title ?? id)
  }

  #lookUp(): void {
    const [view, held] = [this.route.view.get(), this.videos.get()]
    const ranked = view === 'overview' ? this.ranked.get() : (this.trending.list.get()?.videos.map(({ id }) => id) ?? [])
    const ids = typeof view === 'object' ? [view.video] : ranked
    this.catalog.want(held && this.api.more.get() > 0 ? ids.filter((id) => !held.some((video) => video.id === id)) : [])
  }

  /** Leads from the page of an id that nobody knows to that of its percent-encoded spelling, if that is listed or liked. */
  async #respell(): Promise<void> {
    const view = this.route.view.get()
    const ids = typeof view === 'object' ? spellings(view.video) : []
    if (ids.length < 2) return
    const answers = await Promise.all([this.api.lookUp(ids), this.gateway().counts(ids)]).catch(() => undefined)
    if (!answers || view !== this.route.view.get()) return
    const [listed, { videos }] = answers
    const known = [...listed, ...videos.filter(({ total }) => total !== 0)]
    const video = ids.find((id) => known.some((each) => each.id === id))
    if (video !== undefined && video !== ids[0]) this.route.replace({ video })
  }

  /** Keeps the search and the place of the first shown video in the address of the list, where they outlast a reload. */
  #keepListing(): void {
    const { search } = this.listing
    const write = () => {
      if (this.route.view.get() !== 'list') return
      this.route.setParameter('q', search.get())
      this.route.setParameter('first', this.first.get() > 0 ? String(this.first.get() + 1) : '')
    }
    // After a reload of another view, only the address that Back returns to still has them.
    const enter = () => {
      if (this.route.view.get() !== 'list') return
      const [q, first] = [this.route.parameter('q'), this.route.parameter('first')]
      if (q) search.set(q)
      if (/^[1-9]\d{0,8}$/.test(first)) this.first.set(Number(first) - 1)
      write()
    }
    enter()
    search.subscribe(write)
    this.first.subscribe(write)
    this.route.view.subscribe(enter)
  }

  #announceSearches(): void {
    let announced = ''
    this.listing.found.subscribe(() => {
      const { search, total } = this.listing.found.get()
      if (search !== announced) this.statusText.set(`${number(total)} videos found.`)
      announced = search
    })
  }

  #listed(): void {
    const listed = this.api.videos.get()
    // Without the API's list, the page lists the most liked videos. It does so only after a request for the API's list
    // has failed.
    if (listed === undefined && this.api.health.get().is === 'connecting') return
    const ranking = this.trending.list.get() // without one, nothing that an earlier one has shown may stay
    const liked = ranking?.videos.map(({ id }) => ({ id, title: id })) ?? []
    const videos = listed ?? (liked.length > 0 ? liked : ranking && this.videos.get())
    if (JSON.stringify(videos) !== JSON.stringify(this.videos.get())) this.videos.set(videos)
    if (videos === undefined) return this.cards.set(undefined)
    if (hasOnlyExamples(videos) && ranking) this.trending.askEver()
    const ever = this.trending.ever.get().map((id) => ({ id, title: id }))
    const before = (ranking && this.cards.get()?.filter(({ id }) => !this.#emptied.has(id))) ?? []
    const cards = withLiked(videos, liked, before, ranking && ever)
    if (JSON.stringify(cards) === JSON.stringify(this.cards.get())) return
    this.cards.set(cards)
    void this.watch()
  }

  /** A lost connection may be a restart, which concerns the API too, and may bring other settings or an empty counter. */
  #watchRestarts(): void {
    let wasAway = false
    this.live.connection.subscribe(() => {
      const { is } = this.live.connection.get()
      if ((is === 'away') === wasAway) return
      wasAway = !wasAway
      if (wasAway) return this.api.retry()
      void this.address.load()
      this.returns.set(this.returns.get() + 1)
    })
    this.live.listen({
      running: ({ id, total }) => total !== 0 && this.#emptied.delete(id),
      emptied: (id) => {
        this.hearts.forget(id)
        this.#emptied.add(id)
        this.trending.forgetEver()
        this.#viewerApi = undefined // a new Viewer asks again what it likes
        this.#chooseViewer()
      },
    })
  }

  #connect(): void {
    this.live.connect(this.address.of('.'))
  }

  #chooseViewer(): void {
    const { openViewers, api } = this.address.config.get()
    const wanted = openViewers ? api : undefined
    if (wanted === this.#viewerApi) return
    this.#viewerApi = wanted
    this.viewer.set(openViewers ? new Viewer({ gateway: this.address.of('.'), api, name: keptName('viewer') }) : undefined)
  }

  #configured(): void {
    this.#chooseViewer()
    const config = this.address.config.get()
    this.clock.run(config.windows[0]!.ms)
    if (this.live.reconfigure(config)) this.#connect()
    this.api.start()
    void this.watch()
  }
}

export const ServicesContext = createContext<Services | undefined>(undefined)

export function useServices(): Services {
  const services = useContext(ServicesContext)
  if (!services) throw new Error('no services: draw the page inside a ServicesContext')
  return services
}
