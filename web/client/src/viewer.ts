// This module is the client of one viewer. It runs in a browser, or in Node.js 26 or newer.

import { attempt } from './attempt.js'
import { Choice, type Click, type News, type Read } from './choice.js'
import { Count } from './count.js'
import { counterOf } from './counters.js'
import { guest } from './guest.js'
import { grouped, raise, validIds, type VideoId, type VideoIds } from './ids.js'
import type { LikeCounter } from './index.js'
import { Outbox, Recents, Watches } from './kept.js'
import { LikeError, notCounted } from './like-error.js'
import { logOnce } from './log.js'
import { limitedFor, Move, type Moving } from './move.js'
import { page } from './page.js'
import { Pairs } from './pairs.js'
import { Session, type ViewerOptions } from './session.js'
import type { Freshness } from './types.js'
import { announce, holdForTab, isLive, isUnwatched, keptFor, newVideo, recall, recountAt, release, storeClick, storeLastTotal, storeRecent, storeWatch, type LikeState, type Video } from './video.js'

export { LikeError }
export type { LikeErrorKind, LikeLimit } from './like-error.js'
export type { TokenSource, ViewerOptions } from './session.js'
export type { LikeState }

/** What the server rendered into the page. It is shown until the counter answers. */
export type InitialState = { liked?: boolean | undefined; total?: number | undefined }

type FollowOptions = { count?: boolean; live?: boolean; initial?: InitialState; ticket?: string | null | undefined }

/** A page of a viewer's likes, newest first. `cursor` is there if more follow. */
export type LikedPage = Freshness & { likes: { id: string; at: string }[]; cursor?: string }

/** What tabs tell each other. Without `news`, only who is signed in. Without `id`, the news concern all videos. */
type Message = { who: string | null; id?: string | undefined; news?: News }

const gather = 20 // milliseconds that reads wait, so that buttons that appear together share a request
const atOnce = 200 // videos in one read
const recheckAfter = 60_000 // milliseconds between reads of the hearts that have no live total

/** Likes videos on behalf of whoever is signed in. A page needs one Viewer, for all of its buttons. */
export class Viewer {
  /** Where the counts come from. */
  readonly counter: LikeCounter
  readonly #session: Session
  readonly #pairs: Pairs
  readonly #signsIn: boolean // false if the viewer can only be a guest
  readonly #outbox: Outbox
  readonly #recents: Recents
  readonly #watches: Watches
  readonly #videos = new Map<string, Video>()
  #listens = false
  #tabs: BroadcastChannel | undefined
  #timer: ReturnType<typeof setTimeout> | undefined
  #wakeAt = Infinity
  #rechecks: ReturnType<typeof setTimeout> | undefined
  #move: Move | undefined // of guests' likes to the present viewer
  #finishMove: (() => void) | undefined // set while a like may be both the guest's and the viewer's

