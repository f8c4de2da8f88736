import type { Gateway } from '../client/src/gateway'
import { addressable } from './ids'
import { newestRanking, readRankings, windowNames, type Ranked, type Trending as Ranking, type Video } from './types'
import { Store } from './store'

const askEvery = 2000
const totalsEvery = 60_000 // milliseconds; totals are used only while no new likes arrive, so they rarely change
export const places = 6

/** The videos with the highest totals. `among` is the number of videos that were compared. */
export type AllTime = { videos: Ranked[]; among: number }

/** The most liked videos, requested regularly while the page is visible. */
export class Trending {
  /**
   * The ranking to show. It is that of the current window of the chosen length, or, if that window has no likes, that
   * of the previous window. If neither has likes, the longer window lengths are tried in the same way. If no window has
   * likes, the videos are ranked by their totals. The field `row` is the index of the chosen length.
   * The list is undefined before the first answer.
   */
  readonly list = new Store<((Ranking | AllTime) & { row: number }) | undefined>(undefined)
  /** Whether the last request failed. */
  readonly failing = new Store(false)
  readonly #listed: Store<readonly Video[] | undefined>
  readonly #gateway: () => Gateway
  #row = 0
  #turn = 0 // the number of the newest request; answers to older requests are ignored
  // The videos of the most recent ranking of a window. The method #totals includes them, even if they are not in the
  // API's list.
  #ranked: readonly Ranked[] = []
  #allTime: { list: AllTime; at: number } | undefined
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(listed: Store<readonly Video[] | undefined>, gateway: () => Gateway) {
    this.#listed = listed
    this.#gateway = gateway
    listed.subscribe(() => {
      this.#allTime = undefined
      if (this.#timer !== undefined) this.#next(0)
    })
  }

  /** From now on, requests the rankings for the window length that has the index `row`. */
  start(row: number): void {
    this.#row = row
    this.#next(0)
  }

  #next(wait: number): void {
    const turn = ++this.#turn
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => void this.#ask(turn), wait)
  }

  async #ask(turn: number): Promise<void> {
    if (document.hidden) return this.#next(askEvery)
    const row = this.#row
    const list = await this.#get(row).catch(() => undefined)
    if (turn !== this.#turn) return
    this.#next(askEvery)
    this.failing.set(list === undefined)
    if (list) this.list.set({ ...list, row })
  }

  async #get(row: number): Promise<Ranking | AllTime | undefined> {
    for (const window of windowNames.slice(row)) {
      const rankings = readRankings(await this.#gateway().trending({ window, limit: places }))
      if (!rankings) return undefined
      const ranking = newestRanking(rankings)
      if (!ranking) continue
      this.#ranked = ranking.videos
      this.#allTime = undefined
      return ranking
    }
    return this.#totals()
  }

  /** Ranks the known videos by their totals. The page does this itself, because the gateway has no such ranking. */
  async #totals(): Promise<AllTime> {
    if (this.#allTime && Date.now() - this.#allTime.at < totalsEvery) return this.#allTime.list
    const listed = this.#listed.get()
    const ids = [...new Set([...(listed ?? []), ...this.#ranked].map(({ id }) => id))].filter(addressable)
    const { videos } = await this.#gateway().counts(ids)
    const liked = videos.filter(({ total }) => total > 0).sort((a, b) => b.total - a.total)
    const list = { videos: liked.slice(0, places).map(({ id, total }) => ({ id, count: total, total })), among: ids.length }
    if (listed === this.#listed.get()) this.#allTime = { list, at: Date.now() }
    return list
  }
}
