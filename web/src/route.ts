import { Store } from './store'

/** What the page shows: the list (at {root}), a video (at {root}v/{id}), {root}overview or {root}generate. */
export type View = 'list' | 'overview' | 'generator' | { video: string }

/** Keeps track of the view that belongs to the page's current address. */
export class Route {
  readonly view: Store<View>
  readonly #root: string

  /** `root` is the address of the list. */
  constructor(root: string) {
    this.#root = root
    this.view = new Store(this.#named())
  }

  start(): void {
    addEventListener('popstate', () => {
      const view = this.#named()
      if (this.of(view) !== this.of(this.view.get())) this.view.set(view) // another period is no other view
    })
  }

  /** Returns the address of a view. */
  of(view: View): string {
    if (view === 'list') return this.#root
    if (view === 'overview') return this.#root + view
    return this.#root + (view === 'generator' ? 'generate' : `v/${encodeURIComponent(view.video)}`)
  }

  /** Shows another view, perhaps with a query. The browser's back button then returns to the previous view. */
  go(view: View, search = ''): void {
    if (view !== this.view.get()) history.pushState(this.view.get(), '', this.of(view) + search)
    this.view.set(view)
    scrollTo(0, 0)
  }

  /** Shows another view in place of this one, with the same query. */
  replace(view: View): void {
    history.replaceState(history.state, '', this.of(view) + location.search)
    this.view.set(view)
  }

  /** Returns a parameter of the address, or ''. */
  parameter(name: string): string {
    return new URL(location.href).searchParams.get(name) ?? ''
  }

  /** Writes a parameter into the address, or removes an empty one. The browser's history gets no new entry. */
  setParameter(name: string, value: string): void {
    if (value === this.parameter(name)) return
    const address = new URL(location.href)
    if (value) address.searchParams.set(name, value)
    else address.searchParams.delete(name)
    history.replaceState(history.state, '', address)
  }

  cameFromOverview(): boolean {
    return history.state === 'overview'
  }

  #named(): View {
    const address = location.href.split(/[?#]/)[0]!
    if (address === this.of('generator')) return 'generator'
    if (address === this.of('overview')) return 'overview'
    const [, id] = address.split(`${this.#root}v/`)
    try {
      return id ? { video: decodeURIComponent(id) } : 'list'
    } catch {
      return 'list' // the id is malformed; the gateway does not serve the page at such an address
    }
  }
}
