import type { ReactNode } from 'react'
import { zone } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { daysOf, neighbor, type Period } from './period'
import { PeriodMenu } from './period-menu'
import type { Select } from './selection'
import { daysName, periodName } from './words'

type Props = { period: Period | undefined; tz: string; pane: number; select: Select }

/** Sets the period of all that is below it. */
export function PeriodBar({ period, tz, pane, select }: Props): ReactNode {
  const { clock } = useServices()
  useStore(clock.roll) // a new day changes the dates
  const moment = { now: clock.now(), tz, pane }
  const days = period?.kind === 'days' && daysOf(period, moment)
  const arrow = (step: -1 | 1, name: string): ReactNode => {
    const next = period && neighbor(period, step, moment)
    // With `disabled`, the button would lose the keyboard's focus at the last step.
    return (
      <button
        type="button"
        data-step={step}
        aria-label={name}
        aria-disabled={!next}
        title={next && periodName(next, pane)}
        onClick={() => next && select({ period: next })}
      />
    )
  }
  return (
    <div className="period-bar">
      <div className="period-control">
        <PeriodMenu period={period} moment={moment} choose={(next) => select({ period: next })} />
        {arrow(-1, 'Earlier')}
        {arrow(1, 'Later')}
      </div>
      <p>
        <span>
          {days && `${daysName(days.first, days.last)}, `}
          {tz.replaceAll('_', ' ')} time
        </span>
        {tz !== zone() && (
          <button type="button" className="link" onClick={() => select({ tz: zone() })}>
            Use my time zone
          </button>
        )}
      </p>
    </div>
  )
}
