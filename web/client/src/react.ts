import { createContext, useContext, useEffect, useState } from 'react'
import { LikeCounter, type Likes, type Trending, type TrendingQuery } from './index.js'

/** The LikeCounter that the hooks use. By default, it reads from the gateway at the page's own origin. */
export const LikeCounterContext = createContext(new LikeCounter())

/**
 * Returns the likes of videos in the order of the ids, and redraws when they change. An entry is undefined until that
 * video's likes are known. Example: const [cat, dog] = useLikes(['cat', 'dog'])
 */
export function useLikes(ids: readonly string[]): readonly (Likes | undefined)[] {
  const counter = useContext(LikeCounterContext)
  const [known, setKnown] = useState<ReadonlyMap<string, Likes>>(new Map())
  const list = JSON.stringify(ids) // the array may be new in each render; this string changes only with the ids
  useEffect(
    () => counter.follow(JSON.parse(list) as string[], (likes) => setKnown((all) => new Map(all).set(likes.id, likes))),
    [counter, list],
  )
  return ids.map((id) => known.get(id))
}

/**
 * Returns the most liked videos, and redraws when they change. The result is undefined until they are known.
 * Example: const trending = useTrending({ window: '10min', limit: 5 })
 */
export function useTrending({ window, limit }: TrendingQuery = {}): Trending | undefined {
  const counter = useContext(LikeCounterContext)
  const [known, setKnown] = useState<{ of: string; trending: Trending }>()
  const of = JSON.stringify({ window, limit }) // a string, because an object would be new in each render
  useEffect(
    () => counter.followTrending(JSON.parse(of) as TrendingQuery, (trending) => setKnown({ of, trending })),
    [counter, of],
  )
  return known?.of === of ? known.trending : undefined
}
