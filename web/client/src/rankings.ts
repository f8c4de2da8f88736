// This module gives the rankings of windows and of dates one shape.

import type { Freshness, Ranking, TrendingQuery } from './types.js'

type Both = { now: Ranking; last: Ranking }

/** A gateway's response or event. It has `from` and `prefix` if the gateway has applied dates and a prefix. */
export type RankingResponse = Freshness & (Both | Ranking) & { from?: string; prefix?: string }

/** Returns the parameter `of`. Dates have no period before them. */
export const periodsOf = ({ from, to }: TrendingQuery) => (from || to ? 'now' : 'both')

/** Returns the parameter `window`. Dates take its place, and the gateway refuses both. */
export const windowOf = ({ window, from, to }: TrendingQuery) => (from || to ? undefined : window)

/** Reports whether a response is for a query. An older gateway ignores dates and prefixes, and ranks something else. */
export const matches = ({ from, to, prefix }: TrendingQuery, response: RankingResponse): boolean =>
  (!(from || to) || 'from' in response) && (!prefix || 'prefix' in response)

/** Returns the rankings of a response. It throws a RangeError if they are not those of the query. */
export function rankingsOf(query: TrendingQuery, response: RankingResponse): Freshness & Both {
  if (!matches(query, response)) throw new RangeError('like counter: upgrade the gateway to rank by dates or prefix')
  if (!('videos' in response)) return response
  const { as_of, stale, ...now } = response
  return { now, last: { start: now.start, end: now.start, videos: [] }, as_of, stale }
}
