import type { Outcome } from './api'
import { recall, remember } from './storage'
import { Store } from './store'

/**
 * This browser's like of one video. The first request likes the video, the second takes the like
 * back, and so on. The field `answered` is the number of the last request that is over. It is odd only while the API
 * has confirmed a like, so the page takes back no other.
 */
export type Heart = {
  liked: boolean // whether the last press of the heart was a like, rather than an unlike
  answered: number
  since: number | undefined // when the unanswered request was first sent; undefined if no request is unanswered
}

export type HeartRequest = { id: string; key: string; back: boolean }

const untouched: Heart = { liked: false, answered: 0, since: undefined }

/** Reports whether the API has confirmed the like, and nothing has been sent since. */
export const isSaved = ({ answered, since }: Heart): boolean => answered % 2 === 1 && since === undefined

/** Returns a heart whose request may or may not have arrived. Its like is not the page's to take back. */
const givenUp = ({ answered }: Heart): Heart => ({ liked: false, answered: answered + 2 - (answered % 2), since: undefined })

const pause = { first: 1000, last: 30_000 } // milliseconds between attempts
// For how many milliseconds a like may be sent again. Processors remember an idempotency key for ten minutes by
// default, so a like that is repeated after ten minutes could count twice.
export const remembered = 9 * 60_000
const othersTurn = 5000 // milliseconds after which this tab also sends another tab's unanswered request

/**
 * The state of this browser's heart buttons. All tabs share this state, and it survives reloads. Each request has an
 * idempotency key, and is repeated until it is answered, but for nine minutes at most. The key consists of the
 * browser's random name and the request's number. All tabs therefore use the same key for a request, and the request
 * counts once even if several tabs send it.
 */
export class Hearts {
  readonly all = new Store<ReadonlyMap<string, Heart>>(recall('local', 'hearts', readHearts) ?? new Map())
  /** Why a video's request has no answer yet, or was refused. */
  readonly troubles = new Store<ReadonlyMap<string, string>>(new Map())
  readonly #send: (request: HeartRequest) => Promise<Outcome>
  readonly #browser = keptName('browser')
  readonly #sending = new Set<string>()
  readonly #pausing = new Map<string, () => void>() // by video: a function that ends the pause between attempts

  constructor(send: (request: HeartRequest) => Promise<Outcome>) {
    this.#send = send
  }

