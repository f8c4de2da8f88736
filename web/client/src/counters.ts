import { LikeCounter } from './index.js'

const counters = new Map<string, LikeCounter>()

/** Returns the LikeCounter for a gateway. All elements that use this gateway share one LikeCounter. */
export function counterOf(gateway: string): LikeCounter {
  const url = gateway.replace(/\/+$/, '')
  const counter = counters.get(url) ?? new LikeCounter(url)
  counters.set(url, counter)
  return counter
}
