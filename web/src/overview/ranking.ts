import type { Freshness, Ranking } from '../../client/src/gateway'
import { quoted, readable } from '../format'
import type { Get } from './hooks'
import { daysOf, isPreset, queryOf, rangeOf, textOf, type Moment, type Period, type Range } from './period'
import { prefixesOf, sectionsLike } from './sections'
import { ofSection } from './series'
import { instantName, periodName, rangeName } from './words'
import { beginsDay, wallTime } from './zone'

/** The periods that are windows of the gateway. Their rankings never wait for those with dates. */
const windows = ['1d', '7d', '30d', 'all']

/** `listed` has the sections of the list of videos that `section` may mean. */
type Choice = { period: Period; section: string; listed?: readonly string[] }
type Response = Ranking & Freshness & { prefix?: string }

export type Ranked = Response & Choice & { moment: Moment }

/** Requests the ranking of a period, with the first of its section's prefixes that has likes. */
export async function loadRanking(get: Get, { period, section, listed = [] }: Choice, moment: Moment): Promise<Ranked> {
  const { tz } = moment
  const window = textOf(period)
  if (windows.includes(window)) {
    const ranking = await rankSection(get, { window, tz }, section, listed)
    // A window has the gateway's days. With other rules for the zone, these are not the days that the page names.
    if (period.kind === 'all' || beginsDay(Date.parse(ranking.start), tz)) return { ...ranking, period, section, moment }
  }
  return { ...(await rankSection(get, queryOf(rangeOf(period, moment), tz), section, listed)), period, section, moment }
}

async function rankSection(get: Get, time: Record<string, string>, section: string, listed: readonly string[]): Promise<Response> {
  const tried = new Map<string, Response>()
  const firstLiked = async (prefixes: readonly string[]): Promise<Response | undefined> => {
    for (const prefix of prefixes.filter((prefix) => !tried.has(prefix))) {
      tried.set(prefix, await rank(get, time, prefix))
      if (tried.get(prefix)!.videos.length > 0) return tried.get(prefix)
    }
    return undefined
  }
  // Ids differ in letter case, so the most liked ones must show how the site spells a section that the list lacks.
  const ofLiked = async (of: Record<string, string>) => sectionsLike(section, (await rank(get, of, '')).videos.map(({ id }) => id))
  const found = (await firstLiked([...prefixesOf(section), ...listed])) ??
    (section ? ((await firstLiked(await ofLiked(time))) ?? (await firstLiked(await ofLiked({ window: 'all' })))) : undefined)
  if (found) return found
  const empty = [...tried.values()]
  if (empty.length === 1 || time['window'] === 'all') return empty[0]!
  // A section without a ranking may still have unlikes, or likes in the compared period, so its spelling matters.
  for (const ranking of empty) {
    const ever = await rank(get, { window: 'all' }, ranking.prefix!)
    if (ever.videos.length > 0) return ranking
  }
  return empty[0]!
}

const rank = (get: Get, time: Record<string, string>, prefix: string): Promise<Response> =>
  ofSection(get, prefix)<Response>('videos/trending', { ...time, limit: '100' })

/** Returns the places of counts that are in falling order. Equal counts share one: 1, 2, 2, 4. */
export const placesOf = (counts: readonly number[]): number[] => counts.map((count) => counts.indexOf(count) + 1)

/** Says what a ranking covers. */
export function describe(ranking: Ranked): string {
  const section = ranking.prefix ? ` Only ids that begin with ${quoted(readable(ranking.prefix))}.` : ''
  const text = describePeriod(ranking) + section
  return text.includes('. ') ? text : text.slice(0, -1) // a name alone is no sentence
}

/** Names a period, or the bounds that the gateway has used in its place. */
function coverage(period: Period, used: Range, moment: Moment): string {
  const { from, to } = rangeOf(period, moment)
  const name = periodName(period, moment.pane)
  if (used.from === Math.max(0, from) && (used.to === to || to > moment.now)) return `${name}.`
  const sameDate = (bound: number, asked: number): boolean => bound === asked || bound === wallTime(asked, moment.tz)
  if (daysOf(period, moment) && sameDate(used.from, from) && sameDate(used.to, to)) return `${name}, by the days of UTC.`
  return `${rangeName(used, moment.tz)}, since older counts follow the hours or days of UTC.`
}

function describePeriod({ start, end, complete_since, stale, as_of, period, moment }: Ranked): string {
  if (!complete_since) return 'Totals, with imported likes.'
  const { tz } = moment
  const used = { from: Date.parse(start), to: Date.parse(end) }
  const since = Date.parse(complete_since)
  const sentences = [coverage(period, used, moment)]
  if (stale && as_of) sentences.push(`As of ${instantName(Date.parse(as_of), tz)}.`)
  if (since > used.from) sentences.push(`Likes before ${instantName(since, tz)} may be missing.`)
  return sentences.join(' ')
}

/** Explains a ranking without videos. */
export function whyEmpty({ period, prefix }: Ranked): string {
  if (prefix) {
    return 'No likes are known in this section and time. A section is the beginning of an id, up to a slash, ' +
      'colon, dot or bar: recipes/pie is in recipes/.'
  }
  if (period.kind === 'all') return 'No video has a like yet.'
  return `No likes are known in this time.${isPreset(period) ? ' A new like appears in about a minute.' : ''}`
}
