import { useEffect, useState, type CSSProperties } from 'react'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { places } from '../trending'
import { net, type Ranked } from '../types'
import { windowAt, type Counts } from '../windows'
import { bounds, length, number } from '../format'
import { Choice } from './choice'
import { useCountsTime } from './now'
import { VideoLink } from './view-link'

/**
 * The most liked videos of the current window. If that window has no likes, the list falls back on the previous window,
 * then on longer windows, and then on the totals.
 */
export function Trending() {
  const services = useServices()
  const { trending, address, videos, live } = services
  const { windows } = useStore(address.config)
  const [row, setRow] = useState(2)
  const list = useStore(trending.list)
  const known = useStore(videos)
  const more = useStore(services.api.more)
  useStore(services.catalog.videos)
  const failing = useStore(trending.failing)
  const { at: now } = useCountsTime(true)
  useEffect(() => trending.start(row), [trending, row])

  const ranking = list && 'window' in list ? list : undefined
  const running = ranking !== undefined && ranking.end > now
  const shownRow = ranking?.window ?? row
  // The counts that the gateway pushes are newer than the polled ranking. Use the pushed counts, so that the ranking
  // never lags behind the cards. But if the ranking is that of a past window, ignore the pushed counts, because they
  // belong to the current window.
  const pushedUntil = running ? now : Infinity
  const ranked = (list?.videos ?? [])
    .map((v) => ({ ...v, count: Math.max(v.count, pushed(live.newest(v.id), shownRow, pushedUntil)) }))
    .sort((a, b) => b.count - a.count)
  const most = ranked[0]?.count ?? 1
  const among = more > 0 ? ` among the first ${number(known?.length)} videos` : ''
  let period = `in the window ${bounds(windowAt(now, windows[row]!.ms))}`
  if (ranking && ranking.window !== ranking.row) period = `in a longer window, ${bounds(ranking)}`
  else if (ranking) period = `${running ? 'in the window' : 'in the last window,'} ${bounds(ranking)}`
  else if (ranked.length > 0) period = `of all time${among}; no recent likes`
  const compared = list !== undefined && 'among' in list && list.among > 0 && more === 0
  const none = compared ? 'None of these videos has a like yet.' : 'No recent likes.'
  return (
    <aside className="trending" aria-labelledby="trending-title">
      <div className="heading">
        <h2 id="trending-title">Most liked</h2>
        <Choice name="Window" options={windows.map((w) => length(w.ms))} chosen={row} choose={setRow} />
      </div>
      <p className="quiet">{period}</p>
      {/* Reserve the full height from the start, so that nothing below moves when a window begins. */}
      <div className="ranks" style={{ '--places': Math.min(places, Math.max(known?.length ?? 0, 1)) } as CSSProperties}>
        {ranked.length > 0 ? (
          <ol>
            {ranked.map((v, place) => (
              // The key is the rank, not the video's id, so the rows stay where they are when the order changes.
              <Rank key={place} ranked={v} row={shownRow} now={pushedUntil} most={most} title={services.titleOf(v.id)} />
            ))}
          </ol>
        ) : (
          <p className="quiet">
            {failing ? 'The gateway does not answer at the moment.' : list && none}
          </p>
        )}
      </div>
    </aside>
  )
}

type RankProps = { ranked: Ranked; row: number; now: number; most: number; title: string }

/** Returns the running count that was pushed for the current window, or 0. */
function pushed({ running }: Counts, row: number, now: number): number {
  const w = running[row]
  return w && w.end > now ? net(w) : 0
}

/** A place in the list. Its count is updated at the same time as the count on the video's card. */
function Rank({ ranked, row, now, most, title }: RankProps) {
  const { live } = useServices()
  const count = Math.max(ranked.count, pushed(useStore(live.of(ranked.id)), row, now))
  return (
    <li style={{ '--part': Math.min(1, count / most) } as CSSProperties}>
      <span className="trending-title" dir="auto" title={title}>
        <VideoLink id={ranked.id}>{title}</VideoLink>
      </span>
      <b>{number(count)}</b>
    </li>
  )
}
