import { useEffect, useMemo, useRef, useState, type CSSProperties, type ReactNode } from 'react'
import { number } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { net } from '../types'
import { Note } from '../ui/note'
import { VideoLink } from '../ui/view-link'
import { useListing } from './hooks'
import { textOf, type Period } from './period'
import { describe, loadRanking, placesOf, whyEmpty } from './ranking'
import { SectionFilter } from './section-filter'
import { readable } from './sections'
import { searchOf, type Select } from './selection'
import { asText } from './spreadsheet'

type Props = { period: Period; section: string; tz: string; select: Select }

/** The hundred most liked videos of a period, in the whole site or in a section. */
export function MostLiked({ period, section, tz, select }: Props): ReactNode {
  const services = useServices()
  const { answer, trouble, busy } = useListing({ period, section, tz }, loadRanking)
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    // On a phone, the chart would hide the section that somebody has shared.
    const hidden = heading.current!.getBoundingClientRect().top > innerHeight / 2
    if (hidden && section && !answer) heading.current!.scrollIntoView()
  }, [])

  // The last ranking of the whole site keeps the other sections on offer while one is chosen.
  const [unfiltered, setUnfiltered] = useState(answer)
  if (answer && !answer.prefix && answer !== unfiltered) setUnfiltered(answer)
  const listed = useStore(services.videos)
  const ids = useMemo(
    () => [unfiltered?.videos, answer?.videos, listed].flatMap((videos) => videos?.map(({ id }) => id) ?? []),
    [unfiltered, answer, listed],
  )

  const videos = answer?.videos ?? []
  const search = answer && searchOf({ period: answer.period, section: '', tz: answer.moment.tz })
  const places = placesOf(videos.map(net))
  useStore(services.catalog.videos)
  useEffect(() => answer && services.ranked.set(answer.videos.map(({ id }) => id)), [services, answer])
  return (
    <section className="past most-liked" aria-labelledby="most-liked" aria-busy={busy}>
      <h2 id="most-liked" ref={heading}>
        Most liked
      </h2>
      <Note
        text={answer ? describe(answer) : 'Ranking the videos…'}
        trouble={trouble}
        file={['most-liked', answer && textOf(answer.period), ...(readable(answer?.prefix ?? '').match(/[\p{L}\p{M}\p{N}]+/gu) ?? [])].join('-')}
        rows={answer && [['id', 'likes'], ...videos.map((video) => [asText(video.id), net(video)])]}
      />
      <SectionFilter section={section} prefix={(!busy && answer?.prefix) || section} ids={ids} choose={(next) => select({ section: next })} />
      <div role="status">{answer && videos.length === 0 && <p className="empty">{whyEmpty(answer)}</p>}</div>
      <ol>
        {videos.map((video, i) => (
          <li key={video.id} value={places[i]} style={{ '--part': net(video) / net(videos[0]!) } as CSSProperties}>
            <span className="trending-title" dir="auto" title={video.id}>
              <VideoLink id={video.id} search={search}>
                {readable(services.titleOf(video.id))}
              </VideoLink>
            </span>
            <b>{number(net(video))}</b>
          </li>
        ))}
      </ol>
    </section>
  )
}
