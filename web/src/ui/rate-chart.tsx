import { memo } from 'react'
import { bars, type History } from '../history'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { length, rate } from '../format'
import { useCountsTime } from './now'

const height = 36
const step = 4 // the width of a bar plus its gap, in SVG units
const least = 1 // likes per second; the scale always reaches this rate, so that a single like does not look like a peak

/** Draws the likes per second over the last ten minutes, the newest at the right. */
export const RateChart = memo(function RateChart({ history }: { history: History }) {
  const { address } = useServices()
  const span = length(useStore(address.config).windows[2]!.ms)
  const { at, frozen } = useCountsTime(true)
  const shown = history.until(at)
  const now = frozen ? undefined : history.rate(at)
  const peak = Math.max(now ?? 0, ...shown.map((bar) => bar.rate))
  const current = now === undefined ? '' : `${rate(now)} now, `
  const draw = (observed: boolean) =>
    shown.map((bar, i) => (bar.observed === observed && bar.rate ? stroke(i, bar.rate / Math.max(peak, least)) : '')).join('')
  return (
    <figure className="chart">
      <svg
        viewBox={`0 0 ${bars * step} ${height}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`Likes per second over the last ${span}: ${current}${rate(peak)} at most`}
      >
        <path className="chart-ground" d={`M0 ${height - 0.5}H${bars * step}`} />
        <path className="chart-inferred" d={draw(false)} />
        <path className="chart-bars" d={draw(true)} />
      </svg>
      <figcaption aria-hidden="true">
        <span>last {span}</span>
        {now !== undefined && (
          <span>
            <b>{rate(now)}</b> likes/s
          </span>
        )}
      </figcaption>
    </figure>
  )
})

function stroke(i: number, part: number): string {
  return `M${i * step + step / 2} ${height - 1}V${(height - 1 - Math.max(1.5, part * (height - 3))).toFixed(1)}`
}
