import { useEffect, type ReactNode } from 'react'
import { quoted, zone } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { useListing } from './hooks'
import { MostLiked } from './most-liked'
import { faultOf } from './period'
import { PeriodBar } from './period-bar'
import { useSelection, type Selection } from './selection'
import { openingPeriod } from './site'
import { SiteChart } from './site-chart'
import { isZone } from './zone'
import './overview.css'
import './period-bar.css'

export default function Overview(): ReactNode {
  const { selection, select, replace } = useSelection()
  const { period, section, tz } = selection
  const pane = useStore(useServices().address.config).windows[0]!.ms
  if (!isZone(tz)) {
    return (
      <p className="empty" role="alert">
        This browser does not know the time zone {quoted(tz)}.{' '}
        <button type="button" className="link" onClick={() => select({ tz: zone() })}>
          Use my time zone
        </button>
      </p>
    )
  }
  const fault = period && faultOf(period)
  return (
    <div className="overview">
      <PeriodBar period={fault ? '' : period} tz={tz} pane={pane} select={select} />
      {!period && <Opening selection={selection} replace={replace} />}
      {fault && <Trouble>In this address, {fault}. Choose a period above.</Trouble>}
      {period && !fault && (
        <>
          <SiteChart period={period} section={section} tz={tz} select={select} />
          <MostLiked selection={selection} select={select} />
        </>
      )}
    </div>
  )
}

/** Finds the period of a first visit. */
function Opening({ selection, replace }: { selection: Selection; replace: (next: Selection) => void }): ReactNode {
  const { answer, trouble } = useListing(selection, openingPeriod)
  useEffect(() => {
    if (answer) replace({ ...selection, period: answer })
  }, [answer, selection, replace])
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
