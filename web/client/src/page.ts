import { attempt } from './attempt.js'

/** The document, or undefined outside a browser. */
export const page = globalThis.document as Document | undefined

/**
 * Returns the options for a request whose answer must not be older than its headers allow. On a page from the history,
 * or in a restored or duplicated tab, a browser takes an answer of any age from its cache. Other pages do not ask for
 * `no-cache`, since some shared caches obey it, too.
 */
export function unexpired(): RequestInit {
  const returned = attempt(() => (performance.getEntriesByType('navigation')[0] as PerformanceNavigationTiming).type !== 'navigate')
  return returned ? { cache: 'no-cache' } : {}
}
