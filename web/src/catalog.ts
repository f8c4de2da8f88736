import type { Api } from './api'
import { Store } from './store'
import type { Video } from './types'

const retryAfter = 5000 // milliseconds

/** Looks up videos by id, if the list is too long for the page to hold. */
export class Catalog {
  /** The videos that were looked up. An id has no video if the list lacks it, or if the API has not answered. */
  readonly videos = new Store<ReadonlyMap<string, Video | undefined>>(new Map())
  readonly #api: Pick<Api, 'lookUp'>
  #wanted: readonly string[] = []
  #asked = new Set<string>() // the wanted ids that need no further request

  constructor(api: Pick<Api, 'lookUp'>) {
    this.#api = api
  }

  /** Looks up those of these videos that are new to the catalog. It retries until the API answers. */
  want(ids: readonly string[]): void {
    const missing = ids.filter((id) => !this.#asked.has(id))
    this.#wanted = ids
    this.#asked = new Set(ids)
    if (missing.length > 0) void this.#ask(missing)
  }

  /** Looks up the wanted videos again. Call it when the list has changed. */
  renew(): void {
    this.#asked.clear()
    this.want(this.#wanted)
  }

  async #ask(ids: readonly string[]): Promise<void> {
    const found = await this.#api.lookUp(ids).catch(() => undefined)
    const videos = new Map([...this.videos.get()].filter(([id]) => this.#asked.has(id)))
    for (const id of ids) videos.set(id, found ? found.find((video) => video.id === id) : videos.get(id))
    this.videos.set(videos)
    if (found) return
    setTimeout(() => {
      for (const id of ids) this.#asked.delete(id)
      this.want(this.#wanted)
    }, retryAfter)
  }
}
