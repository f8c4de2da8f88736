// Reads the likes that a period is compared with.

import type { Sum } from '../../client/src/gateway'
import { reason } from '../format'
import { bars, sum, type Slot } from '../past'
import { dayAround, isOneCount } from './backfilled'
import { addDays, dayMs, hourMs } from './dates'
import { earlierOf, type Compare, type Earlier } from './earlier'
import type { Get } from './hooks'
import { daysOf, isShort, rangeOf, type Range } from './period'
import { lacksHours, loadSeries, ofSection, sumOf, type Series } from './series'
import { beginsDay, midnight } from './zone'

/** Likes less unlikes, within the bounds that the gateway has used. The history is complete from `since` on. */
type Counted = Range & { likes: number; since: number }

export type Comparison = {
  /**
   * With `coarse`, the bounds have moved so far that a percentage would mislead. If they have moved less,
   * the likes times `scale` are those of a time as long as the later one.
   */
  before: (Counted & { coarse: boolean; scale: number }) | undefined
  /** The earlier bar beside each bar of the chart. */
  compared?: (Slot | undefined)[]
  /** Is set in place of `before` if one of the two periods may lack likes: the history is complete since then. */
  doubtUntil?: number
  /** Is set in place of `before` if the site's record begins too late for all or a part of the earlier period. */
  unrecorded?: 'all' | 'part' | undefined
  /** Is set in place of `before` if the last hours would be compared with two whole days. */
  onlyDays?: boolean
  /** Is set in place of `before` if a section's earlier likes could not be read, and says why. */
  failure?: string
}

type Later = Series & { shown: readonly Slot[]; prefix: string; compare: Compare }

/** The time that should be compared, the time that is `read` for it, and whether its likes have their real hours. */
type Span = { range: Range; read: Range; hasHours: boolean }

const none: Comparison = { before: undefined }

const lengthOf = ({ from, to }: Range): number => to - from

/**
 * Reads the likes of the earlier period. It is no measure if the history may lack a part of either period, or if the
 * site's very first like came after its first tenth. `get` reads the whole site.
 */
export async function loadComparison(get: Get, later: Later): Promise<Comparison> {
  const { period, moment, history, prefix } = later
  const earlier = earlierOf(period, moment, later.compare)
  const asOf = history.as_of ? Date.parse(history.as_of) : moment.now
  if (!earlier || asOf <= rangeOf(period, moment).from) return none
  const range = earlier.upTo(asOf)
  if (lengthOf(range) <= 0) return none
  if (!later.whole) return { ...none, doubtUntil: Date.parse(history.complete_since) }

  // The site's sums tell what is on record for a section too, and cost no scan.
  const span = await spanOf(get, later, range)
  const beginning = { from: 0, to: Math.max(1, range.from + Math.ceil(lengthOf(range) / 10)) }
  const [site, early] = await Promise.all([sumOf(get, span.read, moment.tz), sumOf(get, beginning, moment.tz)])
  const ofSite = counted(site)
  if (ofSite.since > ofSite.from) return { ...none, doubtUntil: ofSite.since, unrecorded: site.likes ? undefined : 'all' }
  if (early.likes === 0) return { ...none, unrecorded: site.likes ? 'part' : 'all' }

  if (!prefix) return compareWith(get, later, earlier, span, ofSite)
  // A busy gateway may refuse these scans, which must not cost the section its own figures.
  return compareWith(ofSection(get, prefix), later, earlier, span).catch((error: Error) => ({ ...none, failure: reason(error) }))
}

/** Widens a range to the whole of its first and its last day, if the likes of that day have no real hours. */
async function spanOf(get: Get, { period, moment, unit }: Later, range: Range): Promise<Span> {
  const { tz } = moment
  const first = dayAround(range.from, tz)
  const last = dayAround(range.to - 1, tz)
  const days = first.from === last.from ? [first] : [first, last]
  const span = { range, read: range, hasHours: true }
  for (const day of days) {
    const isDivided = isShort(unit) || day.from < range.from || day.to > range.to
    const isEarlier = day.to <= rangeOf(period, moment).from
    if (!isDivided || !isEarlier || !(await isOneCount(get, day, tz))) continue
    span.read = { from: Math.min(span.read.from, day.from), to: Math.max(span.read.to, day.to) }
    span.hasHours = false
  }
  return span
}

/** Reads the earlier bars, and the likes of the compared range unless those are known. */
async function compareWith(get: Get, later: Later, earlier: Earlier, span: Span, known?: Counted): Promise<Comparison> {
  const { range, read, hasHours } = span
  const series = await loadSeries(get, earlier.period, earlier.moment, later.unit)
  const before = known ?? (await sumOfSection(get, series, read))
  if (before.since > before.from) return { ...none, doubtUntil: before.since }
  if (lengthOf(before) <= 0) return none
  if (!daysOf(later.period, later.moment) && lengthOf(before) > Math.max(lengthOf(range), dayMs) + hourMs) return { ...none, onlyDays: true }
  const moved = Math.abs(lengthOf(before) / lengthOf(range) - 1)
  const unfinished = range.to < rangeOf(earlier.period, earlier.moment).to
  const scale = unfinished && moved > 0.005 ? lengthOf(range) / lengthOf(before) : 1 // less hardly shows in whole percent
  const compared = isShort(later.unit) && !hasHours ? [] : barsBeside(later, earlier, series)
  return { before: { ...before, coarse: moved > 0.05, scale }, compared }
}

const counted = ({ from, to, complete_since, likes, unlikes = 0 }: Sum): Counted =>
  ({ from: Date.parse(from), to: Date.parse(to), since: Date.parse(complete_since), likes: likes - unlikes })

/** Returns the likes of a range. If that is the whole of a series, adding up its counts saves the gateway a scan. */
async function sumOfSection(get: Get, series: Series, range: Range): Promise<Counted> {
  const { period, moment, history } = series
  const to = Date.parse(history.to)
  const whole = rangeOf(period, moment)
  if (range.from !== whole.from || range.to !== whole.to || !beginsDay(to, moment.tz)) return sumOfPart(get, series, range)
  const likes = sum(bars([range.from, range.to], history, Infinity)) ?? 0
  return { from: Date.parse(history.from), to, since: Date.parse(history.complete_since), likes }
}

/** A gateway widens a part of an old day to the UTC days that it touches. Only the whole day keeps its date. */
async function sumOfPart(get: Get, { period, moment }: Series, range: Range): Promise<Counted> {
  const part = counted(await sumOf(get, range, moment.tz))
  const days = daysOf(period, moment)
  if (!days || lengthOf(range) >= dayMs || lengthOf(part) < dayMs) return part
  return counted(await sumOf(get, { from: range.from, to: midnight(addDays(days.first, 1), moment.tz) }, moment.tz))
}

function barsBeside({ shown, unit, moment }: Later, earlier: Earlier, series: Series): (Slot | undefined)[] {
  const onlyDays = unit === 'hour' && (series.unit !== unit || lacksHours(series.history, rangeOf(series.period, series.moment)))
  if (onlyDays) return []
  return shown.map(({ start, end }) => {
    const range = earlier.beside({ from: start, to: end }, unit)
    const bar = range && bars([range.from, range.to], series.history, moment.now)[0]
    return bar?.likes === undefined ? undefined : bar
  })
}
