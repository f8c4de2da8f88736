import { useLayoutEffect, useMemo, useState, type ReactNode } from 'react'
import { readable } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import type { Compare } from './earlier'
import { useListing } from './hooks'
import { MostLiked } from './most-liked'
import type { Period } from './period'
import { loadRanking, type Ranked } from './ranking'
import { SectionFilter } from './section-filter'
import { sectionsLike } from './sections'
import type { Select } from './selection'
import { loadFigure, loadSite } from './site'
import { SiteChart } from './site-chart'

/** Puts a section's name into the page's heading. An empty name stands for the whole site. */
export type NameSection = (name: string) => void

type Props = { period: Period; section: string; compare: Compare; tz: string; select: Select; nameSection: NameSection }

/**
 * The choice of a section, and all that it filters. The ranking finds the section's spelling, which the other figures
 * wait for. While another section loads, the last one's figures are hidden, because the heading has already changed.
 */
export function Figures({ period, section, compare, tz, select, nameSection }: Props): ReactNode {
  const videos = useStore(useServices().videos)
  const listed = useMemo(() => sectionsLike(section, section ? (videos?.map(({ id }) => id) ?? []) : []), [section, videos])
  const ranking = useListing('The ranking of the period', { period, section, listed, tz }, loadRanking)
  const ranked = ranking.answer?.section === section ? ranking.answer : undefined
  const spelled = !section || ranked !== undefined
  const prefix = ranked ? (ranked.prefix ?? '') : section
  // A section's chart can take long, and the gateway pauses after it. So the number is requested first.
  const figure = useListing('The sum', spelled && prefix ? { period, prefix, tz } : undefined, loadFigure)
  const waits = !spelled || (prefix !== '' && figure.busy)
  const likes = useListing('The chart', waits ? undefined : { period, prefix, compare, tz }, loadSite)
  const site = spelled && likes.answer?.prefix === prefix ? likes.answer : undefined
  const { trouble, busy } = spelled ? { trouble: likes.trouble, busy: waits || likes.busy } : ranking
  const early = prefix && !waits && (busy || !site) ? figure.answer : undefined
  const ids = useKnownIds(ranking.answer)
  useLayoutEffect(() => {
    nameSection(readable(prefix))
    return () => nameSection('')
  }, [prefix, nameSection])
  return (
    <>
      <SectionFilter section={section} prefix={prefix} ids={ids} choose={(next) => select({ section: next })} />
      <SiteChart site={site} early={early} trouble={trouble} busy={busy} period={period} compare={compare} select={select} />
      <MostLiked answer={ranked} trouble={ranking.trouble} busy={ranking.busy} />
    </>
  )
}

/** Returns the ids whose sections are on offer. The last ranking of the whole site stays among them. */
function useKnownIds(ranked: Ranked | undefined): string[] {
  const [unfiltered, setUnfiltered] = useState(ranked)
  if (ranked && !ranked.prefix && ranked !== unfiltered) setUnfiltered(ranked)
  const listed = useStore(useServices().videos)
  return useMemo(
    () => [unfiltered?.videos, ranked?.videos, listed].flatMap((videos) => videos?.map(({ id }) => id) ?? []),
    [unfiltered, ranked, listed],
  )
}
