import { useStore } from '../hooks'
import { useServices } from '../services'
import { number } from '../format'

/** Stands below the list, and leads to the previous and the next page of videos, unless all videos fit on one page. */
export function Pager() {
  const services = useServices()
  const { total } = useStore(services.listing.found)
  const long = useStore(services.api.more) > 0
  useStore(services.listing.view)
  useStore(services.wanted)
  useStore(services.first)
  const { maxRooms } = useStore(services.address.config)
  const { from, n } = services.shown()
  if (n >= total) return null
  const turn = (first: number) => {
    services.first.set(first)
    // The new page is read from its top, also by users of the keyboard.
    const list = document.getElementById('videos')!
    list.focus({ preventScroll: true })
    list.scrollIntoView()
    const now = services.shown()
    services.statusText.set(`Videos ${number(now.from + 1)} to ${number(Math.min(now.from + now.n, total))} are shown.`)
  }
  return (
    <nav className="pager" aria-label="Pages">
      <button type="button" onClick={() => turn(from - n)} disabled={from === 0}>
        Previous
      </button>
      <span>
        <b>
          {number(from + 1)}–{number(Math.min(from + n, total))}
        </b>{' '}
        of {number(total)}
      </span>
      <button type="button" onClick={() => turn(from + n)} disabled={from + n >= total}>
        Next
      </button>
      {long && (
        <form action={(form) => turn(Number(form.get('place')) - 1)}>
          <input name="place" type="number" min={1} max={total} required placeholder="Go to no." aria-label="Go to video number" enterKeyHint="go" />
        </form>
      )}
      {n >= maxRooms && <span className="quiet">A page can receive the counts of only {maxRooms} videos at a time.</span>}
    </nav>
  )
}
