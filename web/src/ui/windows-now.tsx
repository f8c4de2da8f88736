import type { CSSProperties, ReactNode } from 'react'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { windowAt } from '../windows'
import { bounds, left, length } from '../format'
import { useCountsTime } from './now'

/** Draws the three current windows on one time axis, to show how they nest, and how much of each has passed. */
export function WindowsNow({ children }: { children: ReactNode }) {
  const { address } = useServices()
  const { windows } = useStore(address.config)
  const { at: now, frozen } = useCountsTime(true)
  const span = windowAt(now, windows[2]!.ms)
  const passed = (now - span.start) / windows[2]!.ms
  return (
    <section className="now" data-frozen={frozen} aria-labelledby="now-title" style={{ '--now': passed } as CSSProperties}>
      {children}
      <dl>
        {[2, 1, 0].map((row) => {
          const ms = windows[row]!.ms
          const w = windowAt(now, ms)
          const parts = windows[2]!.ms / ms
          return (
            <div className="lane" key={row} data-row={row}>
              <dt>{length(ms)}</dt>
              <dd className="lane-bounds">{bounds(w)}</dd>
              <dd className="lane-left">{frozen ? '' : `${left(w.end, now)} left`}</dd>
              <dd className="track" aria-hidden="true">
                {Array.from({ length: parts }, (_, i) => {
                  const done = Math.min(Math.max(passed * parts - i, 0), 1)
                  return (
                    <span key={i} data-is={done === 1 ? 'over' : done > 0 ? 'now' : 'to-come'}>
                      <i style={{ transform: `scaleX(${done})` }} />
                    </span>
                  )
                })}
              </dd>
            </div>
          )
        })}
      </dl>
    </section>
  )
}
