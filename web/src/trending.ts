import type { Gateway } from '../client/src/gateway'
import { Failures, mostLiked } from './failures'
import { zone } from './format'
import { net, newestRanking, periodNames, readRankings, windowNames } from './types'
import type { Ranked, Trending as Ranking } from './types'
import { recall, remember } from './storage'
import { Store } from './store'
import type { Counts } from './windows'

const askEvery = 2000
const places = 6

/** The most liked videos, requested regularly while the page is visible. */
export class Trending {
  /**
   * The ranking to show: that of the current period of the chosen length or, if it has no likes, that of the previous
   * one. A window is soon over, so if neither has likes, the longer windows are tried in the same way, and then all
   * time. The field `row` is the index of the chosen length. The list is undefined before the first answer.
   */
  readonly list = new Store<(Ranking & { row: number }) | undefined>(undefined)
  /** The ids of the most liked videos of all time, once `askEver` has got them. */
  readonly ever = new Store<readonly string[]>([])
  /** The index of the chosen length in periodNames. The tab keeps it. */
  readonly row = new Store(recall('session', 'most-liked', (row) => (periodNames[row as number] ? (row as number) : undefined)) ?? 2)
  /** When the last answer came. */
  answeredAt = 0
  readonly #gateway: () => Gateway
  readonly #failures: Failures
  #askedEver = false
  #turn = 0 // the number of the newest request; answers to older requests are ignored
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(gateway: () => Gateway, failures = new Failures()) {
    this.#failures = failures
    this.#gateway = gateway
  }

  /** From now on, requests the rankings of the length that has the index `row` in periodNames. */
  start(row: number): void {
    this.row.set(row)
    remember('session', 'most-liked', row)
    this.#next(0)
  }

  /** Requests `ever`, unless that has succeeded or is under way. */
  askEver(): void {
    if (this.#askedEver) return
    this.#askedEver = true
    this.#gateway().trending({ window: 'all', limit: 2 * places }).then(
      ({ now }) => this.#askedEver && this.ever.set(now.videos.map(({ id }) => id)),
      () => (this.#askedEver = false),
    )
  }

  /** Ends the requests and forgets their result, for a visitor who may not see rankings. */
  stop(): void {
    this.#turn++
    clearTimeout(this.#timer)
    this.list.set(undefined)
    this.#failures.report(mostLiked)
    this.forgetEver()
  }

  /** Lets `askEver` ask again, as after an erasure. */
  forgetEver(): void {
    this.#askedEver = false
    this.ever.set([])
  }

  #next(wait: number): void {
    const turn = ++this.#turn
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => void this.#ask(turn), wait)
  }

  async #ask(turn: number): Promise<void> {
    if (document.hidden) return this.#next(askEvery)
    const row = this.row.get()
    const list = await this.#get(row).catch((error: Error) => error)
    if (turn !== this.#turn) return
    this.#next(askEvery)
    this.#failures.report(mostLiked, list instanceof Error ? list : undefined)
    if (list instanceof Error) return
    this.answeredAt = Date.now()
    this.list.set({ ...list, row })
  }

  async #get(row: number): Promise<Ranking> {
    const tries = row < windowNames.length ? [...windowNames.slice(row), 'all' as const] : [periodNames[row]!]
    for (;;) {
      const window = tries.shift()!
      const rankings = readRankings(await this.#gateway().trending({ window, limit: places, ...(row >= windowNames.length && { tz: zone() }) }))
      if (!rankings) throw new Error('the answer has no ranking')
      const { now, last } = rankings
      const shown = this.list.get()
      // Until the shown window has closed, `last` is the one before it. The list must not step back in time.
      const closing = shown?.window === now.window && shown.end === now.start && last?.end === shown.start
      if (closing && now.videos.length === 0) return shown
      const ranking = newestRanking(rankings)
      if (ranking || tries.length === 0) return ranking ?? now
    }
  }
}

/** The last pushed count of each place. A ranking may stay on the page for longer than Counts keeps its window. */
const lastPushed = new WeakMap<Ranked, number>()

/** Returns the likes of a place in a ranking. A pushed count of the same window is newer than the polled one. */
export function likesOf(place: Ranked, { window, start }: Ranking, { finals, running, ended }: Counts): number {
  const pushed = [finals[window], running[window], ended[window]].find((each) => each?.start === start)
  if (pushed) lastPushed.set(place, net(pushed))
  return Math.max(place.count, lastPushed.get(place) ?? 0)
}
