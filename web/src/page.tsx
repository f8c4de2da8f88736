import { Suspense, useEffect, useRef, useState } from 'react'
import { number } from './format'
import { useGrowing, useStore, useTitle } from './hooks'
import { useServices } from './services'
import { Connections } from './ui/connections'
import { KeyForm } from './ui/key-form'
import { ListingControls } from './ui/listing-controls'
import { Generator, Overview } from './ui/on-demand'
import { Pager } from './ui/pager'
import { useReadOnly } from './ui/read-only'
import { GeneratorTitle, OverviewTitle, Title, Top } from './ui/shell'
import { Shown } from './ui/shown'
import { Trending } from './ui/trending'
import { VideoCard } from './ui/video-card'
import { VideoPage } from './ui/video-page'
import { VideoTable } from './ui/video-table'
import { Back, ViewLink } from './ui/view-link'
import { WindowsNow } from './ui/windows-now'

export function Page() {
  const { route, address, key, trending } = useServices()
  const view = useStore(route.view)
  const { needsKey, rankingsNeedKey } = useStore(address.config)
  const hasKey = Boolean(useStore(key.value))
  const locked = !hasKey && needsKey
  const ranks = hasKey || !rankingsNeedKey
  useEffect(() => {
    if (!ranks) trending.stop()
  }, [ranks, trending])
  const before = useRef(view)
  useEffect(() => {
    // A change of view removes the link that had the focus. So move the focus to the start of the new view, for users
    // of the keyboard and of screen readers.
    if (before.current !== view) document.querySelector<HTMLElement>('h1[tabindex], #videos')?.focus({ preventScroll: true })
    before.current = view
  }, [view])
  if (locked) {
    return (
      <>
        <Top root={route.of('list')} />
        <main>
          <KeyForm />
        </main>
      </>
    )
  }
  return (
    <>
      {view === 'list' && <Skip />}
      <Top root={route.of('list')}>
        <nav className="views" aria-label="Views">
          <ViewLink to="list">Videos</ViewLink>
          <ViewLink to="overview">Overview</ViewLink>
        </nav>
        <Connections />
      </Top>
      <main>
        {view === 'list' && <List ranks={ranks} />}
        {view === 'overview' && (ranks ? <OverviewPage /> : <KeyForm />)}
        {view === 'generator' && <GeneratorPage />}
        {typeof view === 'object' && <VideoPage key={view.video} id={view.video} />}
      </main>
      <footer className="foot">
        <p>
          Programs can read these counts, too: <a href={address.of('docs')}>all requests, events and topics</a>.{' '}
          <a href={address.of('licences.txt')}>Licenses of fonts and libraries</a>
        </p>
        {hasKey && (
          <button type="button" className="link" onClick={() => key.forget()}>
            Forget the key
          </button>
        )}
      </footer>
      <Announcer />
    </>
  )
}

function Skip() {
  return (
    <a className="skip" href="#videos">
      Skip to the videos
    </a>
  )
}

/** All videos, and the most liked ones if this visitor may see them. */
function List({ ranks }: { ranks: boolean }) {
  return (
    <>
      <WindowsNow>
        <Title />
      </WindowsNow>
      <div className={ranks ? 'beside' : undefined}>
        {ranks && <Trending />}
        <Videos />
      </div>
    </>
  )
}

/** The owner's view of the whole site, or of a section. */
function OverviewPage() {
  const [section, nameSection] = useState('')
  useTitle(section ? `Overview of ${section}` : 'Overview')
  return (
    <>
      <OverviewTitle section={section} />
      <Suspense>
        <Overview nameSection={nameSection} />
      </Suspense>
    </>
  )
}

/** The page of the like generator. Its script is loaded only here, and only if the generator is enabled. */
function GeneratorPage() {
  const services = useServices()
  const { generator } = useStore(services.address.config)
  const readOnly = useReadOnly()
  const videos = useStore(services.videos)
  useTitle('Like generator')
  return (
    <section className="generator" aria-labelledby="generator-title">
      <Back />
      <GeneratorTitle />
      {readOnly && <p className="empty">The generator sends anonymous likes, and {readOnly}.</p>}
      {generator && !videos && <NotLoaded />}
      {generator && videos && (
        <Suspense>
          <Generator videos={videos} />
        </Suspense>
      )}
    </section>
  )
}

function Videos() {
  const services = useServices()
  const videos = useStore(services.cards)
  const view = useStore(services.listing.view)
  const order = useStore(services.listing.order)
  const more = useStore(services.api.more)
  const [searched] = useState(services.listing.search.get)
  const { generator } = useStore(services.address.config)
  return (
    <section id="videos" aria-labelledby="videos-title" tabIndex={-1}>
      <div className="heading">
        <h2 id="videos-title">
          Videos {videos && <span>{number(videos.length + more)}</span>}
        </h2>
        {generator && <ViewLink to="generator">Like generator</ViewLink>}
      </div>
      {videos && (videos.length + more > few || searched !== '' || view === 'table' || order !== 'list') && <ListingControls />}
      {videos ? <Listed /> : <Waiting />}
    </section>
  )
}

/**
 * A list of at most this many videos needs no search and no sorting. In such a list, the browser lays out all cards,
 * even those that are off the screen.
 */
const few = 6

function Listed() {
  const services = useServices()
  useStore(services.listing.found)
  const view = useStore(services.listing.view)
  useStore(services.wanted)
  useStore(services.first)
  useStore(services.address.config)
  const { from, n } = services.shown()
  const drawn = useGrowing(n, 2) // two cards per frame, because a phone draws them slowly
  const shown = services.listing.slice(from, n)
  return (
    <>
      {view === 'table' ? (
        <VideoTable videos={shown ?? []} />
      ) : (
        <ul className="cards" data-many={n > few} aria-busy={!shown}>
          {!shown && Array.from({ length: n }, (_, i) => <li key={i} className="card" />)}
          {shown?.map((video, i) => (
            <VideoCard key={video.id} video={video} drawn={i < drawn} few={n <= few} />
          ))}
        </ul>
      )}
      <Pager />
      {view === 'cards' && <Shown />}
    </>
  )
}

/** Stands in for the list until it has loaded. */
function Waiting() {
  if ('why' in useStore(useServices().api.health)) return <NotLoaded />
  return (
    <ul className="cards" aria-hidden="true">
      {[1, 2, 3].map((i) => (
        <li key={i} className="card" />
      ))}
    </ul>
  )
}

/** Explains why there is no list of videos, once that is known. */
function NotLoaded() {
  const health = useStore(useServices().api.health)
  return 'why' in health && <p className="empty">The list of videos has not loaded: {health.why}. The page keeps trying.</p>
}

/** Announces changes to screen readers. It never announces running counts. */
function Announcer() {
  const statusText = useStore(useServices().statusText)
  return (
    <p className="unseen" role="status">
      {statusText}
    </p>
  )
}
