import { useStore } from '../hooks'
import { useServices } from '../services'

/** Returns a video's counts, whether they are known, and whether they are live. */
export function useCounts(id: string) {
  const { live } = useServices()
  const counts = useStore(live.of(id))
  const connection = useStore(live.connection)
  // `connected` means that the counts are known. That includes stale counts, if the page knows how old they are.
  const connected = counts.received && (connection.is === 'live' || ('asOf' in connection && connection.asOf !== undefined))
  const total = counts.total === undefined ? (connected ? 0 : undefined) : Math.max(0, counts.total)
  return { counts, connected, total, fresh: connected && connection.is === 'live' }
}
