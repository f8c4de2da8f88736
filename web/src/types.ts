// This file parses the JSON messages of the gateway and the API. The member names match those in the Go programs.
// Nothing from outside is trusted: each reader returns undefined if a value is malformed, and
// ignores unknown members. The readers convert times to milliseconds since the epoch.

import { plain } from './format'

export const windowNames = ['1min', '5min', '10min'] as const
export type WindowName = (typeof windowNames)[number]
/** What a ranking can cover. */
export const periodNames = [...windowNames, '1h', '1d', '7d', 'all'] as const

/** A count of the half-open window [start, end), and how many likes were taken back in it. */
export type Bounded = { start: number; end: number; count: number; unlikes?: number | undefined }

type Counted = Pick<Bounded, 'count' | 'unlikes'>

/** Returns a window's likes minus its unlikes. It can be negative, since an unlike can take back an earlier like. */
export const gain = ({ count, unlikes = 0 }: Counted): number => count - unlikes

/** Returns a window's gain, or 0 for a loss. Counters show this, but charts show the loss. */
export const net = (counted: Counted): number => Math.max(0, gain(counted))

/** The running counts of a video: the value of a record in the running-counts topic. */
export type Live = { id: string; total: number; windows: Bounded[]; asOf: number }

/** The final count of a window, published once. */
export type Final = Bounded & { id: string; window: number; late: number; total: number }

/** An entry of the list of videos. `thumbnail` and `link` are unchecked: read them through Address.ofEntry. */
export type Video = { id: string; title: string; thumbnail?: string; link?: string }

/**
 * The page's configuration from the gateway. `windows` is in the order of windowNames. `generator` is true if
 * there is a like generator, `demo` if processors add likes, `viewers` if viewers are on, and `openViewers` if anybody may name any viewer.
 * `anonymous` is set if COUNTER_ANONYMOUS restricts likes. `needsKey` is set if the whole page needs a key, and
 * `rankingsNeedKey` if at least the rankings and the overview do. `tickets` is set if likes need a ticket, and is
 * 'all' if counts do too. The page has no tickets, and sends its key instead.
 */
export type Config = {
  api: string
  liveEvent: string
  windows: WindowConfig[]
  maxRooms: number
  generator: boolean
  demo?: true
  viewers?: true
  openViewers?: boolean
  anonymous?: 'single' | 'off'
  needsKey?: true
  rankingsNeedKey?: true
  tickets?: 'all' | 'likes'
}
export type WindowConfig = { event: string; ms: number }

/**
 * Whether the gateway's counts are up to date. asOf is the time up to which they are known to be
 * correct. It is undefined if there is no such time yet.
 */
export type FeedState = { stale: boolean; asOf: number | undefined; reason: string | undefined }

/** The most liked videos of a period. `window` is an index of periodNames. Likes before `since` may be missing. */
export type Trending = { window: number; start: number; end: number; since?: number; videos: Ranked[] }
/** The current window's ranking, and the previous window's ranking. Nothing precedes all time. */
export type Rankings = { now: Trending; last: Trending | undefined }
export type Ranked = { id: string; count: number; total: number }

type Members = Record<string, unknown>

const members = (value: unknown): Members => (typeof value === 'object' && value !== null ? (value as Members) : {})
const isText = (value: unknown): value is string => typeof value === 'string'
const isCount = (value: unknown): value is number => Number.isInteger(value) && (value as number) >= 0
// A total is below zero if more likes were taken back than sent. The page cannot cause that, but other API clients can.
const isTotal = (value: unknown): value is number => Number.isInteger(value)

function time(value: unknown): number {
  return isText(value) ? Date.parse(value) : Number.NaN
}

function readBounded(value: unknown): Bounded | undefined {
  const { start, end, count, unlikes } = members(value)
  const bounded = { start: time(start), end: time(end) }
  if (!isCount(count) || (unlikes !== undefined && !isCount(unlikes)) || !(bounded.end > bounded.start)) return undefined
  return { ...bounded, count, ...(unlikes === undefined ? {} : { unlikes }) }
}

