import { useEffect, type ReactNode } from 'react'
import { quoted, zone } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import type { Period } from './period'
import { PeriodBar } from './period-bar'
import type { Selected } from './selection'
import { isZone } from './zone'

type Props = Omit<Selected, 'open'> & {
  /** Is shown while there is no period yet. It ends by calling `open`. */
  opening: ReactNode
  children: (period: Period) => ReactNode
}

/** The control of the period, and below it either what belongs to the period, or what is wrong with the address. */
export function PeriodFrame({ selection, select, opening, children }: Props): ReactNode {
  const { period, tz, fault, ignored } = selection
  const pane = useStore(useServices().address.config).windows[0]!.ms
  if (!isZone(tz)) {
    return (
      <Trouble>
        The time zone {quoted(tz)} is unknown. Name a place, such as America/Los_Angeles, or an offset, such as -08:00.{' '}
        <button type="button" className="link" onClick={() => select({ tz: zone() })}>
          Use my time zone
        </button>
      </Trouble>
    )
  }
  return (
    <>
      <PeriodBar period={period} tz={tz} pane={pane} select={select} />
      {ignored && <p role="alert">This address’s “from” and “to” are ignored: {ignored}.</p>}
      {fault && <Trouble>In this address, {fault}. Choose a period above.</Trouble>}
      {period ? children(period) : !fault && opening}
    </>
  )
}

type OpeningProps = { answer?: Period; trouble?: string | undefined; busy: boolean; open: Selected['open'] }

/** Waits for the period on which a page opens. It takes the result of `useListing`. */
export function Opening({ answer, trouble, busy, open }: OpeningProps): ReactNode {
  useEffect(() => {
    if (answer && !busy) open(answer)
  }, [answer, busy, open])
  if (trouble) return <Trouble>The counts cannot be read: {trouble}.</Trouble>
  return <p className="quiet">Reading the counts…</p>
}

function Trouble({ children }: { children: ReactNode }): ReactNode {
  return (
    <p className="empty" role="alert">
      {children}
    </p>
  )
}
