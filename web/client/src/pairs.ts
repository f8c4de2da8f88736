import { listed } from './ids.js'
import { LikeError, type LikeLimit } from './like-error.js'
import { pathOf } from './requests.js'
import type { Session } from './session.js'
import { ticketQuery } from './tickets.js'

const longestMove = 3_600_000 // milliseconds for which a gateway may still come to the Kafka cluster of a receipt

/** Writes and reads the likes of a session's viewer, and keeps the receipts with which a read includes a write. */
export class Pairs {
  /** The receipt of the last write. */
  receipt: string | undefined
  readonly #session: Session
  readonly #unseen = new Map<string, number>() // when each receipt came that no gateway has accepted yet

  constructor(session: Session) {
    this.#session = session
  }

  /** Drops the receipts, which are of no use to the next viewer. */
  forget(): void {
    this.receipt = undefined
    this.#unseen.clear()
  }

  /** Reports whether no gateway has accepted a receipt in the time that a move to its cluster may take. */
  abandoned(receipt: string, now: number): boolean {
    return now - (this.#unseen.get(receipt) ?? now) >= longestMove
  }

  /** Likes or unlikes a video, or without `id` erases the viewer. Returns the receipt. */
  async write(method: 'PUT' | 'DELETE', id?: string, ticket?: string): Promise<string> {
    const like = method === 'PUT' ? id : undefined
    const { receipt } = await this.#session.request<{ receipt: unknown }>(method, id ? pathOf(id) + ticketQuery(like && ticket) : '', like)
    if (typeof receipt !== 'string') throw new LikeError('failed', 'the answer of the API has no receipt')
    return this.keep(receipt)
  }

  /** Takes a receipt as that of the last write, which may be another tab's. */
  keep(receipt: string): string {
    this.#unseen.set(receipt, Date.now())
    return (this.receipt = receipt)
  }

  /** Returns those of some videos that the viewer likes, after the write of a receipt. */
  async check(ids: readonly string[], after: string | undefined): Promise<{ liked: string[]; stale: boolean; limit: LikeLimit | undefined }> {
    const { liked, stale, limit } = await this.get<{ liked: unknown; stale: boolean; limit?: { kind: LikeLimit } }>(listed(ids), after)
    if (!Array.isArray(liked)) throw new LikeError('failed', 'the answer of the gateway has no list of videos')
    return { liked, stale, limit: limit?.kind }
  }

  /** Reads the viewer's likes after the write of a receipt, or without the receipt if that is no longer valid. */
  async get<T>(query: string, after: string | undefined): Promise<T> {
    if (!after) return this.#session.request('GET', `/likes?${query}`)
    const sent = Date.now()
    try {
      const answer = await this.#session.request<T>('GET', `/likes?${query}&after=${encodeURIComponent(after)}`)
      this.#unseen.delete(after)
      return answer
    } catch (error) {
      const { status, message } = error as LikeError
      // With 400, a resize has made the receipt invalid. With 409, it is of another cluster: the site has left that
      // one if a gateway has accepted the receipt before, and otherwise the gateways may be about to move there.
      if (status !== 400 && status !== 409) throw error
      if (status === 409 && sent - (this.#unseen.get(after) ?? -Infinity) < longestMove) throw new LikeError('failed', message, 0, status)
      return this.get(query, undefined)
    }
  }
}
