import { useEffect, useMemo, type ReactNode } from 'react'
import { number } from '../format'
import { useStore } from '../hooks'
import { sum } from '../past'
import { useServices } from '../services'
import { Note } from '../ui/note'
import { useCountsTime } from '../ui/now'
import { caption, mayLack } from './captions'
import { Chart } from './chart'
import { chartFile } from './files'
import { useListing } from './hooks'
import type { Period } from './period'
import { Opening, PeriodFrame } from './period-frame'
import { searchOf, selectionOfVideo, useSelection, type Select, type Selected, type Selection } from './selection'
import { limitsOf } from './series'
import { finalUntil, loadVideo, openCounts, openingOfVideo, videoBars } from './video'
import { isZone } from './zone'

const read = (): Selection => selectionOfVideo(location.search)

type Props = { id: string; setSearch: (search: string) => void; setZone: (tz: string | undefined) => void }

/**
 * The likes of a video in the period of the address. A plain address stays plain until the visitor chooses one.
 * `setSearch` gets the query that a link to this period needs, and `setZone` the address's time zone.
 */
export function VideoChart({ id, setSearch, setZone }: Props): ReactNode {
  const { selection, select, open } = useSelection(read)
  const { tz } = selection
  useEffect(() => setSearch(read().period ? searchOf(selection) : ''), [selection, setSearch])
  useEffect(() => setZone(isZone(tz) ? tz : undefined), [tz, setZone])
  return (
    <PeriodFrame selection={selection} select={select} opening={<PlainAddress id={id} tz={tz} open={open} />}>
      {(period) => <Likes id={id} period={period} tz={tz} select={select} />}
    </PeriodFrame>
  )
}

function PlainAddress({ id, tz, open }: { id: string; tz: string; open: Selected['open'] }): ReactNode {
  return <Opening {...useListing('The chart', { id, tz }, openingOfVideo)} open={open} />
}

function Likes({ id, period, tz, select }: { id: string; period: Period; tz: string; select: Select }): ReactNode {
  const { live, address } = useServices()
  const pane = useStore(address.config).windows[0]!.ms
  const counts = useStore(live.of(id))
  const { at: now } = useCountsTime(true)
  const { answer, version = 0, trouble, busy } = useListing('The chart', { id, period, tz }, loadVideo, finalUntil(counts, period, { now, tz, pane }))
  const series = answer?.id === id ? answer : undefined // the last answer may be that of another video

  // While the counts stand still, the axis follows the history, which knows nothing before its own start.
  const axisTime = Math.max(now - (now % pane), series?.moment.now ?? 0)
  const limits = useMemo(() => series && limitsOf(series, axisTime), [series, axisTime])
  const pushed = { counts, now, requestedAfter: version }
  const shown = series && limits && videoBars(limits, series, pushed)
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
        file={shown && chartFile(series, shown, { id, open: openCounts(series, pushed) })}
      />
    </div>
  )
}
