// What a Viewer knows of one video, how it keeps that for the next page, and how it announces it. Nothing here sends a
// request. These are functions, since the names of methods would stay in the minified scripts.

import { Choice } from './choice.js'
import { Count, type Held } from './count.js'
import type { Total } from './follow.js'
import type { Outbox, Shelf, Unsent } from './kept.js'
import type { LikeError } from './like-error.js'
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
  /** True while a click could not be sent, and is tried again. */
  delayed?: boolean
  signedOut: boolean
  /** Why the last click was taken back, or why `liked` or `total` cannot be read. */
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
  since: number // when the video appeared, and its total was requested
  held?: string // what this tab has kept of the count, as JSON
}

export const newVideo = (id: string): Video =>
  ({ id, choice: new Choice(Math.random), count: new Count(), since: Date.now(), followers: new Set(), waiters: [] })

/** Returns when the total must include the last click; never, while nobody sees it. */
export const recountAt = ({ count, followers }: Video): number => (!page?.hidden && [...followers].some(({ counts }) => counts) ? count.due : Infinity)

/** Reports whether the total keeps itself up to date. */
export const isLive = ({ followers }: Video): boolean => [...followers].some(({ counts, live }) => counts && live)

/** Takes over the count that another page or tab has kept for a viewer. */
export function recall(video: Video, shelf: Shelf, who: string | null | undefined): void {
  const held = shelf.get<Held & { who: string }>(video.id)
  if (held && held.who === who && video.since < held.until) video.count.resume(held)
}

/** Keeps the count for the next page, for as long as it is held. */
export function storeCount(video: Video, shelf: Shelf, who: string | null | undefined, now: number): void {
  const { held } = video.count
  const kept = who && held ? { who, ...held } : undefined
  if (video.held === JSON.stringify(kept)) return
  video.held = JSON.stringify(kept)
  shelf.set(video.id, kept && { ...kept, until: Math.min(kept.until, now + keptFor) })
}

/** Makes the outbox agree with the click. */
export function storeClick(video: Video, outbox: Outbox, who: string | undefined): void {
  const click = video.choice.unsent
  if (click === video.unsent?.click && (!click || who === video.unsent?.who)) return
  if (video.unsent) outbox.remove(video.unsent)
  video.unsent = click && { who, id: video.id, click }
  video.handedOver = video.unsent && outbox.put(video.unsent)
}

/** Tells followers and waiters what has changed. */
export function announce(video: Video, signedOut: boolean): void {
  const { choice, count, likes, countError, followers } = video
  const { liked, pending, delayed, clickError, readError } = choice
  if (!pending) for (const done of video.waiters.splice(0)) done(clickError ?? !!liked)
  const total = count.shown(liked)
  const error = clickError ?? (signedOut ? undefined : readError) ?? countError
  const state: LikeState = { liked, total, stale: !!likes && (likes.stale || !!countError), pending, delayed, signedOut, error }
  for (const follower of [...followers]) {
    if (Object.entries(state).every(([name, value]) => follower.last?.[name as keyof LikeState] === value)) continue
    follower.last = state
    // A listener may throw, or call the Viewer, so it runs only after this work.
    queueMicrotask(() => followers.has(follower) && follower.changed(state))
  }
}
