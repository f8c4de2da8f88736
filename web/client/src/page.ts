import { attempt } from './attempt.js'

/** The document, or undefined outside a browser. */
export const page = globalThis.document as Document | undefined

/** Resolves once the page is not hidden. */
export async function shown(): Promise<void> {
  while (page?.hidden) await new Promise((done) => page!.addEventListener('visibilitychange', done, { once: true }))
}

/**
 * Returns the options for a request whose answer must not be older than its headers allow. On a page from the history,
 * or in a restored or duplicated tab, a browser takes an answer of any age from its cache. Other pages do not ask for
 * `no-cache`, since some shared caches obey it, too.
 */
export function unexpired(): RequestInit {
  const returned = attempt(() => (performance.getEntriesByType('navigation')[0] as PerformanceNavigationTiming).type !== 'navigate')
  return returned ? { cache: 'no-cache' } : {}
}

/**
 * Returns the JSON of an answer with counts. After a 304, a cache keeps the old body and renews only the headers, so
 * `as_of` is taken from those.
 */
export async function countsOf<T>(answer: Response): Promise<T> {
  const body = await answer.json()
  if (body?.as_of) body.as_of = answer.headers.get('counts-as-of') ?? body.as_of
  return body
}
