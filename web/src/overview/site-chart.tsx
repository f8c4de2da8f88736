import type { ReactNode } from 'react'
import { number } from '../format'
import { sum } from '../past'
import { Note } from '../ui/note'
import { mayLack, siteCaption } from './captions'
import { Chart } from './chart'
import type { Compare } from './earlier'
import { chartFile } from './files'
import type { Period } from './period'
import type { Select } from './selection'
import type { Figure, Site } from './site'
import { change, usedRangeName } from './words'

type Props = {
  site: Site | undefined
  /** The number of the chosen period, while `site` is missing or still that of another choice. */
  early: Figure | undefined
  trouble: string | undefined
  busy: boolean
  period: Period
  compare: Compare
  select: Select
}

/** The likes of the site or of a section in a period: their sum, that of an earlier period, and a chart of both. */
export function SiteChart({ site, early, trouble, busy, period, compare, select }: Props): ReactNode {
  const comparison = !early && site?.compare === compare ? site : undefined // the last figure must not get the next choice's name
  const figure = early ?? (site && { likes: sum(site.shown), partial: mayLack(site, site.shown) })
  const before = comparison?.before
  const changed = site && before && !before.coarse && change(site.likes, before.likes * before.scale)
  return (
    <section className="past site" aria-label="Likes over time" aria-busy={busy}>
      <dl data-current={early !== undefined}>
        <div>
          <dt>{figure?.partial ? 'Likes on record' : 'Likes'}</dt>
          <dd>
            <b>{number(figure?.likes)}</b>{' '}
            {changed && <span className="change" data-up={changed.startsWith('+')}>{changed}</span>}
          </dd>
        </div>
        {period.kind !== 'all' && (
          <div className="comparison">
            <dt>
              <select
                aria-label="Compare with"
                value={compare ?? ''}
                onChange={({ target }) => select({ compare: target.value ? 'year' : undefined })}
              >
                <option value="">The period before</option>
                <option value="year">The year before</option>
              </select>
            </dt>
            <dd>{comparison && <Before site={comparison} />}</dd>
          </div>
        )}
      </dl>
      {site && <Chart series={site} shown={site.shown} compared={site.compared} select={select} />}
      {!site && !trouble && <div className="no-plot" />}
      <Note
        text={site ? siteCaption(site) : 'Reading the counts…'}
        trouble={trouble}
        file={site && chartFile(site, site.shown)}
      />
    </section>
  )
}

const absences = { all: 'Not on record', part: 'Only partly on record' }

function Before({ site: { before, unrecorded, moment } }: { site: Site }): ReactNode {
  if (!before) return <p className="quiet">{unrecorded ? absences[unrecorded] : 'Not compared'}</p>
  return (
    <>
      <b>{number(before.likes)}</b>
      <p className="quiet">{usedRangeName(before, moment.tz)}</p>
    </>
  )
}
