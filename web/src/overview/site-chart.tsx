import type { ReactNode } from 'react'
import type { Rows } from '../csv'
import { number } from '../format'
import { sum, table } from '../past'
import { Note } from '../ui/note'
import { caption, mayLack } from './captions'
import { Chart } from './chart'
import { useListing } from './hooks'
import type { Period } from './period'
import type { Select } from './selection'
import { loadSite, type Site } from './site'
import { change, rangeName, timestamp, unitName } from './words'

type Props = { period: Period; section: string; tz: string; select: Select }

/** The likes of all videos in a period: their sum, that of the period before, and a chart. */
export function SiteChart({ period, section, tz, select }: Props): ReactNode {
  const { answer: site, trouble, busy } = useListing({ period, tz }, loadSite)
  const changed = site?.before && change(site.likes, site.before.likes)
  return (
    <section className="past site" aria-label="Likes over time" aria-busy={busy}>
      <dl>
        <div>
          <dt>
            {site && mayLack(site, site.shown) ? 'Likes on record' : 'Likes'}
            {section && ' in all sections'}
          </dt>
          <dd>
            <b>{number(site && sum(site.shown))}</b>{' '}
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
      {site ? <Chart series={site} shown={site.shown} select={select} /> : <div className="no-plot" />}
      <Note
        text={site ? caption(site, site.shown, site.doubtUntil) : 'Reading the counts…'}
        trouble={trouble}
        file={site ? `likes-per-${unitName(site.unit, site.moment.pane)}` : ''}
        rows={site && rowsOf(site)}
      />
    </section>
  )
}

function rowsOf({ shown, history, unit, moment: { tz, now } }: Site): Rows {
  const written = (at: number): string => timestamp(at, tz).slice(0, unit === 'pane' ? undefined : -':00'.length)
  const begun = table(shown, history).filter(({ start, count }) => start <= now || count)
  return [[`start (${tz})`, 'likes', 'unlikes', 'net'], ...begun.map((row) => [written(row.start), row.count, row.unlikes, row.gain])]
}