  /** The counts come from `counter`; by default, from the one that the elements of this gateway share. */
  constructor(options: ViewerOptions & { counter?: LikeCounter } = {}) {
    this.#session = new Session(options, (anew) => this.#changed(anew), () => this.#videos.size > 0)
    this.#pairs = new Pairs(this.#session)
    this.#signsIn = !!options.token || options.name !== undefined
    this.#outbox = new Outbox(this.#session.gateway)
    this.#recents = new Recents(this.#session.gateway, Date.now())
    this.#watches = new Watches(this.#session.gateway)
    this.counter = options.counter ?? counterOf(this.#session.gateway)
    // A page without buttons sends and watches the clicks of the last page, too, and moves a guest's likes.
    const moves = this.#signsIn && this.#session.hadGuest
    if (!moves && this.#outbox.all(Date.now()).length === 0 && this.#watches.contested(Date.now()).length === 0) return
    queueMicrotask(() => {
      if (this.#signsIn) this.#resume(undefined)
      this.#identify()
    })
  }

  /**
   * Likes a video. Resolves with whether the viewer likes it once all clicks on it are confirmed, and rejects with a
   * LikeError if the last one was taken back. A failed request is tried five times.
   */
  like(id: VideoId): Promise<boolean> {
    return this.#press(id, true)
  }

  /** Takes a like back; see `like`. */
  unlike(id: VideoId): Promise<boolean> {
    return this.#press(id, false)
  }

  /** Does what a click on the button of a followed video does: as `like`, but it is tried for an hour, across pages. */
  toggle(id: VideoId): Promise<boolean> {
    return this.#press(id, !this.#videos.get(String(id))?.choice.liked, Date.now() + keptFor)
  }

  /** Returns those of any number of videos that the viewer likes. */
  async check(ids: VideoIds): Promise<string[]> {
    const liked: string[] = []
    for (const group of grouped(validIds(ids, raise), atOnce)) liked.push(...(await this.#pairs.check(group, this.#receipt)).liked)
    return liked
  }

  /** Returns a page of the viewer's likes. For the next page, pass this one's `cursor`. */
  list({ limit, cursor }: { limit?: number; cursor?: string | undefined } = {}): Promise<LikedPage> {
    return this.#pairs.get(`${new URLSearchParams({ ...(limit && { limit: String(limit) }), ...(cursor && { cursor }) })}`, this.#receipt)
  }

  /** Takes back all of the viewer's likes, and removes the viewer's data. */
  async erase(): Promise<void> {
    const { who } = this.#session
    // A click that is still being written must not arrive after the erasure.
    for (const video of this.#videos.values()) {
      video.choice.letGo()
      this.#show(video)
    }
    await Promise.all([...this.#videos.values()].map(({ choice, waiters }) => choice.pending && new Promise((done) => waiters.push(done))))
    await this.#move?.unlike()
    if (who !== undefined && who !== this.#session.who) throw this.#session.gone()
    const click = { liked: false, at: Date.now() }
    const news = { click, receipt: await this.#pairs.write('DELETE') }
    this.#recents.prune(Date.now())
    for (const id of this.#recents.ids()) this.#video(id) // the next page must not show these clicks either
    this.#watch() // nor take the erasure for a late unlike
    this.#tell(undefined, news)
    this.#hear(undefined, news)
  }

  /** Forgets the viewer, and asks for a token again. Call it when a user signs in or out without a page load. */
  reset(): void {
    this.#session.reset()
    this.#identify()
  }

  /**
   * Calls the listener with what a video's button shows, now and after each change. Returns a function that
   * unsubscribes. With `count: false`, the video's likes are not requested, and with `live: false` only once.
   */
  follow(given: VideoId, changed: (state: LikeState) => void, { count = true, live = true, initial = {}, ticket }: FollowOptions = {}): () => void {
    const [id] = validIds([given], (error) => changed({ liked: undefined, total: undefined, stale: false, pending: false, signedOut: false, error }))
    if (id === undefined) return () => undefined
    this.counter.tickets.offer(id, ticket)
    const [video, follower] = [this.#video(id), { changed, counts: count, live }]
    const counted = (change: Partial<Video>) => {
      Object.assign(video, change)
      this.#show(video)
    }
    video.followers.add(follower)
    if (!this.#signsIn || this.#session.who !== null) video.choice.assume(initial.liked)
    if (initial.total !== undefined) video.likes ??= { total: initial.total, stale: false }
    const stop = this.counter.followTotals(count ? id : [], (likes) => {
      // A total that falls to nothing, or over an outage, may have lost the viewer's like too.
      const before = video.likes
      if (before && likes.total < before.total && (likes.total <= 0 || before.stale) && video.choice.liked) video.choice.hear({})
      counted({ likes, countError: undefined })
    }, (countError) => counted({ countError }), { live })
    this.#show(video)
    return () => {
      stop()
      video.followers.delete(follower)
      this.#wake(Date.now() + gather)
    }
  }

  /** The receipt of the last write, on this page or an earlier one. */
  get #receipt(): string | undefined {
    return this.#pairs.receipt ?? this.#recents.receipt(Date.now())
  }

  async #press(given: VideoId, liked: boolean, until?: number): Promise<boolean> {
    const id = validIds([given], raise)[0]!
    if (this.#session.who === null) await this.#session.insist() // the user may have signed in since
    const { choice, count, waiters } = this.#video(id)
    if (choice.unsent && !liked) this.#session.prepareUnlike()
    this.counter.tickets.retry(id, 'like')
    count.hold(choice.liked)
    choice.press(liked, Date.now(), until)
    const ended = new Promise<boolean | LikeError>((done) => waiters.push(done))
    this.#work()
    const result = await ended
    return typeof result === 'boolean' ? result : raise(result) // the error may be of another copy of the script
  }

  #video(id: string): Video {
    if (page && !this.#listens) this.#listen(page)
    const known = this.#videos.get(id)
    if (known) return known
    const [video, { tickets }] = [newVideo(id), this.counter]
    video.dropTickets = tickets.keep(id, () => {
      if (!tickets.lackOf(id, 'like') || tickets.denies(id, 'like')) video.choice.hurry()
      this.#show(video)
    })
    this.#videos.set(id, video)
    this.#recall(video)
    return video
  }

  #recall(video: Video): void {
    const { who } = this.#session
    // Without a sign-in, a guest's click can be nobody else's, so its heart need not wait.
    const ofGuest = who === undefined && !this.#signsIn && this.#recents.get(video.id)?.who === guest
    recall(video, this.#recents, ofGuest ? guest : who)
    const watch = who && this.#watches.get({ who, id: video.id }, Date.now())
    if (watch) video.choice.join(watch)
  }

  #listen(page: Document): void {
    this.#listens = true
    const open = () => attempt(() => {
      this.#tabs = new BroadcastChannel(`like-button ${this.#session.gateway}`)
      this.#tabs.onmessage = ({ data: { who, id, news } }: MessageEvent<Message>) => {
        if (who === this.#session.who && news?.click?.liked === false) this.#move?.unlike(id)?.catch(() => undefined) // the next move tries again
        if (who === this.#session.who) return news && this.#hear(id, news)
        if (!news) this.#identify() // the user may have changed here, too
      }
    })
    const again = () => {
      for (const { choice, count } of this.#videos.values()) count.mark(choice.liked)
      if (page.hidden) return this.#leave(true) // a phone may end a hidden page without `pagehide`
      this.#session.expire()
      for (const video of this.#videos.values()) {
        video.choice.hurry()
        this.#recall(video)
      }
      this.#hear(undefined, {})
    }
    open()
    page.addEventListener('visibilitychange', again)
    addEventListener('online', again)
    addEventListener('pagehide', () => {
      this.#leave()
      this.#tabs?.close() // a message would drop the page from the back/forward cache
      this.#tabs = undefined
      this.#sleep() // no click may be written again before `pageshow`
      for (const video of this.#videos.values()) storeLastTotal(video, this.#recents, Date.now())
      for (const { unsent } of this.#videos.values()) if (unsent && !unsent.who) this.#outbox.put({ ...unsent, left: Date.now() })
    })
    addEventListener('pageshow', ({ persisted }) => {
      if (!persisted) return
      if (!this.#tabs) open()
      again()
      this.#restore()
    })
  }

  /** Sends the clicks that wait for their turn, and passes the unanswered writes on to other pages. */
  #leave(hidden = false): void {
    const { who } = this.#session
    if (!who) return
    this.#finishMove?.()
    for (const [id, video] of this.#videos) {
      if (!video.choice.pending) continue
      const click = video.choice.leave(Date.now(), hidden)
      if (click) this.#write(id, click).catch(() => undefined) // it counts as lost
      storeWatch(video, this.#watches, who, this.counter.tickets.of(id, 'like'), Date.now())
      for (const lost of video.choice.watch.lost) this.#tell(id, { lost })
    }
  }

  /** Goes on as after a reload: the storage, and not this page's memory, has the last clicks. */
  #restore(): void {
    for (const video of this.#videos.values()) {
      video.choice = video.choice.restored(video.handedOver)
      video.unsent = undefined
      this.#recall(video)
      this.#show(video)
    }
    const { who } = this.#session
    if (who) this.#resume(who)
    this.#watch()
    this.#move?.refresh()
    // A click without a viewer is for whoever is signed in by now.
    this.#session.identify().then(() => this.#signsIn && this.#session.who && this.#resume(undefined), () => undefined)
  }

  #identify(): void {
    this.#session.expire()
    this.#session.identify().catch(() => undefined) // the next request reports it
  }

  #changed(anew: boolean): void {
    const { who } = this.#session
    this.#move?.end()
    this.#move = undefined
    if (who !== undefined) this.#tell()
    if (anew) {
      this.#pairs.forget()
      this.counter.tickets.askAgain()
      for (const video of this.#videos.values()) {
        for (const done of video.waiters.splice(0)) done(this.#session.gone())
        const { liked, pending } = video.choice
        video.choice = new Choice(Math.random)
        if (!this.#signsIn && !pending) video.choice.assume(liked) // the site may be about to set its own Viewer
        if (video.unsent?.who) video.unsent = undefined // it stays in the outbox, for when that viewer is back
        video.count = new Count()
        if (!isLive(video)) video.count.mark(undefined) // the total may be older than the new viewer's likes
      }
    }
    for (const video of this.#videos.values()) {
      this.#recall(video)
      this.#show(video)
    }
    if (!who) return
    if (this.#signsIn) this.#resume(undefined)
    this.#resume(who)
    this.#watch()
    if (who !== guest) this.#watches.forget(guest) // the browser's next guest is another viewer
    this.#move = this.#newMove(who)
  }

  /** Takes over a viewer's clicks in the outbox. */
  #resume(from: string | undefined): void {
    const now = Date.now()
    for (const unsent of this.#outbox.all(now).filter(({ who }) => who === from)) {
      this.counter.tickets.offer(unsent.id, unsent.ticket)
      const video = this.#video(unsent.id)
      if (unsent.who !== this.#session.who) this.#outbox.remove(unsent)
      video.count.hold(undefined)
      video.choice.resume(unsent.click, now, unsent.who === this.#session.who)
      this.#show(video)
    }
  }

  /** Watches the viewer's clicks that a late write may undo, also those without a button on this page. */
  #watch(): void {
    for (const { who, id, ticket } of this.#watches.contested(Date.now())) {
      if (who !== this.#session.who) continue
      this.counter.tickets.offer(id, ticket)
      this.#show(this.#video(id))
    }
  }

  /** Returns the move of this browser's earlier guests to the present viewer. Their unsent clicks follow their likes. */
  #newMove(who: string): Move {
    return new Move(this.#session, this.counter.tickets, {
      give: (like) => this.#adopt(who, like),
      check: (ids) => this.check(ids),
      changed: (id) => this.#hear(id, {}),
      passed: () => who !== guest && this.#resume(guest),
    })
  }

  async #adopt(who: string, { id, ticket, valid, wanted, takeBack }: Moving): Promise<void> {
    const at = Date.now()
    if (page && !this.#listens) this.#listen(page)
    // If the page ends now, the like must not count twice. As an unsent click, it is not lost either.
    const finish = () => {
      this.#finishMove = undefined
      if (who !== this.#session.who || !wanted()) return
      if (!this.#outbox.put({ who, id, click: { liked: true, at, until: Date.now() + keptFor }, ticket })) return
      takeBack().catch(() => undefined) // the next move finds it again
      this.#resume(who)
    }
    this.#finishMove = valid ? finish : undefined
    try {
      const receipt = await this.#pairs.write('PUT', id, ticket)
      if (!valid) this.#finishMove = finish
      this.#tell(id, { receipt })
      this.#hear(id, { receipt })
      const { liked, limit } = await this.#pairs.check([id], receipt)
      if (!liked.includes(id)) throw notCounted(limit, limitedFor)
      this.#finishMove = undefined
    } catch (error) {
      // After other failures the viewer may have the like. Firefox and WebKit abort requests before `pagehide`.
      const { kind, status } = error as LikeError
      if (kind === 'refused' || kind === 'ticket' || status === 404 || status === 429) this.#finishMove = undefined
      throw error
    }
  }

  #tell(id?: string, news?: News): void {
    this.#tabs?.postMessage({ who: this.#session.who, id, news })
  }

  #hear(id: string | undefined, news: News): void {
    if (news.receipt) this.#pairs.keep(news.receipt)
    for (const [each, video] of this.#videos) {
      if (id !== undefined && id !== each) continue
      const changes = news.receipt && (id !== undefined || video.choice.liked)
      if (changes && news.click) holdForTab(video, this.#recents, this.#session.who)
      else if (changes) video.count.hold(undefined)
      video.choice.hear(news)
      this.#show(video)
    }
  }

  /** Tells followers and waiters what has changed, and plans the video's next work. */
  #show(video: Video): void {
    const [{ choice, count }, { who }, now] = [video, this.#session, Date.now()]
    count.update(video.likes?.total, choice.pending, now)
    // In this order, another tab finds the receipt as soon as the click has left the outbox.
    storeRecent(video, this.#recents, who, now)
    const { tickets } = this.counter
    if (who) storeWatch(video, this.#watches, who, tickets.of(video.id, 'like'), now)
    storeClick(video, this.#outbox, this.#signsIn ? (who ?? undefined) : guest, tickets.of(video.id, 'like'))
    this.#wake(Math.max(now + gather, Math.min(choice.due, choice.slowAt, recountAt(video))))
    if (isUnwatched(video)) this.#rechecks ??= setTimeout(() => this.#recheck(), recheckAfter)
    announce(video, who === null, tickets.errorOf(video.id, 'like', 'see'))
  }

  #recheck(): void {
    this.#rechecks = undefined
    for (const video of [...this.#videos.values()].filter(isUnwatched)) {
      video.count.mark(true)
      video.choice.hear({})
      this.#show(video)
    }
  }

  #wake(at: number): void {
    if (at >= this.#wakeAt) return
    this.#sleep()
    this.#wakeAt = at
    this.#timer = setTimeout(() => this.#work(), at - Date.now())
  }

  #sleep(): void {
    clearTimeout(this.#timer)
    this.#wakeAt = Infinity
  }

  /** Sends the requests that are due. Reads that wait for the same receipt, or for none, share requests. */
  #work(): void {
    this.#sleep()
    const now = Date.now()
    const reads = new Map<string | undefined, Map<string, Read>>()
    for (const [id, video] of this.#videos) {
      const { choice, followers } = video
      if (followers.size === 0 && !choice.busy(now)) {
        video.dropTickets!()
        this.#videos.delete(id)
        continue
      }
      if (now >= recountAt(video)) void this.#recount(video)
      const step = choice.next(now)
      if (step && 'write' in step) {
        void this.#write(id, step.write)
          .catch((error: LikeError) => error)
          .then((result) => {
            if (video.choice !== choice) return // the viewer has changed
            const news = choice.wrote(result, Date.now())
            if (news) this.#tell(id, news)
            // A button's click is tried for an hour before it has an error.
            if (page && choice.delayed && choice.unsent) logOnce('warn', (result as LikeError).message)
            this.#show(video)
          })
      } else if (step) {
        reads.set(step.after, (reads.get(step.after) ?? new Map<string, Read>()).set(id, step))
      }
      this.#show(video)
    }
    for (const [after, steps] of reads) for (const ids of grouped([...steps.keys()], atOnce)) void this.#read(ids, steps, after)
  }

  /** Writes a click. A like that lacks a ticket fails for now, if a new one may come. Only a button can ask its page for one. */
  async #write(id: string, { liked, until }: Click): Promise<string> {
    const ofGuest = !liked && this.#move?.unlike(id)
    if (ofGuest) await ofGuest
    if (!liked) return this.#pairs.write('DELETE', id)
    const { tickets } = this.counter
    return tickets.spend(id, 'like', (ticket) => this.#pairs.write('PUT', id, ticket), !!(until ?? tickets.renewal))
  }

  /** Lets the total speak for itself again. Unless it is live and shows the click, it may be old, and is read first. */
  async #recount(video: Video): Promise<void> {
    const { id, choice, count } = video
    if (isLive(video) && count.agrees(choice.liked)) return release(video, this.#recents, Date.now())
    count.hold(undefined) // for another turn, if this one fails
    if (choice.readError) return
    const [{ receipt }, { liked }] = [this.#pairs, choice]
    const read = await (this.counter.refresh?.(id) ?? true)
    const unchanged = count === video.count && !video.choice.pending && liked === video.choice.liked && receipt === this.#pairs.receipt
    if (read && unchanged) release(video, this.#recents, Date.now())
    this.#show(video)
  }

  async #read(ids: readonly string[], steps: ReadonlyMap<string, Read>, after: string | undefined): Promise<void> {
    const sent = Date.now()
    const answer = await this.#pairs.check(ids, after).catch((error: LikeError) => error)
    const abandoned = !!after && this.#pairs.abandoned(after, sent)
    for (const id of ids) {
      const result = answer instanceof LikeError ? answer : { ...answer, liked: answer.liked.includes(id) || !!this.#move?.keeps(id), abandoned }
      const video = this.#videos.get(id)
      if (!video) continue
      const { choice, count, choice: { liked } } = video
      if (choice.read(steps.get(id)!, result, sent, Date.now())) count.checked(!liked !== !choice.liked)
      this.#show(video)
      // The number cannot be worked out for a click that was made elsewhere, but the gateway may have it by now.
      if (count.held?.others === undefined && recountAt(video) < Infinity) void this.counter.refresh?.(id)
    }
  }
}
