import { useEffect, type CSSProperties, type ReactNode } from 'react'
import { number, readable } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { net } from '../types'
import { Note } from '../ui/note'
import { VideoLink } from '../ui/view-link'
import { rankingFile } from './files'
import { describe, placesOf, whyEmpty, type Ranked } from './ranking'
import { searchOf } from './selection'

type Props = { answer: Ranked | undefined; trouble: string | undefined; busy: boolean }

/** The hundred most liked videos of a period, in the whole site or in a section. */
export function MostLiked({ answer, trouble, busy }: Props): ReactNode {
  const services = useServices()
  const videos = answer?.videos ?? []
  const search = answer && searchOf({ period: answer.period, section: '', tz: answer.moment.tz })
  const places = placesOf(videos.map(net))
  useStore(services.catalog.videos)
  useStore(services.videos)
  useEffect(() => answer && services.ranked.set(answer.videos.map(({ id }) => id)), [services, answer])
  return (
    <section className="past most-liked" aria-labelledby="most-liked" aria-busy={busy}>
      <h2 id="most-liked">Most liked</h2>
      <Note
        text={answer ? describe(answer) : 'Ranking the videos…'}
        trouble={trouble}
        file={answer && rankingFile(answer, (id) => services.videoOf(id)?.title)}
      />
      <div role="status">{answer && videos.length === 0 && <p className="empty">{whyEmpty(answer)}</p>}</div>
      <ol>
        {videos.map((video, i) => (
          <li key={video.id} value={places[i]} style={{ '--part': net(video) / net(videos[0]!) } as CSSProperties}>
            <span className="trending-title" dir="auto" title={video.id} data-id={services.titleOf(video.id) === readable(video.id)}>
              <VideoLink id={video.id} search={search}>
                {services.titleOf(video.id)}
              </VideoLink>
            </span>
            <b>{number(net(video))}</b>
          </li>
        ))}
      </ol>
    </section>
  )
}