  /** Repeats the requests that were still unanswered when the viewer left the page. */
  start(): void {
    for (const id of this.all.get().keys()) void this.#settle(id)
    addEventListener('storage', (event) => {
      if (event.key !== 'hearts') return
      const before = this.all.get()
      this.all.set(recall('local', 'hearts', readHearts) ?? before)
      for (const [id, { answered }] of this.all.get()) {
        if (answered <= (before.get(id) ?? untouched).answered) continue
        // Another tab has received the answer for which this tab waits.
        this.#trouble(id, undefined)
        this.#pausing.get(id)?.()
      }
      // The tab that sends a request may be closed before the answer comes. This tab then takes over the request.
      setTimeout(() => this.all.get().forEach((_, id) => void this.#settle(id)), othersTurn)
    })
  }

  /** Likes a video, or takes the like back. */
  press(id: string): void {
    this.#change(id, (heart) => ({ ...heart, liked: !heart.liked }))
    void this.#settle(id)
  }

  /** Forgets a confirmed like that the counter has lost or erased. */
  forget(id: string): void {
    if (isSaved(this.#heart(id))) this.#change(id, givenUp)
  }

  /** Ends all pauses between attempts. */
  retry(): void {
    for (const end of [...this.#pausing.values()]) end()
  }

  #heart(id: string): Heart {
    return this.all.get().get(id) ?? untouched
  }

  /** Changes one heart. Other tabs may have changed other hearts meanwhile, so the storage is read first. */
  #change(id: string, change: (heart: Heart) => Heart): void {
    const all = new Map(recall('local', 'hearts', readHearts) ?? this.all.get())
    all.set(id, change(all.get(id) ?? untouched))
    remember('local', 'hearts', [...all])
    this.all.set(all)
  }

  /**
   * Changes a heart on behalf of the request with the number `answered + 1`. If another tab has received the answer
   * to that request meanwhile, the heart already belongs to the next request, and stays as it is.
   */
  #changeAfter(answered: number, id: string, change: (heart: Heart) => Heart): void {
    this.#change(id, (heart) => (heart.answered > answered ? heart : change(heart)))
  }

  #trouble(id: string, why: string | undefined): void {
    if (this.troubles.get().get(id) === why) return
    const troubles = new Map(this.troubles.get())
    if (why === undefined) troubles.delete(id)
    else troubles.set(id, why)
    this.troubles.set(troubles)
  }

  /** Sends requests until the state that the API has confirmed, liked or not liked, matches the last press. */
  async #settle(id: string): Promise<void> {
    if (this.#sending.has(id)) return
    this.#sending.add(id)
    for (let failures = 0; ; ) {
      const { liked, answered, since } = this.#heart(id)
      const counted = answered % 2 === 1
      // An unanswered request may have reached the API. So keep repeating it, even if a later press has undone it.
      if (since === undefined && liked === counted) break
      if (since !== undefined && Date.now() - since > remembered) {
        this.#changeAfter(answered, id, givenUp)
        this.#trouble(id, 'Not confirmed: the request got no answer for nine minutes. It is not sent again, because it could then count twice.')
        continue
      }
      if (since === undefined) this.#changeAfter(answered, id, (heart) => ({ ...heart, since: Date.now() }))
      const outcome = await this.#send({ id, key: `${this.#browser}-${answered + 1}`, back: counted })
      if (outcome.is === 'counted') {
        this.#changeAfter(answered, id, (heart) => ({ ...heart, answered: answered + 1, since: undefined }))
        this.#trouble(id, undefined)
        failures = 0
      } else if (outcome.again === undefined) {
        const mayBeTakenBack = counted && since !== undefined // by an earlier attempt
        this.#changeAfter(answered, id, mayBeTakenBack ? givenUp : (heart) => ({ ...heart, liked: counted, since: undefined }))
        this.#trouble(id, `Refused: ${outcome.why}.`)
      } else {
        this.#trouble(id, `Not confirmed yet: ${outcome.why}. The page repeats the request for nine minutes. It counts only once.`)
        await this.#wait(id, Math.max(outcome.again, Math.min(pause.first * 2 ** failures++, pause.last)))
      }
    }
    this.#sending.delete(id)
  }

  /**
   * Waits before the next request for a video, for 1 to 1.5 times `ms` milliseconds. The time is random, so that
   * browsers that failed together do not all retry together.
   */
  #wait(id: string, ms: number): Promise<void> {
    return new Promise((done) => {
      const end = () => {
        clearTimeout(timer)
        this.#pausing.delete(id)
        done()
      }
      const timer = setTimeout(end, ms * (1 + Math.random() / 2))
      this.#pausing.set(id, end)
    })
  }
}

/** Returns random letters and digits for use in keys. It avoids randomUUID, which exists only on HTTPS pages. */
export function newName(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(20)), (byte) => (byte % 36).toString(36)).join('')
}

/** Returns a random name that this browser keeps under a key. Without storage, it lasts until the page is left. */
export function keptName(key: string): string {
  const name = recall('local', key, readName) ?? newName()
  remember('local', key, name)
  return name
}

const readName = (value: unknown) => (typeof value === 'string' && /^[a-z0-9]{20}$/.test(value) ? value : undefined)

function readHearts(value: unknown): Map<string, Heart> | undefined {
  if (!Array.isArray(value)) return undefined
  const hearts = new Map<string, Heart>()
  for (const [id, heart] of value as [unknown, Partial<Heart> | undefined][]) {
    const { liked, answered, since } = heart ?? {}
    if (typeof id !== 'string' || typeof liked !== 'boolean' || !Number.isInteger(answered)) return undefined
    hearts.set(id, { liked, answered: answered!, since: typeof since === 'number' ? since : undefined })
  }
  return hearts
}
