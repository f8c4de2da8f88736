// The files that the page offers. Each has what the screen shows, in its time zone.

import { csv, type Download, type Rows } from '../csv'
import { readable } from '../format'
import { table, type History, type Slot } from '../past'
import { net } from '../types'
import { isPreset, textOf, type Moment, type Period } from './period'
import type { Ranked } from './ranking'
import type { Series } from './series'
import { asText } from './spreadsheet'
import { timestamp, unitName } from './words'
import { dayAt } from './zone'

/** Names a file by its kind, its period and its section or video: most-liked-2026-12-blog.csv. */
function download(kind: string, { period, moment }: { period: Period; moment: Moment }, subject: string, rows: Rows): Download {
  const when = isPreset(period) ? `${textOf(period)}-until-${dayAt(moment.now, moment.tz)}` : textOf(period)
  const words = subject ? (readable(subject).match(/[\p{L}\p{M}\p{N}]+/gu) ?? ['part']) : []
  return { name: `${[kind, when, ...words].join('-')}.csv`, text: csv(rows) }
}

/** The present windows of a video, which its history lacks. */
type Video = { id: string; open: History['counts'] }

/** Has a row for each bar that has begun. That of a video also has its total, and says which bars can still change. */
export function chartFile(series: Series & { prefix?: string }, shown: readonly Slot[], video?: Video): Download {
  const { history, unit, moment: { tz, pane } } = series
  const written = (at: number): string => timestamp(at, tz).slice(0, unit === 'pane' || pane < 60_000 && unit === 'tenPanes' ? undefined : -':00'.length)
  const rows = table(shown, { ...history, counts: [...history.counts, ...(video?.open ?? [])] }).flatMap((row, i) => {
    const { is } = shown[i]!
    return is === 'future' ? [] : [[written(row.start), row.count, row.unlikes, row.gain, ...(video ? [row.total, is] : [])]]
  })
  const head = [`start (${tz})`, 'likes', 'unlikes', 'net', ...(video ? ['total', 'state'] : [])]
  return download(`likes-per-${unitName(unit, pane).replaceAll(' ', '-')}`, series, video?.id ?? series.prefix ?? '', [head, ...rows])
}

/** `titleOf` returns nothing for a video that the list lacks. */
export function rankingFile(ranked: Ranked, titleOf: (id: string) => string | undefined): Download {
  const rows = ranked.videos.map((video) => {
    const title = titleOf(video.id)
    return [asText(video.id), net(video), title ? asText(title) : '']
  })
  return download('most-liked', ranked, ranked.prefix ?? '', [['id', 'likes', 'title'], ...rows])
}
