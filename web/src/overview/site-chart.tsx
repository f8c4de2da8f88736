import { dayAndClock, number, zone } from '../format'
import { bars, caption, edges, table, wording, type Span } from '../past'
import { useServices } from '../services'
import { Choice } from '../ui/choice'
import { Note } from '../ui/note'
import { Plot } from '../ui/plot'
import { useKeptChoice, useListing } from './hooks'
import { change, loadPeriod } from './period'

const spans: readonly Span[] = [{ window: '1h', n: 24, row: 0 }, ...[7, 30, 90].map((n): Span => ({ window: '1d', n, row: 0 }))]

/** Writes 2026-12-27 14:00, which spreadsheets read in any language. */
const wallClock = new Intl.DateTimeFormat('sv', { dateStyle: 'short', timeStyle: 'short' })

/** The likes of all videos per hour or day, and their sum beside that of the period before. */
export function SiteChart() {
  const now = useServices().clock.now()
  const [chosen, choose] = useKeptChoice('overview-chart', spans, 2)
  const span = spans[chosen]!
  const words = wording(span, 0)
  const { answer, trouble } = useListing(span, loadPeriod)
  const shown = answer?.shown ?? bars(edges(span, now, 0), undefined, now)
  const before = answer?.before
  const changed = before && answer.whole && change(answer.likes, before.likes)
  const rows = answer && table(shown, answer.history).map((row) => [wallClock.format(row.start), row.count, row.unlikes, row.gain])
  return (
    <section className="past site" aria-label="Likes over time" aria-busy={!answer && !trouble}>
      <Choice name="Show the last" options={spans.map((each) => wording(each, 0).name)} chosen={chosen} choose={choose} />
      <dl>
        <div>
          <dt>
            Last {words.name}
            {answer?.whole === false && ', in part'}
          </dt>
          <dd>
            <b>{number(answer?.likes)}</b> {changed && <span className="change" data-up={changed.startsWith('+')}>{changed}</span>}
          </dd>
        </div>
        <div>
          <dt>The {words.name} before</dt>
          <dd>
            <b>{number(before?.likes)}</b>
            <p className="quiet">{before ? `${dayAndClock(before.from)} to ${dayAndClock(before.to)}` : answer && 'older than the history'}</p>
          </dd>
        </div>
      </dl>
      <Plot shown={shown} words={words} history={answer?.history} loading={!answer || (!answer.whole && answer.history.counts.length === 0)} key={chosen} />
      <Note
        text={caption(span, 0, answer?.history, shown)}
        trouble={trouble}
        file={`likes-per-${words.each}`}
        rows={rows && [[`start (${zone()})`, 'likes', 'unlikes', 'net'], ...rows]}
      />
    </section>
  )
}
