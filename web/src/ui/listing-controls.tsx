import { useStore } from '../hooks'
import { useServices } from '../services'
import { orders, views, type Order } from '../listing'
import { length, number } from '../format'
import { Choice } from './choice'

/** Searches and orders the videos, and chooses between cards and a table. */
export function ListingControls() {
  const services = useServices()
  const { listing } = services
  const more = useStore(services.api.more)
  const all = (useStore(services.cards)?.length ?? 0) + more
  const found = useStore(listing.found)
  const search = useStore(listing.search)
  const order = useStore(listing.order)
  const view = useStore(listing.view)
  const note = useStore(listing.note)
  const { windows } = useStore(services.address.config)
  const names: Record<Order, string> = {
    list: 'As listed',
    title: 'By title',
    total: 'Most likes in all',
    '1min': `Most likes in ${length(windows[0]!.ms)}`,
    '5min': `Most likes in ${length(windows[1]!.ms)}`,
    '10min': `Most likes in ${length(windows[2]!.ms)}`,
  }
  const none = `No title or id has ${more > 0 ? 'this text' : 'these words'}.`
  return (
    <div className="listing" role="search">
      <input
        type="search"
        aria-label="Search videos"
        placeholder={`Search ${number(all)} videos`}
        value={search}
        onChange={(event) => listing.search.set(event.currentTarget.value)}
      />
      {more === 0 && (
        <select aria-label="Order" value={order} onChange={(event) => listing.order.set(event.currentTarget.value as Order)}>
          {orders.map((each) => (
            <option key={each} value={each}>
              {names[each]}
            </option>
          ))}
        </select>
      )}
      <Choice name="Show as" options={['Cards', 'Table']} chosen={views.indexOf(view)} choose={(i) => listing.view.set(views[i]!)} />
      {search && found.search === search.trim() && (
        <p className="quiet">
          {found.total === 0 ? none : `${number(found.total)} of ${number(all)} found`}
        </p>
      )}
      {note && <p className="quiet">{note}</p>}
    </div>
  )
}
