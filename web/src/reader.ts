import { Gateway, type Freshness, type VideoCounts } from '../client/src/gateway'
import { gatewayQuery, groups } from './ids'

type Answer = Freshness & { videos: VideoCounts[] }

const timeout = 10_000

/** A client of the gateway for lists of ids that come from users, and so may hold any text. */
export class Reader extends Gateway {
  readonly #root: string
  readonly #atOnce: number

  /** `root` is the gateway's address, which ends with a slash. `atOnce` is the most videos that a request may name. */
  constructor(root: string, atOnce: number) {
    super(root, atOnce)
    this.#root = root
    this.#atOnce = atOnce
  }

  /** Returns the counts of these videos, in no particular order. Ids that are not addressable are left out. */
  async countsOf(ids: readonly string[]): Promise<Answer> {
    const answers: Answer[] = []
    for (const group of groups(ids, this.#atOnce)) {
      const answer = await fetch(`${this.#root}videos/likes?${gatewayQuery(group)}`, { signal: AbortSignal.timeout(timeout) })
      if (!answer.ok) throw new Error(`the gateway answered ${answer.status}`)
      answers.push((await answer.json()) as Answer)
    }
    return {
      videos: answers.flatMap(({ videos }) => videos),
      as_of: answers.map(({ as_of }) => as_of ?? '').sort()[0] || null,
      stale: answers.some(({ stale }) => stale),
    }
  }

  /** Returns as many of the ids as fit into one stream. */
  protected streamable(ids: readonly string[]): readonly string[] {
    return groups(ids, this.#atOnce)[0] ?? []
  }

  /** Returns the URL of the stream of these videos. */
  protected streamOf(ids: readonly string[]): string {
    return `${this.#root}videos/likes/stream?${gatewayQuery(ids)}`
  }
}
