import { useEffect, useState, type CSSProperties, type PointerEvent } from 'react'
import { useSelected, useStore } from '../hooks'
import { ceiling, edges, opening, periods, slots, spans, ticks, wording, type History, type Slot, type Span } from '../past'
import { useServices, type Services } from '../services'
import { dayAndClock, likes, number, reason, zone } from '../format'
import { Choice } from './choice'
import { useCountsTime } from './now'

/** The likes of a video's past windows, hours or days, with the current one at the right. */
export function PastChart({ id }: { id: string }) {
  const services = useServices()
  const { live, address } = services
  const { windows } = useStore(address.config)
  const [chosen, choose] = useSpan(id)
  const span = spans[chosen ?? 0]!
  const { row, n, window } = span
  const { ms } = windows[row]!
  const counts = useStore(live.of(id))
  const { at: now } = useCountsTime(true)
  const { history, trouble } = useHistory(id, span, counts.finals[row]?.start)
  const known = { counts, row, now, ms, connected: counts.received }
  const shown = zoned(span) ? periods(edges(span, now, ms), history, known) : slots(n, history, known)
  const words = wording(span, ms)
  const query = new URLSearchParams({ window, from: new Date(shown[0]!.start).toISOString(), ...(zoned(span) && { tz: zone() }), format: 'csv' })
  const moved = history?.counts.some(({ start }) => Date.parse(start) > shown[0]!.start && Date.parse(start) < now && !shown.some((slot) => slot.start === Date.parse(start)))
  const where = `, in your time zone (${zone()})${moved ? '; older bars follow UTC' : ''}`
  const note = `One bar per ${words.each}${zoned(span) ? where : ''}. ${since(history, shown)}`
  return (
    <section className="past" aria-labelledby="past-title" aria-busy={chosen === undefined}>
      <div className="heading">
        <h2 id="past-title">Likes over time</h2>
        <Choice name="Show the last" options={spans.map((s) => wording(s, windows[s.row]!.ms).name)} chosen={chosen ?? -1} choose={choose} />
      </div>
      <Plot shown={shown} words={words} loading={chosen === undefined || !(history ?? trouble)} key={chosen} />
      <p className="quiet past-note">
        <span>{trouble ?? note}</span>
        <a href={address.of(`videos/${encodeURIComponent(id)}/likes/history?${query}`)}>As CSV</a>
      </p>
    </section>
  )
}

const zoned = ({ window }: Span): boolean => window === '1h' || window === '1d'

function request(services: Services, id: string, span: Span): Promise<History> {
  const { ms } = services.address.config.get().windows[span.row]!
  const from = new Date(edges(span, services.clock.now(), ms)[0]!)
  return services.gateway().history(id, { window: span.window, from, ...(zoned(span) && { tz: zone() }) })
}

/** Holds the index of the shown span. It is undefined until the histories have shown where the likes are. */
function useSpan(id: string): [number | undefined, (i: number) => void] {
  const services = useServices()
  const { windows } = useStore(services.address.config)
  const [chosen, choose] = useState<number>()
  const [found, setFound] = useState<number>()
  const pane = windows[0]!.ms // it changes once the gateway's settings have arrived
  useEffect(() => {
    let left = false
    void Promise.all(spans.map((span) => request(services, id, span).catch(() => undefined))).then((all) => left || setFound(opening(all)))
    return () => void (left = true)
  }, [services, id, pane])
  return [chosen ?? found, choose]
}

/**
 * Requests a span of a video's history. The request is repeated whenever a new final count arrives, and when the
 * counts are live again after an outage. The argument `newest` is the start of the last window with a final count.
 */
function useHistory(id: string, span: Span, newest: number | undefined) {
  const services = useServices()
  const live = useSelected(services.live.connection, ({ is }) => is === 'live')
  const [state, setState] = useState<{ span?: Span; history?: History; trouble?: string }>({})
  useEffect(() => {
    let left = false
    void request(services, id, span)
      .then((history) => ({ history }), (error: Error) => ({ trouble: `Past counts are not available: ${reason(error)}.` }))
      .then((state) => left || setState({ span, ...state }))
    return () => void (left = true)
  }, [services, id, span, newest, live])
  return state.span === span ? state : {}
}

function since(history: History | undefined, shown: readonly Slot[]): string {
  const at = history ? Date.parse(history.complete_since) : 0
  return at > shown[0]!.end ? `Counts are complete since ${dayAndClock(at)}.` : 'The last bar is still growing.'
}

type PlotProps = { shown: readonly Slot[]; words: ReturnType<typeof wording>; loading: boolean }

/**
 * Draws the bars, and shows the count of the chosen bar. The user chooses a bar with a pointer or with the arrow keys.
 * By default, the highest bar is chosen.
 */
function Plot({ shown, words, loading }: PlotProps) {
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
  const valueText = `${slot.likes === undefined ? 'not known' : likes(slot.likes)}, ${words.when(slot)}${slot.is === 'final' ? '' : ', not final'}`
  return (
    <div className="plot">
      <p className="plot-read" aria-hidden="true">
        {!loading && !most.likes && 'No likes in this time.'}
        {!loading && Boolean(most.likes) && (
          <>
            {chosen === undefined && 'Peak: '}
            <b>{number(slot.likes)}</b> {slot.likes === 1 ? 'like' : 'likes'} {words.when(slot)}
            {slot.is !== 'final' && <span>so far</span>}
          </>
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
            {words.tick(start)}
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
