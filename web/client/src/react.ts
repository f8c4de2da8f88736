import { createContext, useContext, useEffect, useRef, useState } from 'react'
import { listOf, type ErrorListener, type VideoId, type VideoIds } from './ids.js'
import { LikeCounter, type Likes, type Trending, type TrendingQuery } from './index.js'
import { logOnce } from './log.js'
import type { InitialState, LikeError, LikeState, Viewer } from './viewer.js'

export type { LikeButtonProps, LikeCounterProps } from '../frameworks.js'

/** The LikeCounter that the hooks use. By default, it reads from the gateway at the page's own origin. */
export const LikeCounterContext = createContext(new LikeCounter())

/** `failed` is that of LikeCounter.follow. `tickets` has the videos' tickets, by id. */
export type LikesOptions = { failed?: ErrorListener; tickets?: Readonly<Record<string, string | null | undefined>> }

/**
 * Returns the likes of videos in the order of the ids, and redraws when they change. An entry is undefined until that
 * video's likes are known. The second argument may also be `failed` alone.
 * Example: const [cat, dog] = useLikes(['cat', 'dog'])
 */
export function useLikes(ids: VideoIds, options: LikesOptions | ErrorListener = {}): readonly (Likes | undefined)[] {
  const { failed = (error) => console.error(error), tickets }: LikesOptions = typeof options === 'function' ? { failed: options } : options
  const counter = useContext(LikeCounterContext)
  const [known, setKnown] = useState<ReadonlyMap<string, Likes>>(new Map())
  const list = listOf(ids)
  const names = list.map(String)
  // The arguments may be new in each render. The subscription changes only with the ids.
  const newest = useRef({ list, failed })
  useEffect(() => {
    newest.current = { list, failed }
    for (const [id, ticket] of Object.entries(tickets ?? {})) counter.setTicket(id, ticket)
  })
  useEffect(() => {
    const changed = (likes: Likes) => setKnown((all) => new Map(all).set(likes.id, likes))
    return counter.follow(newest.current.list, changed, (error, id) => newest.current.failed(error, id))
  }, [counter, JSON.stringify(names)])
  return names.map((id) => known.get(id))
}

/** Keeps an invalid Date for the gateway to refuse. JSON would write null, which selects another period. */
const dateText = (date: TrendingQuery['from']) => (date instanceof Date ? (date.toJSON() ?? String(date)) : date)

/**
 * Returns the most liked videos, and redraws when they change. The result is undefined until they are known.
 * Example: const trending = useTrending({ window: '10min', limit: 5 })
 */
export function useTrending({ window, limit, tz, from, to, prefix }: TrendingQuery = {}): Trending | undefined {
  const counter = useContext(LikeCounterContext)
  const [known, setKnown] = useState<{ of: string; trending: Trending }>()
  // An object would be new in each render.
  const of = JSON.stringify({ window, limit, tz, from: dateText(from), to: dateText(to), prefix })
  useEffect(
    () => counter.followTrending(JSON.parse(of) as TrendingQuery, (trending) => setKnown({ of, trending })),
    [counter, of],
  )
  return known?.of === of ? known.trending : undefined
}

/**
 * Returns what a like button shows, and redraws when that changes. `toggle` does nothing for a viewer who is signed
 * out, and its failures arrive in `error`. `liked` and `total` are what the server knew; they are shown until the
 * counter answers. `ticket` is the video's ticket.
 * Example: const { liked, total, toggle } = useLikeButton(viewer, 'cat')
 */
export function useLikeButton(viewer: Viewer, id: VideoId, { ticket, ...initial }: InitialState & { ticket?: string | null | undefined } = {}): LikeState & { toggle: () => void } {
  useEffect(() => viewer.counter.setTicket(id, ticket), [viewer, id, ticket])
  const [known, setKnown] = useState<{ viewer: Viewer; id: VideoId; state: LikeState }>()
  useEffect(() => viewer.follow(id, (state) => setKnown({ viewer, id, state }), { initial }), [viewer, id])
  const state = known?.viewer === viewer && known.id === id ? known.state : { ...unknown, liked: initial.liked, total: initial.total }
  const explain = ({ remedy }: LikeError) => remedy && logOnce('warn', remedy)
  return { ...state, toggle: () => void viewer.toggle(id).catch(explain) }
}

const unknown: LikeState = { liked: undefined, total: undefined, stale: false, pending: false, signedOut: false, error: undefined }
