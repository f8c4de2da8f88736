import { useEffect, useState, type CSSProperties, type FocusEvent } from 'react'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { net, periodNames, windowNames, type Trending as Ranking } from '../types'
import type { Counts } from '../windows'
import { bounds, dayAndClock, length, number, reason } from '../format'
import { Choice } from './choice'
import { useCountsTime } from './now'
import { VideoLink } from './view-link'

const longer = ['Hour', 'Today', '7 days', 'All time']
const firstPlaces = 3 // how many places a narrow page shows at first; style/trending.css hides the others

/** The most liked videos of a window, an hour, a day, a week or all time. They need not be in the list of videos. */
export function Trending() {
  const services = useServices()
  const { trending, address, videos, live } = services
  const { windows } = useStore(address.config)
  const [row, setRow] = useState(2)
  const [whole, setWhole] = useState(false)
  const [held, hold] = useState<readonly string[]>()
  const newest = useStore(trending.list)
  useStore(videos)
  useStore(services.catalog.videos)
  const failure = useStore(trending.failure)
  const { at: now } = useCountsTime(true)
  useEffect(() => trending.start(row), [trending, row])

  const list = failure && newest?.row !== row ? undefined : newest
  // The counts that the gateway pushes are newer than the polled ranking. Use the pushed counts, so that the ranking
  // never lags behind the cards. But if the ranking is that of a past window, ignore the pushed counts, because they
  // belong to the current window.
  const pushedUntil = list && list.end > now ? now : Infinity
  const shownRow = list?.window ?? row
  const ranked = (list?.videos ?? [])
    .map((v) => ({ ...v, count: Math.max(v.count, pushed(live.newest(v.id), shownRow, pushedUntil)) }))
    .sort((a, b) => b.count - a.count)
  const most = ranked[0]?.count ?? 1
  // While the keyboard's focus is in the list, the videos keep their places, so that Enter opens the chosen one.
  const ids = held ?? ranked.map(({ id }) => id)
  const enter = ({ target }: FocusEvent) => target.matches(':focus-visible') && hold(ids)
  const leave = ({ currentTarget, relatedTarget }: FocusEvent) => {
    // If the whole window loses the focus, the link stays the active element.
    if (!currentTarget.contains(relatedTarget ?? document.activeElement)) hold(undefined)
  }
  const none = list && periodNames[list.window] === 'all' ? 'No video has a like yet.' : 'No likes in this time.'
  return (
    <aside className="trending" aria-labelledby="trending-title" data-whole={whole}>
      <div className="heading">
        <h2 id="trending-title">Most liked</h2>
        {ranked.length > firstPlaces && (
          <button type="button" className="link" aria-expanded={whole} onClick={() => setWhole(!whole)}>
            Top {whole ? firstPlaces : ranked.length}
          </button>
        )}
      </div>
      <Choice name="Period" options={[...windows.map((w) => length(w.ms)), ...longer]} chosen={row} choose={setRow} />
      <p className="quiet ranks-period">{list && period(list, now)}</p>
      <div className="ranks">
        {ids.length > 0 ? (
          <ol onFocus={enter} onBlur={leave}>
            {ids.map((id, place) => (
              // The key is the rank, not the video's id, so the rows stay where they are when the order changes.
              <Rank
                key={place}
                id={id}
                likes={ranked.find((v) => v.id === id)?.count}
                row={shownRow}
                now={pushedUntil}
                most={most}
                title={services.titleOf(id)}
              />
            ))}
          </ol>
        ) : (
          <p className="quiet">{failure ? `The ranking is not available: ${reason(failure)}.` : list && none}</p>
        )}
      </div>
    </aside>
  )
}

/** Says which time a ranking covers. `row` is the index of the length that the viewer chose. */
function period(ranking: Ranking & { row: number }, now: number): string {
  const { window, row, start, end, since = start } = ranking
  if (periodNames[window] === 'all') return window === row || ranking.videos.length === 0 ? 'of all time' : 'of all time; no recent likes'
  if (window !== row) return `in a longer window, ${bounds(ranking)}`
  if (window < windowNames.length) return `${end > now ? 'in the window' : 'in the last window,'} ${bounds(ranking)}`
  if (end > now) return `${since > start ? 'complete ' : ''}since ${dayAndClock(Math.max(since, start))}, to the last full minute`
  return `earlier: ${dayAndClock(start)} to ${dayAndClock(end)}${since > start ? `; complete since ${dayAndClock(since)}` : ''}`
}

/** `likes` is undefined if the video has left the ranking, and only the focus keeps it in the list. */
type RankProps = { id: string; likes: number | undefined; row: number; now: number; most: number; title: string }

/** Returns the running count that was pushed for the current window, or 0. */
function pushed({ running }: Counts, row: number, now: number): number {
  const w = running[row]
  return w && w.end > now ? net(w) : 0
}

/** A place in the list. Its count is updated at the same time as the count on the video's card. */
function Rank({ id, likes, row, now, most, title }: RankProps) {
  const { live } = useServices()
  const counts = useStore(live.of(id))
  const count = likes === undefined ? undefined : Math.max(likes, pushed(counts, row, now))
  return (
    <li style={{ '--part': Math.min(1, (count ?? 0) / most) } as CSSProperties}>
      <span className="trending-title" dir="auto" title={title}>
        <VideoLink id={id}>{title === id ? <LongId id={title} /> : title}</VideoLink>
      </span>
      <b>{number(count)}</b>
    </li>
  )
}

/** An id on one line. If it does not fit, it loses its middle, since paths often differ only in their ends. */
function LongId({ id }: { id: string }) {
  const letters = [...id]
  if (letters.length <= 24) return id
  return (
    <span className="long-id">
      <span>{letters.slice(0, -12).join('')}</span>
      {letters.slice(-12).join('')}
    </span>
  )
}
