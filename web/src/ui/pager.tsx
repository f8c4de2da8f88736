import { useStore } from '../hooks'
import { useServices } from '../services'
import { number } from '../format'

/**
 * Shows buttons for the previous and the next page of videos, unless all videos fit on one page. A long list has one
 * pager above it and one below it, and the property `name` distinguishes them.
 */
export function Pager({ name }: { name: string }) {
  const services = useServices()
  const videos = useStore(services.listing.videos)
  useStore(services.listing.view)
  useStore(services.wanted)
  useStore(services.first)
  const { maxRooms } = useStore(services.address.config)
  const { from, n } = services.shown()
  if (n >= videos.length) return null
  const turn = (first: number) => {
    services.first.set(first)
    const now = services.shown()
    services.statusText.set(`Videos ${now.from + 1} to ${now.from + now.n} are shown.`)
  }
  return (
    <nav className="pager" aria-label={name}>
      <button type="button" onClick={() => turn(from - n)} disabled={from === 0}>
        Previous
      </button>
      <span>
        <b>
          {number(from + 1)}–{number(from + n)}
        </b>{' '}
        of {number(videos.length)}
      </span>
      <button type="button" onClick={() => turn(from + n)} disabled={from + n >= videos.length}>
        Next
      </button>
      {n >= maxRooms && <span className="quiet">A page can receive the counts of only {maxRooms} videos at a time.</span>}
    </nav>
  )
}
