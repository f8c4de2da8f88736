import { number } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { ViewLink } from './view-link'

/**
 * Lets the user choose how many videos are shown at a time, up to the number that the gateway allows. It also shows the
 * link to the like generator.
 */
export function Shown() {
  const services = useServices()
  const of = useStore(services.listing.found).total
  const view = useStore(services.listing.view)
  useStore(services.wanted)
  const { generator } = useStore(services.address.config)
  const { n, most } = services.shown()
  const show = (wanted: number) => {
    services.show(wanted)
    services.statusText.set(`${services.shown().n} of ${number(of)} videos are shown.`)
  }
  return (
    <div className="heading-end">
      {view === 'cards' && (
        <div className="shown" role="group" aria-label="How many videos are shown">
          <button type="button" onClick={() => show(n - 1)} disabled={n <= 1} aria-label="Show one video less">
            −
          </button>
          <span>
            <b>{n}</b> {n < of ? 'per page' : 'shown'}
          </span>
          <button type="button" onClick={() => show(n + 1)} disabled={n >= most} aria-label="Show one video more">
            +
          </button>
          <button type="button" className="link" onClick={() => show(most)} disabled={n >= most}>
            {most < of ? `${most} at once` : 'all'}
          </button>
        </div>
      )}
      {generator && <ViewLink to="generator">Like generator</ViewLink>}
    </div>
  )
}
