// What a Viewer knows of one video, how it keeps that for the next page, and how it announces it. Nothing here sends a
// request. These are functions, since the names of methods would stay in the minified scripts.

import { Choice } from './choice.js'
import { Count } from './count.js'
import type { Total } from './follow.js'
import type { Outbox, Recent, Recents, Unsent, Watches } from './kept.js'
import { isOfTicket, type LikeError } from './like-error.js'
import { page } from './page.js'

/** What a like button shows. */
export type LikeState = {
  /** Whether the viewer likes the video; undefined until that is known, and while signed out. */
  liked: boolean | undefined
  /** The video's likes, with the viewer's last click; undefined until they are known. */
  total: number | undefined
  /** True if `total` may be out of date. */
  stale: boolean
  /** True while a click is not confirmed. */
  pending: boolean
  /** True while a click could not be sent, or has no answer for some seconds. */
  delayed?: boolean
  signedOut: boolean
  /** Why the last click was taken back, or why `liked` or `total` cannot be read. Its `kind` is 'ticket' while a new one is needed. */
  error: Error | undefined
}

export const keptFor = 3_600_000 // milliseconds for which a button's click is tried

export type Video = {
  id: string
  choice: Choice
  followers: Set<{ changed: (state: LikeState) => void; counts: boolean; live: boolean; last?: LikeState }>
  waiters: ((result: boolean | LikeError) => void)[] // the calls of `like` and `unlike` that have not ended
  likes?: Pick<Total, 'total' | 'stale'>
  unsent?: Unsent | undefined // what this tab has put into the outbox
  handedOver?: boolean | undefined // whether the browser has stored that
  countError?: Error | undefined
  count: Count
  dropTickets?: () => void // ends their renewal
  since: number // when the video appeared, or its total was last known to include the viewer's clicks
  kept?: string // the Recent that this tab has kept, as JSON
  watched?: string // the Watch that this tab has kept, as JSON
  presumed?: Recent | undefined // the click that the number includes while the viewer is unknown
}

export const newVideo = (id: string): Video =>
  ({ id, choice: new Choice(Math.random), count: new Count(), since: Date.now(), followers: new Set(), waiters: [] })

/** Returns when the total must include the last click; never, while nobody sees it. */
export const recountAt = ({ count, followers }: Video): number => (!page?.hidden && [...followers].some(({ counts }) => counts) ? count.due : Infinity)

/** Reports whether the total keeps itself up to date. */
export const isLive = ({ followers }: Video): boolean => [...followers].some(({ counts, live }) => counts && live)

/** Reports whether a heart is on view that no live total would correct after an erasure. */
export const isUnwatched = (video: Video): boolean => !!page && !page.hidden && !!video.choice.liked && !video.choice.pending && video.followers.size > 0 && !isLive(video)

/**
 * Takes over the click that another page or tab has kept. While the viewer is unknown, only the number shows it: that
 * is public, but the heart may be another user's.
 */
export function recall(video: Video, recents: Recents, who: string | null | undefined): void {
  const { choice, count, presumed } = video
  video.presumed = undefined
  if (presumed && who && who !== presumed.who && !choice.pending) count.release()
  const recent = recents.get(video.id)
  if (!recent || video.since >= recent.until) return
  if (who === recent.who) {
    count.resume(recent)
    choice.recall(recent, Date.now())
  } else if (who === undefined && recent.liked !== undefined) {
    count.resume(recent)
    video.presumed = recent
  }
}

/** Holds the count for a click of another tab. */
export function holdForTab(video: Video, recents: Recents, who: string | null | undefined): void {
  const { choice, count } = video
  // A live total may include the click already, so it serves only if the other tab has no number.
  if (!isLive(video)) count.hold(choice.liked)
  const recent = recents.get(video.id)
  if (recent && who === recent.who && video.since < recent.until) count.resume(recent)
  count.hold(choice.liked)
}

/** Lets the total speak for itself, since it includes the last click. This page does not recall that click again. */
export function release(video: Video, recents: Recents, now: number): void {
  video.count.release()
  video.since = now
  storeRecent(video, recents, undefined, now)
}

/** Keeps the last click for other pages. */
export function storeRecent(video: Video, recents: Recents, who: string | null | undefined, now: number): void {
  const { held } = video.count
  const { trace } = video.choice
  const recent = who && held ? { who, ...held, ...trace } : undefined
  if (video.kept === JSON.stringify(recent)) return
  video.kept = JSON.stringify(recent)
  recents.set(video.id, trace.at, recent && { ...recent, until: Math.min(recent.until, now + keptFor) }, now)
}

/** Brings the number of an ended click up to date, for a page that comes back from the back/forward cache. */
export function storeLastTotal({ id, choice, count, likes, since }: Video, recents: Recents, now: number): void {
  const recent = recents.get(id)
  if (recent?.liked === undefined || since < recent.until || count.held || !likes) return
  recents.set(id, choice.trace.at, { ...recent, others: likes.total - Number(recent.liked) }, now)
}

/** Makes the outbox agree with the click. The next page may have no ticket for the video, so the click keeps its own. */
export function storeClick(video: Video, outbox: Outbox, who: string | undefined, ticket: string | undefined): void {
  const click = video.choice.unsent
  if (click === video.unsent?.click && (!click || (who === video.unsent?.who && ticket === video.unsent?.ticket))) return
  if (video.unsent) outbox.remove(video.unsent)
  video.unsent = click && { who, id: video.id, click, ticket }
  video.handedOver = video.unsent && outbox.put(video.unsent)
}

/** Adds what this tab knows of late writes to what other pages have kept. */
export function storeWatch(video: Video, watches: Watches, who: string, ticket: string | undefined, now: number): void {
  const { id, choice } = video
  if (video.watched === JSON.stringify(choice.watch)) return
  const kept = watches.get({ who, id }, now)
  if (kept) choice.join(kept)
  const { watch } = choice
  const latest = kept && kept.at > watch.at ? kept : watch
  watches.set({ who, id, ticket }, { ...latest, lost: watch.lost }, now)
  video.watched = JSON.stringify(watch)
}

/** Tells followers and waiters what has changed. `ticketError` is set while the video needs a new ticket. */
export function announce(video: Video, signedOut: boolean, ticketError: LikeError | undefined): void {
  const { choice, count, likes, countError, followers, presumed } = video
  const { liked, pending, delayed, clickError, readError } = choice
  if (!pending) for (const done of video.waiters.splice(0)) done(clickError ?? !!liked)
  const total = count.shown(presumed && !pending ? presumed.liked : liked)
  const error = ticketError ?? [clickError, !signedOut && readError, countError].find((other): other is Error => !!other && !isOfTicket(other))
  const state: LikeState = { liked, total, stale: !!likes && (likes.stale || !!countError), pending, delayed, signedOut, error }
  for (const follower of [...followers]) {
    if (Object.entries(state).every(([name, value]) => follower.last?.[name as keyof LikeState] === value)) continue
    follower.last = state
    // A listener may throw, or call the Viewer, so it runs only after this work.
    queueMicrotask(() => followers.has(follower) && follower.changed(state))
  }
}
