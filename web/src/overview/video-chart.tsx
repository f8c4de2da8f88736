import { useEffect, useMemo, type ReactNode } from 'react'
import type { Rows } from '../csv'
import { number } from '../format'
import { useStore } from '../hooks'
import { sum, table, type Slot } from '../past'
import { useServices } from '../services'
import { Note } from '../ui/note'
import { useCountsTime } from '../ui/now'
import { caption, mayLack } from './captions'
import { Chart } from './chart'
import { useListing } from './hooks'
import { isShort, type Period } from './period'
import { Opening, PeriodFrame } from './period-frame'
import { searchOf, selectionOfVideo, useSelection, type Select, type Selected, type Selection } from './selection'
import { limitsOf, windowOf, type Series } from './series'
import { finalUntil, loadVideo, openingOfVideo, videoBars } from './video'

const read = (): Selection => selectionOfVideo(location.search)

/**
 * The likes of a video in the period of the address. A plain address stays plain until the visitor chooses one.
 * `setSearch` gets the query that a link to this period needs.
 */
export function VideoChart({ id, setSearch }: { id: string; setSearch: (search: string) => void }): ReactNode {
  const { selection, select, open } = useSelection(read)
  const { tz } = selection
  useEffect(() => setSearch(read().period ? searchOf(selection) : ''), [selection, setSearch])
  return (
    <PeriodFrame selection={selection} select={select} opening={<PlainAddress id={id} tz={tz} open={open} />}>
      {(period) => <Likes id={id} period={period} tz={tz} select={select} />}
    </PeriodFrame>
  )
}

function PlainAddress({ id, tz, open }: { id: string; tz: string; open: Selected['open'] }): ReactNode {
  return <Opening {...useListing({ id, tz }, openingOfVideo)} open={open} />
}

function Likes({ id, period, tz, select }: { id: string; period: Period; tz: string; select: Select }): ReactNode {
  const { live, address } = useServices()
  const pane = useStore(address.config).windows[0]!.ms
  const counts = useStore(live.of(id))
  const { at: now } = useCountsTime(true)
  const { answer, version = 0, trouble, busy } = useListing({ id, period, tz }, loadVideo, finalUntil(counts, period, { now, tz, pane }))
  const series = answer?.id === id ? answer : undefined // the last answer may be that of another video

  // While the counts stand still, the axis follows the history, which knows nothing before its own start.
  const axisTime = Math.max(now - (now % pane), series?.moment.now ?? 0)
  const limits = useMemo(() => series && limitsOf(series, axisTime), [series, axisTime])
  const shown = series && limits && videoBars(limits, series, { counts, now, requestedAfter: version })
  return (
    <div className="video-likes" aria-busy={busy}>
      <dl>
        <dt>{shown && mayLack(series, shown) ? 'Likes on record' : 'Likes in this period'}</dt>
        <dd>{number(shown && sum(shown))}</dd>
      </dl>
      {shown ? <Chart series={series} shown={shown} select={select} /> : <div className="no-plot" />}
      <Note
        text={shown ? caption(series, shown) : 'Reading the counts…'}
        trouble={trouble}
        file={series ? fileName(id, series) : ''}
        rows={shown && rowsOf(series, shown)}
      />
    </div>
  )
}

function fileName(id: string, { unit }: Series): string {
  return `likes-${id.replace(/[^\p{L}\p{M}\p{Nd}.-]/gu, '_')}-${isShort(unit) || unit === 'day' ? windowOf(unit) : unit}`
}

/** Returns the columns of the gateway's own CSV, with a row for each bar that has begun. */
function rowsOf({ history }: Series, shown: readonly Slot[]): Rows {
  const instant = (at: number): string => new Date(at).toISOString().replace('.000', '')
  const begun = table(shown, history).filter((_, i) => shown[i]!.is !== 'future')
  return [
    ['start', 'end', 'count', 'late', 'total', 'unlikes'],
    ...begun.map((bar) => [instant(bar.start), instant(bar.end), bar.count, bar.late, bar.total, bar.unlikes]),
  ]
}
