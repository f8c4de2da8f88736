import { useEffect, useRef, type CSSProperties } from 'react'
import { useStore, useTitle } from '../hooks'
import { useServices } from '../services'
import { number } from '../format'
import { CountsTrouble } from './connections'
import { useCounts } from './counts'
import { LikeButton } from './like-button'
import { PastChart } from './past-chart'
import { Picture } from './picture'
import { Share } from './share'
import { Back } from './view-link'
import { WindowNumber } from './window-number'

/** Everything about one video. */
export function VideoPage({ id }: { id: string }) {
  const services = useServices()
  const sheet = useRef<HTMLDivElement>(null)
  const known = useStore(services.videos) !== undefined
  const failed = 'why' in useStore(services.api.health)
  const title = services.titleOf(id)
  useTitle(title)
  useEffect(() => services.live.look(id), [services, id])
  // Wait for the list of videos: a title that arrived later would push down the content below it.
  if (!known && !failed) return null
  return (
    <>
      <section className="video" data-video={id} aria-labelledby="video-title">
        <div className="video-ways">
          <Back />
          {document.fullscreenEnabled && (
            <button type="button" className="link" onClick={() => void sheet.current!.requestFullscreen()}>
              Full screen
            </button>
          )}
        </div>
        <div className="video-sheet" ref={sheet}>
          <Picture id={id} />
          <div className="video-head">
            <h1 id="video-title" dir="auto" tabIndex={-1}>
              {title}
            </h1>
            <LikeButton id={id} title={title} />
          </div>
          <VideoNumbers id={id} />
          <CountsTrouble />
        </div>
      </section>
      <PastChart id={id} />
      <Share id={id} />
    </>
  )
}

function VideoNumbers({ id }: { id: string }) {
  const { counts, connected, total, fresh } = useCounts(id)
  const text = number(total)
  return (
    <div className="video-numbers" data-stale={!fresh}>
      <p className="video-total">
        <b data-total data-long={text.length > 9} style={{ '--signs': text.length } as CSSProperties}>
          {text}
        </b>
        <span>{total === 1 ? 'like in all' : 'likes in all'}</span>
      </p>
      <div className="windows">
        {[0, 1, 2].map((row) => (
          <WindowNumber key={row} row={row} counts={counts} connected={connected} seen heading="h2" />
        ))}
      </div>
    </div>
  )
}
