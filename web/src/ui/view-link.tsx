import type { MouseEvent, ReactNode } from 'react'
import type { View } from '../route'
import { useServices } from '../services'

/** `search` is the query of the address, with its question mark. */
type Props = { search?: string | undefined; children: ReactNode }

/** A link that switches to another view without reloading the page. */
export function ViewLink({ to, search = '', className, children }: Props & { to: View; className?: string }) {
  const { route } = useServices()
  const open = (event: MouseEvent) => {
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return // the user wants a new tab or window
    event.preventDefault()
    route.go(to, search)
  }
  return (
    <a href={route.of(to) + search} className={className} onClick={open} aria-current={route.view.get() === to && 'page'}>
      {children}
    </a>
  )
}

/** A link to a video's page. */
export function VideoLink({ id, search, children }: Props & { id: string }) {
  // The ids "." and ".." get no link: in a URL, a browser reads them as the current and the parent folder.
  return id === '.' || id === '..' ? children : <ViewLink to={{ video: id }} search={search}>{children}</ViewLink>
}

/** A link back to the overview if the viewer came from there, and otherwise to the list of videos. */
export function Back() {
  const to = useServices().route.cameFromOverview() ? 'overview' : 'list'
  return (
    <ViewLink to={to} className="back">
      <span aria-hidden="true">←</span> {to === 'list' ? 'All videos' : 'Overview'}
    </ViewLink>
  )
}
