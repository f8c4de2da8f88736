import { useStore } from '../hooks'
import { useServices } from '../services'

/** Returns why this page cannot send likes, or undefined if it can. */
export function useReadOnly(): string | undefined {
  const { address, key } = useServices()
  const { anonymous, tickets } = useStore(address.config)
  const writes = useStore(key.writes)
  if (anonymous === 'off') return 'COUNTER_ANONYMOUS is off here'
  return tickets && !writes ? 'here those need a ticket or a server key' : undefined
}
