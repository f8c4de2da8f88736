import type { Sum } from '../../client/src/gateway'
import { number } from '../format'
import { bars, edges, type History, type Span } from '../past'
import type { Get } from './hooks'

const iso = (at: number) => new Date(at).toISOString()

/** Reads the site's likes in a span, and in the span before up to the same time of day. Unlikes are subtracted. */
export async function loadPeriod(get: Get, span: Span, now: number) {
  const limits = edges(span, now, 0)
  const earlier = edges(span, limits[0]! - 1, 0)
  const until = Math.min(earlier.at(-2)! + now - limits.at(-2)!, limits[0]!)
  const [history, sum] = await Promise.all([
    get<History>('likes/history', { window: span.window, from: iso(limits[0]!), to: iso(limits.at(-1)!) }),
    get<Omit<Sum, 'id'>>('likes/sum', { from: iso(earlier[0]!), to: iso(until) }),
  ])
  const [from, to] = [Date.parse(sum.from), Date.parse(sum.to)]
  const shown = bars(limits, history, now)
  return {
    history,
    shown,
    likes: shown.reduce((all, { likes = 0 }) => all + likes, 0),
    whole: Date.parse(history.complete_since) <= Date.parse(history.from),
    before: Date.parse(sum.complete_since) > from ? undefined : { from, to, likes: sum.likes - (sum.unlikes ?? 0) },
  }
}

/** Says how a sum differs from the one before: +12%. There is no percentage of nothing. */
export function change(likes: number, before: number): string | undefined {
  if (before <= 0) return undefined
  const percent = Math.round((100 * (likes - before)) / before)
  return `${percent === 0 ? '±' : percent > 0 ? '+' : '−'}${number(Math.abs(percent))}%`
}
