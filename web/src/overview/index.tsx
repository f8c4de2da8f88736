import { useEffect, type ReactNode } from 'react'
import { zone } from '../format'
import { recall, remember } from '../storage'
import { Figures, type NameSection } from './figures'
import { useListing } from './hooks'
import { isPreset, lastDays } from './period'
import { Opening, PeriodFrame } from './period-frame'
import { keepPeriod, keptPeriod, searchOf, selectionOf, useSelection, type Select, type Selected, type Selection } from './selection'
import { openingPeriod } from './site'
import './overview.css'
import './period-bar.css'
import './video-chart.css'

export { VideoChart } from './video-chart'

/** Reads the address. A plain one continues with this tab's last selection, or else with the last preset. */
function read(): Selection {
  const stated = selectionOf(location.search) ?? recall('session', 'overview', (kept) => selectionOf(String(kept)))
  if (!stated) return { period: keptPeriod(), section: '', tz: zone() }
  return stated.period || stated.fault ? stated : { ...stated, period: lastDays(7) }
}

export default function Overview({ nameSection }: { nameSection: NameSection }): ReactNode {
  const { selection, select: change, open } = useSelection(read)
  const { section, compare, tz } = selection
  useEffect(() => {
    if (!selection.period) return
    // A warning about the address needs that address.
    if (!selection.ignored) history.replaceState(history.state, '', searchOf(selection) + location.hash)
    remember('session', 'overview', searchOf(selection))
  }, [selection])
  const select: Select = (next) => {
    if (next.period && isPreset(next.period)) keepPeriod(next.period)
    change(next)
  }
  return (
    <div className="overview">
      <PeriodFrame selection={selection} select={select} opening={<FirstVisit tz={tz} open={open} />}>
        {(period) => <Figures period={period} section={section} compare={compare} tz={tz} select={select} nameSection={nameSection} />}
      </PeriodFrame>
    </div>
  )
}

function FirstVisit({ tz, open }: { tz: string; open: Selected['open'] }): ReactNode {
  return <Opening {...useListing('The overview', { tz }, openingPeriod)} open={open} />
}
