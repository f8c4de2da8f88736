import { useState } from 'react'
import { useServices } from '../services'
import type { Video } from '../types'
import { Picture } from './picture'

/** A video's thumbnail. If the video has none, or it does not load, a generated picture takes its place. */
export function Thumbnail({ video }: { video: Video }) {
  const url = useServices().address.ofEntry(video.thumbnail)?.href
  const [failed, setFailed] = useState<string>()
  if (url === undefined || url === failed) return <Picture id={video.id} />
  return <img className="picture" loading="lazy" decoding="async" referrerPolicy="no-referrer" src={url} alt="" onError={() => setFailed(url)} />
}

/** A link to where the video can be watched, if the list has one. It shows the site's name. */
export function WatchLink({ video }: { video: Video }) {
  const url = useServices().address.ofEntry(video.link)
  if (!url) return null
  const text = url.origin === location.origin ? 'Watch' : `Watch on ${url.hostname.replace(/^www\./, '')}`
  return (
    <a className="watch" href={url.href} target="_blank" rel="noreferrer" aria-label={`${text}: ${video.title}`}>
      <span>{text}</span>
      <span aria-hidden="true">↗</span>
    </a>
  )
}
