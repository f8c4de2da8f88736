// This module gives the rankings of windows and of dates one shape.

import type { Freshness, Ranking, TrendingQuery } from './types.js'

type Both = { now: Ranking; last: Ranking }

/** A gateway's response or event. */
export type RankingResponse = Freshness & (Both | Ranking)

/** Returns the parameter `of`. Dates have no period before them. */
export const periodsOf = ({ from, to }: TrendingQuery) => (from || to ? 'now' : 'both')

/** Returns the parameter `window`. Dates take its place, and the gateway refuses both. */
export const windowOf = ({ window, from, to }: TrendingQuery) => (from || to ? undefined : window)

/** Returns the rankings of a response. */
export function rankingsOf(response: RankingResponse): Freshness & Both {
  if (!('videos' in response)) return response
  const { as_of, stale, ...now } = response
  return { now, last: { start: now.start, end: now.start, videos: [] }, as_of, stale }
}
