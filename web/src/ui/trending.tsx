import { useCallback, useEffect, useState, useSyncExternalStore, type CSSProperties, type FocusEvent } from 'react'
import { mostLiked } from '../failures'
import { useSelected, useStore } from '../hooks'
import { useServices } from '../services'
import { likesOf } from '../trending'
import { periodNames, windowNames, type Trending as Ranking } from '../types'
import { bounds, dayAndClock, length, number, past, readable } from '../format'
import { useCountsTime } from './now'
import { VideoLink } from './view-link'

const longer = ['Hour', 'Today', '7 days', 'All time']
const firstPlaces = 3 // how many places a narrow page shows at first; style/trending.css hides the others

/** The most liked videos of a window, an hour, a day, a week or all time. They need not be in the list of videos. */
export function Trending() {
  const services = useServices()
  const { trending, address, videos } = services
  const { windows } = useStore(address.config)
  const row = useStore(trending.row)
  const [whole, setWhole] = useState(false)
  const [held, hold] = useState<readonly string[]>()
  const newest = useStore(trending.list)
  useStore(videos)
  useStore(services.catalog.videos)
  const failure = useSelected(services.failures.all, (all) => all.get(mostLiked))
  const { at: now } = useCountsTime(true)
  useEffect(() => trending.start(row), [trending, row])

  const list = failure && newest?.row !== row ? undefined : newest
  const ranked = useRanked(list)
  const most = ranked[0]?.count ?? 1
  // While the keyboard's focus is in the list, the videos keep their places, so that Enter opens the chosen one.
  const ids = held ?? ranked.map(({ id }) => id)
  const enter = ({ target }: FocusEvent) => target.matches(':focus-visible') && hold(ids)
  const leave = ({ currentTarget, relatedTarget }: FocusEvent) => {
    // If the whole window loses the focus, the link stays the active element.
    if (!currentTarget.contains(relatedTarget ?? document.activeElement)) hold(undefined)
  }
  const search = list && searchOf(list, now)
  const none = list && periodNames[list.window] === 'all' ? 'No video has a like yet.' : 'No likes in this time.'
  return (
    <aside className="trending" aria-labelledby="trending-title" data-whole={whole} data-stale={Boolean(failure)}>
      <div className="heading">
        <h2 id="trending-title">Most liked</h2>
        <select aria-label="Period" value={row} onChange={(event) => trending.row.set(event.currentTarget.selectedIndex)}>
          {[...windows.map((w) => length(w.ms)), ...longer].map((name, i) => (
            <option key={name} value={i}>
              {name}
            </option>
          ))}
        </select>
      </div>
      <div className="quiet ranks-period">
        <p>{list && (failure ? `not updated since ${past(trending.answeredAt, Date.now())}` : period(list, now))}</p>
        {ranked.length > firstPlaces && (
          <button type="button" className="link" aria-expanded={whole} onClick={() => setWhole(!whole)}>
            Top {whole ? firstPlaces : ranked.length}
          </button>
        )}
      </div>
      <div className="ranks">
        {ids.length > 0 ? (
          <ol onFocus={enter} onBlur={leave}>
            {ids.map((id, place) => (
              // The key is the rank, not the video's id, so the rows stay where they are when the order changes.
              <Rank key={place} id={id} count={ranked.find((video) => video.id === id)?.count} most={most} title={services.titleOf(id)} search={search} />
            ))}
          </ol>
        ) : (
          <p className="quiet">{failure ? `The ranking is not available: ${failure}.` : list && none}</p>
        )}
      </div>
    </aside>
  )
}

/** Returns a ranking's videos with the counts that their cards show, in the order of those counts. */
function useRanked(list: Ranking | undefined): { id: string; count: number }[] {
  const { live } = useServices()
  const subscribe = useCallback((notify: () => void) => {
    const stops = list?.videos.map(({ id }) => live.of(id).subscribe(notify))
    return () => stops?.forEach((stop) => stop())
  }, [list, live])
  const counted = () => list?.videos.map((video) => ({ id: video.id, count: likesOf(video, list, live.of(video.id).get()) })) ?? []
  useSyncExternalStore(subscribe, () => counted().map(({ count }) => count).join())
  return counted().sort((a, b) => b.count - a.count)
}

/** Says which time a ranking covers. `row` is the index of the length that the viewer chose. */
function period(ranking: Ranking & { row: number }, now: number): string {
  const { window, row, start, end, since = start } = ranking
  if (periodNames[window] === 'all') return window === row ? 'of all time' : ranking.videos.length > 0 ? 'of all time; no recent likes' : ''
  if (window !== row) return `in a longer window, ${bounds(ranking)}`
  if (window < windowNames.length) return `${end > now ? 'in the window' : 'in the last window,'} ${bounds(ranking)}`
  if (end > now) return `${since > start ? 'complete ' : ''}since ${dayAndClock(Math.max(since, start))}, to the last full minute`
  return `earlier: ${dayAndClock(start)} to ${dayAndClock(end)}${since > start ? `; complete since ${dayAndClock(since)}` : ''}`
}

/** Returns the query with which a video's page shows a ranking's period, if it offers that. */
function searchOf({ window, end }: Ranking, now: number): string | undefined {
  const name = periodNames[window]
  const offered = name === 'all' || ((name === '1d' || name === '7d') && end > now)
  return offered ? `?period=${name}` : undefined
}

type RankProps = { id: string; count: number | undefined; most: number; title: string; search: string | undefined }

/** A place in the list. It has no count if the focus keeps a video that has left the ranking. */
function Rank({ id, count, most, title, search }: RankProps) {
  return (
    <li style={{ '--part': Math.min(1, (count ?? 0) / most) } as CSSProperties}>
      <span className="trending-title" dir="auto" title={title}>
        <VideoLink id={id} search={search}>
          {title === readable(id) ? <LongId id={title} /> : title}
        </VideoLink>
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
