import { memo, useEffect, useRef, type CSSProperties } from 'react'
import { useOnScreen } from '../hooks'
import { useServices } from '../services'
import type { Video } from '../types'
import { number, readable, shortTitle } from '../format'
import { useCounts } from './counts'
import { LikeButton } from './like-button'
import { RateChart } from './rate-chart'
import { Thumbnail, WatchLink } from './video-media'
import { VideoLink } from './view-link'
import { WindowNumber } from './window-number'

/** The prop `few` is true if the list is short. Every card of a short list is treated as being on screen. */
type Props = { video: Video; drawn: boolean; few: boolean }

/** Shows a video: its picture, its counts, and a heart to press. While the prop `drawn` is false, the card is empty. */
export const VideoCard = memo(function VideoCard({ video, drawn, few }: Props) {
  const { live } = useServices()
  const card = useRef<HTMLLIElement>(null)
  const onScreen = useOnScreen(card)
  const seen = onScreen || few
  useEffect(() => (seen ? live.look(video.id) : undefined), [live, seen, video.id])
  const title = shortTitle(video)
  return (
    <li className="card" ref={card} data-video={video.id}>
      {drawn && (
        <article aria-label={title}>
          <Thumbnail video={video} />
          <WatchLink video={video} />
          <div className="card-head">
            <h3 dir="auto" title={title} data-id={title === readable(video.id)}>
              <VideoLink id={video.id}>{title}</VideoLink>
            </h3>
            <LikeButton id={video.id} title={title} />
          </div>
          <Numbers id={video.id} seen={seen} />
        </article>
      )}
    </li>
  )
})

/** Draws a card's numbers even off screen, because screen readers need them. The chart is drawn only if `seen`. */
function Numbers({ id, seen }: { id: string; seen: boolean }) {
  const { live } = useServices()
  const { counts, connected, total, fresh } = useCounts(id)
  const text = number(total)
  return (
    <div className="numbers" data-stale={!fresh}>
      <div className="card-sum">
        <p className="total">
          <b data-total style={{ '--signs': text.length } as CSSProperties}>
            {text}
          </b>
          <span>{total === 1 ? 'like in all' : 'likes in all'}</span>
        </p>
        {seen && <RateChart history={live.historyOf(id)} />}
      </div>
      <div className="windows">
        {[0, 1, 2].map((row) => (
          <WindowNumber key={row} row={row} counts={counts} connected={connected} seen={seen} />
        ))}
      </div>
    </div>
  )
}
