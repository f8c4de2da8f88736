import { useEffect, useState } from 'react'
import { useSelected, useStore } from '../hooks'
import { caption, edges, onLocalDates, opening, periods, slots, spans, table, wording, zoned, zoomed } from '../past'
import type { History, Span } from '../past'
import { useServices, type Services } from '../services'
import { reason, zone } from '../format'
import { Choice } from './choice'
import { Note } from './note'
import { useCountsTime } from './now'
import { Plot } from './plot'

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
  const dated = history && window === '1d' ? onLocalDates(history, (day) => Date.parse(`${day}T00:00`)) : history
  const shown = zoned(span) ? periods(edges(span, now, ms), dated, known) : slots(n, history, known)
  const words = wording(span, ms)
  const rows = dated && table(shown, dated).map((bar) => [instant(bar.start), instant(bar.end), bar.count, bar.late, bar.total, bar.unlikes])
  return (
    <section className="past" aria-labelledby="past-title" aria-busy={chosen === undefined}>
      <div className="heading">
        <h2 id="past-title">Likes over time</h2>
        <Choice name="Show the last" options={spans.map((s) => wording(s, windows[s.row]!.ms).name)} chosen={chosen ?? -1} choose={choose} />
      </div>
      <Plot shown={zoomed(span, shown)} words={words} history={history} loading={chosen === undefined || !(history ?? trouble)} key={chosen} />
      <Note
        text={trouble ?? caption(span, ms, history, shown)}
        file={`likes-${id.replace(/[^\p{L}\p{M}\p{Nd}.-]/gu, '_')}-${window}`}
        rows={rows && [['start', 'end', 'count', 'late', 'total', 'unlikes'], ...rows]}
      />
    </section>
  )
}

const instant = (at: number) => new Date(at).toISOString().replace('.000', '')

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
