// Recognizes the days that a backfill has added as one count. A part of such a day has all of its likes, or none.

import { addDays, dayMs, hourMs } from './dates'
import type { Get } from './hooks'
import type { Range } from './period'
import { sumOf } from './series'
import { dayAt, midnight } from './zone'

const fewestLikes = 3 // fewer may well have come in one hour

/** Returns the day that has an instant. */
export function dayAround(at: number, tz: string): Range {
  const day = dayAt(at, tz)
  return { from: midnight(day, tz), to: midnight(addDays(day, 1), tz) }
}

/**
 * Reports whether all likes of a day lie where a backfill puts a day's count. That is 10:00 UTC or, in a zone where
 * that is another date, the day's first or last hour. `get` reads the whole site, whose old hours a gateway keeps.
 */
export async function isOneCount(get: Get, day: Range, tz: string): Promise<boolean> {
  const { likes } = await sumOf(get, day, tz)
  if (likes < fewestLikes) return false
  const tenUtc = Date.parse(`${dayAt(day.from, tz)}T10:00Z`)
  const withinDay = Math.max(day.from, Math.min(tenUtc, day.to - hourMs))
  // A file's zone need not be the reader's, whose day may then have the count of a neighboring date.
  for (const at of new Set([withinDay, tenUtc, tenUtc - dayMs, tenUtc + dayMs])) {
    if (at < day.from || at >= day.to) continue
    // The gateway widens this minute to the shortest window that it still has.
    const part = await sumOf(get, { from: at, to: at + 60_000 }, tz)
    if (part.likes === likes && Date.parse(part.to) - Date.parse(part.from) <= hourMs) return true
  }
  return false
}
