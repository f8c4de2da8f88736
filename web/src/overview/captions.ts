// What the figure and the bars of a chart mean.

import { sum, type Slot } from '../past'
import { isShort } from './period'
import type { Series } from './series'
import type { Site } from './site'
import { instantName, unitName } from './words'

/** Reports whether a click on a bar opens its period. */
export const opens = ({ unit }: Series, shown: readonly Slot[]): boolean => !isShort(unit) && shown.length > 1

/** Reports whether the bars have a sum, but there may have been more likes than the history has on record. */
export const mayLack = ({ period, whole }: Series, shown: readonly Slot[]): boolean =>
  period.kind === 'all' || (!whole && sum(shown) !== undefined)

/** Explains a chart. `doubtUntil` is set if the period is not compared because older likes may be missing. */
export function caption(series: Series, shown: readonly Slot[], doubtUntil?: number): string {
  const { period, unit, moment } = series
  if (shown[0]!.start > moment.now) return 'This period has not begun.'
  const sentences = [`One bar per ${unitName(unit, moment.pane)}.`]
  if (opens(series, shown)) sentences.push(`Select a bar to open its ${unit}.`)
  if (unit === 'day' && shown.length === 1) sentences.push('The hours of this day are no longer known.')
  if (period.kind === 'all') sentences.push('Imported likes are on record only after a backfill.')
  if (series.followsUtc) sentences.push('Older bars follow UTC.')
  return [...sentences, ...completeness(series, doubtUntil)].join(' ')
}

/** Explains the overview's chart, with its comparison. */
export function siteCaption(site: Site): string {
  const { before, compared, history, moment } = site
  const sentences = [caption(site, site.shown, site.doubtUntil)]
  const earlier = `the ${site.compare ?? 'period'} before`
  if (before) sentences.push(compared?.some(Boolean) ? `Gray bars show ${earlier}.` : `Such short bars are not known for ${earlier}.`)
  sentences.push(...percentage(site))
  if (site.onlyDays) sentences.push(`There is no comparison, since only whole days are known for ${earlier}.`)
  if (site.failure) sentences.push(`The comparison cannot be read for now: ${site.failure}.`)
  // A section's counts may come from the gateway's cache, which the page's "Counts as of" does not know.
  if (site.prefix && history.stale && history.as_of) sentences.push(`As of ${instantName(Date.parse(history.as_of), moment.tz)}.`)
  return sentences.join(' ')
}

function percentage({ before }: Site): string[] {
  if (!before || before.likes <= 0) return [] // there is no percentage of nothing, however long the times are
  if (before.coarse) return ['There is no percentage, since older counts are kept only for whole hours or days.']
  return before.scale === 1 ? [] : ['The percentage compares likes per hour, since the two times differ in length.']
}

function completeness({ history, moment, whole }: Series, doubtUntil: number | undefined): string[] {
  if (whole && doubtUntil === undefined) return []
  const since = doubtUntil ?? Date.parse(history.complete_since)
  const time = instantName(since, moment.tz)
  const uncompared = doubtUntil === undefined ? '' : ', so this period is not compared'
  if (!history.counts.some(({ end }) => Date.parse(end) <= since)) return [`Counts are complete since ${time}${uncompared}.`]
  // The gateway does not say which of the two it is.
  return [
    `Counts before ${time} are from a backfill, or from before a gap in the history.`,
    `The gateway cannot tell whether any are missing${uncompared}.`,
  ]
}
