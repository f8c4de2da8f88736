import { useEffect, useRef, useState } from 'react'
import '../../client/src/button'
import { heart } from '../../client/src/heart'
import { watchHeart } from '../heart-watch'
import { isSaved } from '../hearts'
import { useSelected, useStore } from '../hooks'
import { useServices } from '../services'
import { useReadOnly } from './read-only'

type Props = { id: string; title: string }

/** A button that likes a video, once per browser; a second press takes the like back, if the API allows that. */
export function LikeButton({ id, title }: Props) {
  const services = useServices()
  const viewer = useStore(services.viewer)
  const readOnly = useReadOnly()
  useEffect(() => (viewer && !readOnly ? watchHeart(viewer, id, services.api) : undefined), [viewer, readOnly, id, services])
  if (readOnly) return null
  // The page shows the count elsewhere, from its own connection.
  return viewer ? <like-button class="like" count="off" video={id} subject={title} viewer={viewer} /> : <AnonymousButton id={id} title={title} />
}

/** Sends anonymous likes. If a request fails, the reason is shown below the button. */
function AnonymousButton({ id, title }: Props) {
  const { hearts, address } = useServices()
  const liked = useSelected(hearts.all, (all) => all.get(id)?.liked ?? false)
  const saved = useSelected(hearts.all, (all) => all.has(id) && isSaved(all.get(id)!))
  const final = useStore(address.config).anonymous === 'single' && liked
  const waiting = useSelected(hearts.all, (all) => all.get(id)?.since !== undefined)
  const trouble = useSelected(hearts.troubles, (all) => all.get(id))
  const [flying, setFlying] = useState<number[]>([])
  const serial = useRef(0)

  const press = () => {
    if (final) return
    if (!liked) setFlying((all) => [...all.slice(-5), ++serial.current])
    hearts.press(id)
  }

  return (
    <div className="like">
      <button
        type="button"
        className="like-button"
        onClick={press}
        aria-label={`Like ${title}`}
        aria-pressed={liked}
        aria-disabled={final || undefined}
        aria-busy={waiting}
        title={waiting ? 'Not confirmed yet.' : final ? 'You like this.' : liked ? 'You like this. Press again to take it back.' : undefined}
      >
        <svg viewBox="0 0 24 24" aria-hidden="true">
          <path d={heart} />
        </svg>
        <span className="like-word" data-other={saved ? 'Like' : 'Liked'}>
          {saved ? 'Liked' : 'Like'}
        </span>
        {flying.map((n) => (
          <svg key={n} className="flying" viewBox="0 0 24 24" aria-hidden="true" onAnimationEnd={() => setFlying((all) => all.filter((h) => h !== n))}>
            <path d={heart} />
          </svg>
        ))}
      </button>
      {trouble && (
        <p className="like-failed" role="status">
          {trouble}
        </p>
      )}
    </div>
  )
}
