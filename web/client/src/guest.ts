// A guest is a browser without a signed-in user. It makes a secret at its first click, for which the API gives it a
// token whenever it needs one.

import { raise } from './ids.js'
import { Shelf } from './kept.js'
import { LikeError } from './like-error.js'
import { newSecret, pathOf, type Method } from './requests.js'
import type { Site } from './site.js'
import { holder } from './token.js'

/** Stands for this browser's guest, also before it has a token. No viewer's id has a control character. */
export const guest = '\0guest'

/** `since` is when the token came, and `receipt` is that of the guest's last write. */
type Pass = { token: string; since: number; receipt?: string | undefined }
type Admission = Omit<Pass, 'since'>
type Page = { likes: { id: string }[]; cursor?: string; stale: boolean }

/** Takes a like from the guest. */
export type TakeBack = () => Promise<unknown>

/** Gives a like to the present viewer, and reports whether the guest's can go. It may also call `takeBack` itself, at any time. */
export type Take = (id: string, takeBack: TakeBack) => Promise<boolean>

const renewAfter = 86_400_000 // milliseconds; a guest who comes by during a rotation of the site's secret gets the new one

/**
 * The guest that all tabs share. Its entries are `secret` and `pass`. A pass that an older script or API has made
 * belongs to no secret, and cannot be had again. So when another takes its place, it is kept as `former ID` until its
 * likes have moved.
 */
export class Guest {
  readonly #site: Site
  readonly #shelf: Shelf
  #admitting: Promise<Admission> | undefined
  #fetchedToken = false

  constructor(site: Site) {
    this.#site = site
    this.#shelf = new Shelf(site.gateway, 'guest')
  }

  /** Whether this browser has clicked as a guest. */
  get exists(): boolean {
    return !!(this.#secret ?? this.#pass())
  }

  /** Whether the browser can keep a secret. Otherwise each page would be a new guest. */
  get possible(): boolean {
    return this.exists || (this.#shelf.set('probe', '0'.repeat(64)) && this.#shelf.set('probe'))
  }

  /** Sends a request for a path below /viewers/me. `like` is the video if the request likes one. */
  async request<T>(method: Method, path: string, like?: string): Promise<T> {
    const pass = this.#pass()
    try {
      if (pass) return await this.#send('pass', pass.token, method, path)
    } catch (error) {
      // Without a secret, a new token is that of another guest, which is of use only for a new like.
      if ((error as LikeError).status !== 401 || !(this.#secret ?? like)) throw error
    }
    if (!this.#secret && !this.#shelf.set('secret', newSecret())) throw new LikeError('failed', "the browser's storage is full")
    // A like waits for no other request, since the page may be gone by then.
    if (like || !this.#admitting) this.#admitting = this.#admit(like, undefined, like && /\?.*/.exec(path)?.[0]).finally(() => (this.#admitting = undefined))
    const { token, receipt } = await this.#admitting
    return like ? ({ receipt } as T) : this.#send('pass', token, method, path)
  }

  /** Asks for the token that a first like has not brought yet. It asks once, since the API limits these requests. */
  fetchToken(): void {
    if (this.#fetchedToken || !this.#secret || this.#pass()) return
    this.#fetchedToken = true
    this.#admit().catch(() => undefined) // the next request asks again
  }

  /** Exchanges an old token for a new one. */
  async renew(): Promise<void> {
    const old = this.#pass()
    if (old && Date.now() >= old.since + renewAfter) await this.#admit(undefined, old.token)
  }

  /** Moves the likes of the former passes, and with `all` also those of the guest. */
  async move(take: Take, all: boolean): Promise<void> {
    const names = [...(all && this.exists ? ['pass'] : []), ...this.#shelf.names().filter((name) => name.startsWith('former '))]
    // A refused token may be good again on a later page.
    for (const name of names) await this.#move(name, take).catch((error: LikeError) => error.status === 401 || raise(error))
  }

  /** Takes each like back once it was taken, so an interrupted move loses nothing. Erases a guest who has none left. */
  async #move(name: string, take: Take): Promise<void> {
    const isPresent = () => name === 'pass' && this.exists
    const request = async <T>(method: Method, path: string): Promise<T> => {
      if (isPresent()) return this.request(method, path)
      const { token } = this.#pass(name) ?? raise(new LikeError('failed', 'another tab has moved the guest', 0))
      return this.#send(name, token, method, path)
    }
    let from: string | undefined // the cursor behind the likes that stay
    const list = (after?: string) => request<Page>('GET', `/likes?${new URLSearchParams({ ...(after && { after }), ...(from && { cursor: from }) })}`)
    for (;;) {
      // A receipt outlasts neither a resize nor a move to another cluster.
      const { likes, cursor, stale } = await list(this.#pass(name)?.receipt)
        .catch((error: LikeError) => (error.status === 400 || error.status === 409 ? list() : raise(error)))
      if (likes.length === 0 && stale) throw new LikeError('failed', "the guest's likes may be out of date", 0)
      if (likes.length === 0) break
      let stays = false
      for (const { id } of likes) {
        const takeBack = async () => (isPresent() || this.#pass(name)) && request('DELETE', pathOf(id)) // another tab may have erased the guest
        if (await take(id, takeBack)) await takeBack()
        else stays = true
      }
      if (stays && !cursor) return
      if (stays) from = cursor
    }
    if (from) return
    await request('DELETE', '')
    this.#shelf.set(name)
    if (name === 'pass') this.#shelf.set('secret')
  }

  /** `query` has the ticket of the like. */
  async #admit(like?: string, token?: string, query = ''): Promise<Admission> {
    const [secret, before] = [this.#secret, this.#pass()]
    const answer = await this.#site.send<Admission>('POST', `/guests${query}`, token, secret ? { secret, like } : undefined)
    const [old, id] = [this.#pass(), holder(answer.token)]
    if (old && old.token !== before?.token && !answer.receipt) return { token: old.token } // another request was faster
    const same = old && holder(old.token) === id
    if (!old || same || this.#shelf.set(`former ${holder(old.token)}`, old)) {
      this.#shelf.set('pass', { ...(same && old), ...answer, since: Date.now() })
      this.#shelf.set(`former ${id}`)
    }
    return answer
  }

  async #send<T>(name: string, token: string, method: Method, path: string): Promise<T> {
    const answer = await this.#site.send<T & { receipt?: string }>(method, `/viewers/me${path}`, token)
    const [pass, { receipt }] = [this.#pass(name), answer]
    if (receipt && pass && holder(pass.token) === holder(token)) this.#shelf.set(name, { ...pass, receipt })
    return answer
  }

  get #secret(): string | undefined {
    return this.#shelf.get('secret')
  }

  #pass(name = 'pass'): Pass | undefined {
    return this.#shelf.get(name)
  }
}