export function readLive(value: unknown): Live | undefined {
  const { video_uid, total, windows, as_of } = members(value)
  const byName = members(windows)
  const read = windowNames.map((name) => readBounded(byName[name]))
  if (!isText(video_uid) || !isTotal(total) || read.includes(undefined) || Number.isNaN(time(as_of))) return undefined
  return { id: video_uid, total, windows: read as Bounded[], asOf: time(as_of) }
}

export function readFinal(value: unknown): Final | undefined {
  const { id, count, unlikes, type, window_start, window_end, late, total } = members(value)
  const bounded = readBounded({ start: window_start, end: window_end, count, unlikes })
  const window = windowNames.indexOf(type as WindowName)
  if (!isText(id) || !bounded || window < 0 || !isCount(late) || !isTotal(total)) return undefined
  return { id, ...bounded, window, late, total }
}

export function readVideos(value: unknown): Video[] | undefined {
  if (!Array.isArray(value)) return undefined
  const videos = value.map((v) => {
    const { unique_identifier: id, title, thumbnail, link } = members(v)
    if (!isText(id) || !isText(title)) return undefined
    return { id, title: plain(title) || plain(id) || 'Untitled', ...(isText(thumbnail) && { thumbnail }), ...(isText(link) && { link }) }
  })
  return videos.includes(undefined) ? undefined : (videos as Video[])
}

export function readConfig(value: unknown): Config | undefined {
  const { api, live_event, windows, max_rooms, generator, demo, viewers, anonymous, listings, tickets } = members(value)
  const read = windowNames.map((name) => {
    const found = Array.isArray(windows) ? windows.find((w) => members(w)['name'] === name) : undefined
    const { event, ms } = members(found)
    return isText(event) && isCount(ms) && ms > 0 ? { event, ms } : undefined
  })
  if (!isText(api) || !isText(live_event) || read.includes(undefined) || !isCount(max_rooms)) return undefined
  return {
    api,
    liveEvent: live_event,
    windows: read as WindowConfig[],
    maxRooms: max_rooms,
    generator: generator === true && anonymous !== 'off',
    ...(demo === true && { demo }),
    ...(isText(viewers) && { viewers: true }),
    openViewers: viewers === 'open',
    ...((anonymous === 'single' || anonymous === 'off') && { anonymous }),
    ...(listings === 'private' && { needsKey: true }),
    ...(isText(listings) && { rankingsNeedKey: true }),
    ...((tickets === 'all' || tickets === 'likes') && { tickets }),
  }
}

export function readFeedState(value: unknown): FeedState | undefined {
  const { stale, as_of, reason } = members(value)
  if (typeof stale !== 'boolean') return undefined
  const asOf = time(as_of)
  return { stale, asOf: Number.isNaN(asOf) ? undefined : asOf, reason: isText(reason) ? reason : undefined }
}

/** Returns the newest ranking that has videos. */
export function newestRanking(rankings: Rankings | undefined): Trending | undefined {
  return rankings && [rankings.now, rankings.last].find((r) => r && r.videos.length > 0)
}

/** Reads an answer that contains the rankings of the current and the previous window. */
export function readRankings(value: unknown): Rankings | undefined {
  const { window, now, last } = members(value)
  const read = { now: readTrending({ ...members(now), window }), last: readTrending({ ...members(last), window }) }
  return read.now && { now: read.now, last: read.last }
}

export function readTrending(value: unknown): Trending | undefined {
  const { window: name, start, end, complete_since, videos } = members(value)
  const window = periodNames.findIndex((each) => each === name)
  const read = Array.isArray(videos)
    ? videos.map((v) => {
        const { id, count, total, unlikes = 0 } = members(v)
        return isText(id) && isCount(count) && isCount(unlikes) && isTotal(total) ? { id, count: net({ count, unlikes }), total } : undefined
      })
    : [undefined]
  if (window < 0 || read.includes(undefined) || !(time(end) > time(start))) return undefined
  const since = time(complete_since)
  return { window, start: time(start), end: time(end), ...(since > 0 && { since }), videos: read as Ranked[] }
}
