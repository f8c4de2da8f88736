// Over HTTP/1.1, six streams would take all of a browser's connections to a gateway. This module limits their number.

import { attempt } from './attempt.js'
import { page } from './page.js'

/** An open stream. Those with `lowPriority` leave one of a document's streams to the others. */
export type Connection = { url: string; lowPriority: boolean | undefined }

const streamsOfPage = 4
const streamsOfFrame = 2

const shared = globalThis as unknown as Record<symbol, Map<object, Connection> | undefined>

/** The open streams of all copies of the client in this document, by their owners. */
export const connections = (shared[Symbol.for('like-counter streams')] ??= new Map<object, Connection>())

const protocols = new Map<string, string>() // by origin; empty if the browser hides it
const retries = new Set<() => void>()
let observer: PerformanceObserver | undefined

const originOf = (url: string): string => attempt(() => new URL(url, page?.baseURI).origin) ?? ''

/**
 * Reports whether this document may open another stream. If the answer depends on a protocol that no request has shown
 * yet, it is false, and `retry` is called after the next request.
 *
 * Of a page's frames, only the first gets streams. Frames cannot share one through Web Locks or a BroadcastChannel if
 * they are sandboxed or differ in origin, but any frame can see its own position.
 */
export function mayStream({ url, lowPriority }: Connection, retry: () => void): boolean {
  const top = globalThis.window?.top
  if (!top) return true
  if (top !== window && !(top.length > 0 && top[0] === window)) return false
  const limit = top === window ? streamsOfPage : streamsOfFrame
  const origin = originOf(url)
  const open = [...connections.values()].filter((other) => originOf(other.url) === origin)
  const reserved = lowPriority && open.every((other) => other.lowPriority) ? 1 : 0
  if (open.length + reserved < limit) return true
  if (origin.startsWith('http:')) return false // browsers use HTTP/2 only with TLS
  const protocol = protocols.get(origin)
  // A service worker hides the protocol. With TLS, it is usually HTTP/2.
  if (protocol !== undefined) return !protocol.startsWith('http/1')
  observer ??= attempt(observeProtocols)
  retries.add(retry)
  return false
}

function observeProtocols(): PerformanceObserver {
  const created = new PerformanceObserver((list) => {
    for (const { name, initiatorType, nextHopProtocol } of list.getEntries() as PerformanceResourceTiming[]) {
      const origin = originOf(name)
      // A failed request has no protocol either, and must not replace a known one.
      if (initiatorType === 'fetch') protocols.set(origin, nextHopProtocol || protocols.get(origin) || '')
    }
    const due = [...retries]
    retries.clear()
    for (const retry of due) retry()
  })
  created.observe({ entryTypes: ['resource'] })
  return created
}
