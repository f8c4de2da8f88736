import type { ReactNode } from 'react'
import type { Rows } from '../csv'
import { number } from '../format'
import { table, withoutEmptyStart, type Slot } from '../past'
import { Note } from '../ui/note'
import { Plot } from '../ui/plot'
import { useListing } from './hooks'
import { periodOf } from './period'
import type { Select, Selection } from './selection'
import { loadSite, type Site } from './site'
import { change, instantName, labeled, rangeName, timestamp, unitName, wordsOf } from './words'

/** The likes of all videos in a period: their sum, that of the period before, and a chart. */
export function SiteChart({ period, section, tz, select }: Selection & { select: Select }): ReactNode {
  const { answer: site, trouble, busy } = useListing({ period, tz }, loadSite)
  const known = site?.shown.some(({ likes }) => likes !== undefined)
  const changed = site?.before && change(site.likes, site.before.likes)
  return (
    <section className="past site" aria-label="Likes over time" aria-busy={busy}>
      <dl>
        <div>
          <dt>
            {section ? 'Likes in all sections' : 'Likes'}
            {site?.period === 'all' && ', without imported totals'}
            {known && !site?.whole && ', in part'}
          </dt>
          <dd>
            <b>{number(known ? site?.likes : undefined)}</b>{' '}
            {changed && <span className="change" data-up={changed.startsWith('+')}>{changed}</span>}
          </dd>
        </div>
        {site?.before && (
          <div>
            <dt>The period before</dt>
            <dd>
              <b>{number(site.before.likes)}</b>
              <p className="quiet">{rangeName(site.before, site.moment.tz)}</p>
            </dd>
          </div>
        )}
      </dl>
      {site ? <Chart site={site} select={select} /> : <div className="no-plot" />}
      <Note
        text={site ? caption(site) : 'Reading the counts…'}
        trouble={trouble}
        file={site ? `likes-per-${unitName(site.unit, site.moment.pane)}` : ''}
        rows={site && rowsOf(site)}
      />
    </section>
  )
}

const opens = ({ unit, shown }: Site): boolean => unit !== 'pane' && unit !== 'hour' && shown.length > 1

function Chart({ site, select }: { site: Site; select: Select }): ReactNode {
  const { unit, moment, history, whole } = site
  const shown = unit === 'pane' ? withoutEmptyStart(site.shown) : site.shown
  const open = ({ start, end }: Slot): void => select({ period: periodOf({ from: start, to: end }, moment.tz)! })
  return (
    <Plot
      shown={shown}
      words={wordsOf(unit, moment)}
      labeled={labeled(shown, unit, moment.tz)}
      history={history}
      loading={!whole && history.counts.length === 0}
      open={opens(site) ? open : undefined}
    />
  )
}

function caption(site: Site): string {
  const { unit, moment, history, shown, whole } = site
  if (shown[0]!.is === 'future') return 'This period has not begun.'
  const sentences = [`One bar per ${unitName(unit, moment.pane)}.`]
  if (opens(site)) sentences.push(`Select a bar to open its ${unit}.`)
  if (unit === 'day' && shown.length === 1) sentences.push('The hours of this day are no longer known.')
  if (Date.parse(history.from) !== shown[0]!.start && site.period !== 'all') sentences.push('Older bars follow UTC.')
  if (!whole) sentences.push(`Counts are complete since ${instantName(Date.parse(history.complete_since), moment.tz)}.`)
  return sentences.join(' ')
}

function rowsOf({ shown, history, unit, moment: { tz, now } }: Site): Rows {
  const written = (at: number): string => timestamp(at, tz).slice(0, unit === 'pane' ? undefined : -':00'.length)
  const begun = table(shown, history).filter(({ start, count }) => start <= now || count)
  return [[`start (${tz})`, 'likes', 'unlikes', 'net'], ...begun.map((row) => [written(row.start), row.count, row.unlikes, row.gain])]
}
