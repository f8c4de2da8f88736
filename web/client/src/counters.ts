import { LikeCounter } from './index.js'
import { trimmed } from './requests.js'

// All copies of the client on a page share their counters, and so their streams. Caches mix the scripts of different
// releases, so raise the number whenever the elements or the Viewer need more of a LikeCounter.
const shared = globalThis as unknown as Record<symbol, Map<string, LikeCounter> | undefined>
const counters = (shared[Symbol.for('like-counter 3')] ??= new Map<string, LikeCounter>())

/** Returns the LikeCounter for a gateway. All elements that use this gateway share one LikeCounter. */
export function counterOf(gateway: string): LikeCounter {
  const url = trimmed(gateway)
  const counter = counters.get(url) ?? new LikeCounter(url)
  counters.set(url, counter)
  return counter
}
