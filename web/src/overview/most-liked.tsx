import { useEffect, type CSSProperties } from 'react'
import type { Freshness, Ranking } from '../../client/src/gateway'
import { asText } from '../csv'
import { dayAndClock, number } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { net } from '../types'
import { Choice } from '../ui/choice'
import { Note } from '../ui/note'
import { VideoLink } from '../ui/view-link'
import { useKeptChoice, useListing, type Get } from './hooks'

const windows = ['1d', '7d', '30d', 'all']
const names = ['Today', '7 days', '30 days', 'All time']

const load = (get: Get, window: string) => get<Ranking & Freshness>('videos/trending', { window, limit: '100' })

/** The hundred most liked videos of a period. */
export function MostLiked() {
  const services = useServices()
  const [chosen, choose] = useKeptChoice('overview-ranking', windows, 1)
  const window = windows[chosen]!
  const { answer, trouble } = useListing(window, load)
  const videos = answer?.videos ?? []
  useStore(services.videos)
  useStore(services.catalog.videos)
  useEffect(() => answer && services.ranked.set(answer.videos.map(({ id }) => id)), [services, answer])
  return (
    <section className="past most-liked" aria-labelledby="most-liked" aria-busy={!answer && !trouble}>
      <div className="heading">
        <h2 id="most-liked">Most liked</h2>
        <Choice name="Period" options={names} chosen={chosen} choose={choose} />
      </div>
      <Note
        text={answer ? period(answer) : 'Ranking the videos…'}
        trouble={trouble}
        file={`most-liked-${window}`}
        rows={answer && [['id', 'likes'], ...videos.map((video) => [asText(video.id), net(video)])]}
      />
      {answer && videos.length === 0 && (
        <p className="empty">{window === 'all' ? 'No video has a like yet.' : 'No likes are known in this time. A new like appears in about a minute.'}</p>
      )}
      <div className="trending">
        <ol>
          {videos.map((video) => (
            <li key={video.id} style={{ '--part': net(video) / net(videos[0]!) } as CSSProperties}>
              <span className="trending-title" dir="auto" title={video.id}>
                <VideoLink id={video.id}>{services.titleOf(video.id)}</VideoLink>
              </span>
              <b>{number(net(video))}</b>
            </li>
          ))}
        </ol>
      </div>
    </section>
  )
}

function period({ start, complete_since, stale, as_of }: Ranking & Freshness): string {
  if (!complete_since) return 'Totals, with imported likes.'
  const [from, since] = [Date.parse(start), Date.parse(complete_since)]
  if (since > from) return `Likes before ${dayAndClock(since)} may be missing.`
  return `Likes since ${dayAndClock(from)}${stale && as_of ? `, as of ${dayAndClock(Date.parse(as_of))}` : ''}.`
}
