import { Suspense, useEffect, useLayoutEffect, useRef, useState, type CSSProperties } from 'react'
import { useStore, useTitle } from '../hooks'
import { useServices } from '../services'
import type { Video } from '../types'
import { number } from '../format'
import { CountsTrouble } from './connections'
import { useCounts } from './counts'
import { LikeButton } from './like-button'
import { VideoChart } from './on-demand'
import { Share } from './share'
import { Thumbnail, WatchLink } from './video-media'
import { Back } from './view-link'
import { WindowNumber } from './window-number'

/** Everything about one video. */
export function VideoPage({ id }: { id: string }) {
  const services = useServices()
  const sheet = useRef<HTMLDivElement>(null)
  const [search, setSearch] = useState('')
  const [tz, setZone] = useState<string>()
  const listed = useStore(services.videos) !== undefined
  const long = useStore(services.api.more) > 0
  const lookedUp = useStore(services.catalog.videos).has(id)
  const failed = 'why' in useStore(services.api.health)
  const entry = services.videoOf(id)
  const known = entry !== undefined || (long ? lookedUp : listed)
  const title = services.titleOf(id)
  const video = { ...entry, id, title }
  useTitle(title)
  useEffect(() => services.live.look(id), [services, id])
  // Wait for the video's entry: a title that arrived later would push down the content below it.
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
          <Thumbnail video={video} />
          <div className="video-head">
            <VideoTitle video={video} />
            <LikeButton id={id} title={title} />
          </div>
          <VideoNumbers id={id} tz={tz} />
          <CountsTrouble />
        </div>
      </section>
      <section className="past video-past" aria-labelledby="past-title">
        <h2 id="past-title">Likes over time</h2>
        <Suspense>
          <VideoChart id={id} setSearch={setSearch} setZone={setZone} />
        </Suspense>
      </section>
      <Share id={id} search={search} />
    </>
  )
}

/** The title and the link. A long title is cut after three lines, and a button shows the rest. */
function VideoTitle({ video }: { video: Video }) {
  const heading = useRef<HTMLHeadingElement>(null)
  const [whole, setWhole] = useState(false)
  const [cut, setCut] = useState(false)
  useLayoutEffect(() => {
    const h1 = heading.current!
    // Tall letters overflow a little even if no line is hidden.
    const measure = () => setCut(h1.scrollHeight > h1.clientHeight + Number.parseFloat(getComputedStyle(h1).lineHeight) / 2)
    const observer = new ResizeObserver(measure)
    observer.observe(h1)
    measure()
    return () => observer.disconnect()
  }, [video.title])
  const toggle = () => {
    setWhole(!whole)
    setCut(true) // keeps the button, and so the focus, until the title is measured again
  }
  return (
    <div className="video-name">
      <h1 id="video-title" dir="auto" tabIndex={-1} ref={heading} data-whole={whole}>
        {video.title}
      </h1>
      <p>
        {(cut || whole) && (
          <button type="button" className="link" aria-expanded={whole} aria-controls="video-title" onClick={toggle}>
            {whole ? 'Shorten the title' : 'Whole title'}
          </button>
        )}
        <WatchLink video={video} />
      </p>
    </div>
  )
}

function VideoNumbers({ id, tz }: { id: string; tz: string | undefined }) {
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
          <WindowNumber key={row} row={row} counts={counts} connected={connected} seen heading="h2" tz={tz} />
        ))}
      </div>
    </div>
  )
}
