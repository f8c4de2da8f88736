// The queries and answers of a gateway. They mirror its JSON, whose fields its page /docs explains.

export type WindowName = '1min' | '5min' | '10min'

/** The lengths of a history's entries: a window, an hour or a day. */
export type HistoryWindow = WindowName | '1h' | '1d'

/** What a ranking covers: a window, this hour, today, the last 7 or 30 days, or all time. */
export type TrendingWindow = HistoryWindow | '7d' | '30d' | 'all'

/** `tz` is the time zone of hours and days: a name such as Europe/Berlin, or an offset such as +05:30. By default, UTC. */
export type Zoned = { tz?: string }

/** `from` is inclusive, and `to` exclusive. A date such as '2026-12-01' means 00:00 in `tz`. */
export type Period = Zoned & { from?: Date | string; to?: Date | string }

/**
 * Selects rankings. By default, the window is one minute long, and a ranking has ten videos. `from` or `to` takes the
 * place of `window`. `prefix` ranks only the ids that begin with it, such as 'recipes/'. It ends with one of / : . |
 * and needs dates, or a window of at least an hour.
 */
export type TrendingQuery = Period & { window?: TrendingWindow; limit?: number; prefix?: string }

/**
 * The likes of a window, from `start` (inclusive) to `end` (exclusive). `unlikes` is the number of likes that were
 * taken back in that time.
 */
export type WindowCount = { count: number; unlikes?: number; start: string; end: string }

/**
 * The count of a window that has closed. `late` is the number of likes in this count that arrived after
 * their own minute had closed.
 */
export type FinalCount = WindowCount & { late: number; total: number }

/**
 * Counts are complete up to the time in `as_of`. `stale` is true while Kafka or the processors are unavailable or
 * lag behind.
 */
export type Freshness = { as_of: string | null; stale: boolean }

export type VideoCounts = {
  id: string
  total: number
  windows: Record<WindowName, { running: WindowCount; final: FinalCount | null }>
}

/** A video's past windows. Windows without likes are left out. Counts from before `complete_since` may be missing. */
export type History<W extends HistoryWindow = WindowName> = Freshness & {
  id: string
  window: W
  from: string
  to: string
  complete_since: string
  counts: FinalCount[]
}

/** The likes of a video's closed minutes between `from` and `to`, which are the bounds that the gateway used. */
export type Sum = Freshness & { id: string; from: string; to: string; complete_since: string; likes: number; unlikes?: number; late: number }

/**
 * Videos are ranked by `count` minus `unlikes`. Only a ranking of an hour or of days has `complete_since`. Likes from
 * before it may be missing.
 */
export type Ranking = {
  start: string
  end: string
  complete_since?: string
  videos: { id: string; count: number; unlikes?: number; total: number }[]
}

export type Totals = Freshness & { totals: Record<string, number> }
