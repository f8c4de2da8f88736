// The parts of the page whose scripts load only when they are shown.

import { lazy } from 'react'

// Without the catch, React would remove the whole page if the script failed to load.
export const Generator = lazy(() => import('../generator').catch(() => missing('like generator')))
export const Overview = lazy(() => import('../overview').catch(() => missing('overview')))

// A video's chart is made of the overview's parts, so they share a script.
export const VideoChart = lazy(() => import('../overview').then((all) => ({ default: all.VideoChart }), () => missing('chart')))

/**
 * Stands in for a part whose script does not load. For example, the gateway may have been upgraded
 * since it sent this page, and may no longer have the old script.
 */
function missing(name: string) {
  const NoScript = () => (
    <p className="empty">
      The {name} has not loaded. <a href={location.pathname + location.search}>Load the page again</a>
    </p>
  )
  return { default: NoScript }
}
