import { useStore } from '../hooks'
import { useServices } from '../services'
import { Store } from '../store'

/**
 * Returns the instant to which the counts on the page belong. While the counts are live, the instant follows the
 * clock in steps; while the counts are stale, the instant stands still. A component that is off the screen passes false
 * as the argument `seen`, so that the clock does not redraw it.
 */
export function useCountsTime(seen: boolean): { at: number; frozen: boolean } {
  const { clock, live } = useServices()
  const connection = useStore(live.connection)
  const asOf = 'asOf' in connection ? connection.asOf : undefined
  const tick = useStore(seen && asOf === undefined ? clock.tick : still)
  return { at: asOf ?? (tick || clock.now()), frozen: 'asOf' in connection }
}

const still = new Store(0)
