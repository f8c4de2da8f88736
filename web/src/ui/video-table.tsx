import { memo, useEffect, useRef } from 'react'
import { useOnScreen, useStore } from '../hooks'
import { useServices } from '../services'
import { windowNames, type Video } from '../types'
import { running } from '../windows'
import { length, number, readable, shortTitle } from '../format'
import type { Order } from '../listing'
import { useCounts } from './counts'
import { LikeButton } from './like-button'
import { useCountsTime } from './now'
import { RateChart } from './rate-chart'
import { useReadOnly } from './read-only'
import { Thumbnail } from './video-media'
import { VideoLink } from './view-link'

/** The videos as a dense table. A click on a column's heading changes the order, unless the list is too long to sort. */
export function VideoTable({ videos }: { videos: readonly Video[] }) {
  const { address } = useServices()
  const { windows } = useStore(address.config)
  const readOnly = useReadOnly()
  return (
    <table className="videos">
      <thead>
        <tr>
          <Heading order="title" name="Video" />
          {windowNames.map((window, row) => (
            <Heading key={window} order={window} name={length(windows[row]!.ms)} />
          ))}
          <Heading order="total" name="In all" />
          <th scope="col" className="videos-chart">
            Last {length(windows[2]!.ms)}
          </th>
          {!readOnly && (
            <th scope="col">
              <span className="unseen">Like</span>
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {videos.map((video) => (
          <Row key={video.id} video={video} />
        ))}
      </tbody>
    </table>
  )
}

function Heading({ order, name }: { order: Order; name: string }) {
  const { listing, api } = useServices()
  const sortable = useStore(api.more) === 0
  const chosen = useStore(listing.order) === order && sortable
  const sort = order === 'title' ? 'ascending' : 'descending'
  return (
    <th scope="col" data-column={order} aria-sort={chosen ? sort : undefined}>
      {sortable ? (
        <button type="button" className="link" onClick={() => listing.order.set(chosen ? 'list' : order)}>
          {name}
        </button>
      ) : (
        name
      )}
    </th>
  )
}

const Row = memo(function Row({ video }: { video: Video }) {
  const { live, address } = useServices()
  const row = useRef<HTMLTableRowElement>(null)
  const seen = useOnScreen(row)
  useEffect(() => (seen ? live.look(video.id) : undefined), [live, seen, video.id])
  const { counts, connected, total, fresh } = useCounts(video.id)
  const { at: now } = useCountsTime(seen)
  const { windows } = useStore(address.config)
  const readOnly = useReadOnly()
  const title = shortTitle(video)
  return (
    <tr ref={row} data-video={video.id} data-stale={!fresh}>
      <th scope="row">
        <Thumbnail video={video} />
        <span dir="auto" title={title} data-id={title === readable(video.id)}>
          <VideoLink id={video.id}>{title}</VideoLink>
        </span>
      </th>
      {windows.map(({ ms }, i) => {
        const { count } = running(counts, i, { now, ms, connected })
        return (
          <td key={i} data-column={windowNames[i]} data-zero={count === 0}>
            {number(count)}
          </td>
        )
      })}
      <td data-column="total" data-total>
        {number(total)}
      </td>
      <td className="videos-chart">{seen && <RateChart history={live.historyOf(video.id)} />}</td>
      {!readOnly && (
        <td className="videos-like">
          <LikeButton id={video.id} title={title} />
        </td>
      )}
    </tr>
  )
})
