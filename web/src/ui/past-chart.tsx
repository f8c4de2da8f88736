import { useEffect, useState, type CSSProperties, type PointerEvent } from 'react'
import type { History } from '../../client/src/gateway'
import { useSelected, useStore } from '../hooks'
import { ceiling, slots, ticks, type Slot } from '../past'
import { useServices } from '../services'
import { windowNames } from '../types'
import { windowAt } from '../windows'
import { bounds, clock, length, likes, number, part } from '../format'
import { Choice } from './choice'
import { useCountsTime } from './now'

/** What the chart can show: the last n windows of the length that `row` selects. */
const spans = [
  { row: 0, n: 60 },
  { row: 2, n: 144 },
] as const

/** The likes of a video's past windows, with the current one at the right. */
export function PastChart({ id }: { id: string }) {
  const { live, address } = useServices()
  const { windows } = useStore(address.config)
  const [chosen, choose] = useState(1)
  const { row, n } = spans[chosen]!
  const { ms } = windows[row]!
  const counts = useStore(live.of(id))
  const { at: now } = useCountsTime(true)
  const { history, trouble } = useHistory(id, row, n, counts.finals[row]?.start)
  const shown = slots(n, history, { counts, row, now, ms, connected: counts.received })
  const each = part(ms) === 'minute' ? 'minute' : length(ms)
  const csv = address.of(`videos/${encodeURIComponent(id)}/likes/history?window=${windowNames[row]}&from=${new Date(shown[0]!.start).toISOString()}&format=csv`)
  return (
    <section className="past" aria-labelledby="past-title">
      <div className="heading">
        <h2 id="past-title">Likes over time</h2>
        <Choice name="Show the last" options={spans.map((s) => length(s.n * windows[s.row]!.ms))} chosen={chosen} choose={choose} />
      </div>
      <Plot shown={shown} key={row} />
      <p className="quiet past-note">
        <span>{trouble ?? since(history, shown) ?? `One bar per ${each}. The last bar is still growing.`}</span>
        <a href={csv}>As CSV</a>
      </p>
    </section>
  )
}

/**
 * Requests the last n windows of a video. The request is repeated whenever a new final count arrives, and when the
 * counts are live again after an outage. The argument `newest` is the start of the last window with a final count.
 */
function useHistory(id: string, row: number, n: number, newest: number | undefined) {
  const services = useServices()
  const window = windowNames[row]!
  const live = useSelected(services.live.connection, ({ is }) => is === 'live')
  const [state, setState] = useState<{ history?: History; trouble?: string }>({})
  useEffect(() => {
    let left = false
    const { ms } = services.address.config.get().windows[row]!
    const from = new Date(windowAt(services.clock.now(), ms).start - (n - 1) * ms)
    services
      .gateway()
      .history(id, { window, from })
      .then((history) => ({ history }), unknown)
      .then((state) => left || setState(state))
    return () => void (left = true)
  }, [services, id, row, window, n, newest, live])
  return state.history && state.history.window !== window ? {} : state
}

/** Explains a failed request. It shows the gateway's reasons, but hides browser errors such as "Failed to fetch". */
function unknown({ message }: Error): { trouble: string } {
  const why = /^like counter: (.*)/.exec(message)?.[1] ?? 'the gateway does not answer'
  return { trouble: `Past counts are not available: ${why}.` }
}

function since(history: History | undefined, shown: readonly Slot[]): string | undefined {
  const at = history ? Date.parse(history.complete_since) : 0
  return at > shown[0]!.end ? `Counts before ${clock(at)} are not known.` : undefined
}

/**
 * Draws the bars, and shows the count of the chosen bar. The user chooses a bar with a pointer or with the arrow keys.
 * By default, the highest bar is chosen.
 */
function Plot({ shown }: { shown: readonly Slot[] }) {
  const [chosen, choose] = useState<number>()
  const most = shown.reduce((high, slot) => ((slot.likes ?? 0) > (high.likes ?? 0) ? slot : high))
  const slot = shown.find(({ start }) => start === chosen) ?? most
  const top = ceiling(most.likes ?? 0)
  const n = shown.length
  const place = shown.indexOf(slot)
  const at = (start: number) => ({ '--at': (start - shown[0]!.start) / (shown[n - 1]!.end - shown[0]!.start) }) as CSSProperties
  const point = (event: PointerEvent) => {
    const { left, width } = event.currentTarget.getBoundingClientRect()
    choose(shown[Math.min(n - 1, Math.max(0, Math.floor(((event.clientX - left) / width) * n)))]!.start)
  }
  const valueText = `${slot.likes === undefined ? 'not known' : likes(slot.likes)}, ${bounds(slot)}${slot.is === 'final' ? '' : ', not final'}`
  return (
    <div className="plot">
      <p className="plot-read" aria-hidden="true">
        {most.likes ? (
          <>
            <b>{number(slot.likes)}</b> {slot.likes === 1 ? 'like' : 'likes'}, {bounds(slot)}
            <span>{slot === most && chosen === undefined ? 'the most' : slot.is === 'final' ? '' : 'so far'}</span>
          </>
        ) : (
          'No likes in this time.'
        )}
      </p>
      <div className="plot-bars" onPointerMove={point} onPointerDown={point} onPointerLeave={() => choose(undefined)}>
        <svg viewBox={`0 0 ${n * 4} 100`} preserveAspectRatio="none" aria-hidden="true">
          <path className="plot-grid" d={`M0 0H${n * 4}M0 50H${n * 4}`} />
          <path className="plot-past" d={shown.map((s, i) => (i === n - 1 ? '' : bar(i, s, top))).join('')} />
          <path className="plot-now" d={bar(n - 1, shown[n - 1]!, top)} />
          <path className="plot-chosen" d={bar(place, slot, top)} />
        </svg>
        <span className="plot-line" data-high="1">
          {number(top)}
        </span>
        <span className="plot-line" data-high="0.5">
          {number(top / 2)}
        </span>
        <input
          type="range"
          aria-label="Window"
          min={0}
          max={n - 1}
          value={place}
          aria-valuetext={valueText}
          onChange={(event) => choose(shown[event.currentTarget.valueAsNumber]!.start)}
          onBlur={() => choose(undefined)}
        />
      </div>
      <p className="plot-times" aria-hidden="true">
        {ticks(shown).map((start) => (
          <span key={start} style={at(start)}>
            {bounds({ start, end: start + shown[0]!.end - shown[0]!.start }).split('–')[0]}
          </span>
        ))}
      </p>
    </div>
  )
}

/** Returns the path of a bar. A bar has a minimum height, so that even a single like can be seen. */
function bar(i: number, { likes }: Slot, top: number): string {
  return likes ? `M${i * 4 + 0.5} 100V${(100 - Math.max(1.5, (likes / top) * 100)).toFixed(2)}h3V100z` : ''
}
