// The clock of the address's time zone, which need not be the browser's. A "wall time" is what that clock shows, as
// the instant at which a clock in UTC shows the same.

import { dayMs, hourMs, utcDay } from './dates'

const formats = new Map<string, Intl.DateTimeFormat>()

/** Returns the offset of a zone such as +05:30 or UTC-3. The gateway takes these spellings, but Intl does not. */
function fixedOffset(tz: string): number | undefined {
  if (tz.toUpperCase() === 'Z') return 0
  const match = /^(?:utc|gmt)?([-+])(0?\d|1[0-4])(?::?(00|15|30|45))?$/i.exec(tz)
  if (!match) return undefined
  const minutes = 60 * Number(match[2]) + Number(match[3] ?? 0)
  return (match[1] === '-' ? -minutes : minutes) * 60_000
}

function offsetAt(at: number, tz: string): number {
  const fixed = fixedOffset(tz)
  if (fixed !== undefined) return fixed
  if (!formats.has(tz)) formats.set(tz, new Intl.DateTimeFormat('en', { timeZone: tz, timeZoneName: 'longOffset' }))
  const offset = /[-+]\d\d:\d\d/.exec(formats.get(tz)!.format(at))?.[0] ?? 'Z'
  return -Date.parse(`1970-01-01T00:00${offset}`)
}

/**
 * Reports whether both the browser and the gateway take a zone. The gateway takes no abbreviation such as PST. The
 * functions below throw for a zone that the browser does not know.
 */
export function isZone(tz: string): boolean {
  if (fixedOffset(tz) === undefined && !/\/|^(utc|gmt)$/i.test(tz)) return false
  try {
    return Number.isFinite(offsetAt(0, tz))
  } catch {
    return false
  }
}

export const wallTime = (at: number, tz: string): number => at + offsetAt(at, tz)

export const dayAt = (at: number, tz: string): string => utcDay(wallTime(at, tz))

/** Returns the first instant with a wall time. A time that the clock skips moves forward with it. */
export function instantOf(wall: number, tz: string): number {
  const candidates = [wall - dayMs, wall + dayMs].map((near) => wall - offsetAt(near, tz))
  return candidates.find((at) => wallTime(at, tz) === wall) ?? candidates[0]!
}

export const midnight = (day: string, tz: string): number => instantOf(Date.parse(day), tz)

/**
 * Reports whether a gateway with the browser's rules for a zone may begin a day at an instant. That is midnight or,
 * once the details are gone, the next full hour or the midnight of UTC.
 */
export const beginsDay = (at: number, tz: string): boolean => at % dayMs === 0 || dayAt(at - hourMs, tz) !== dayAt(at, tz)
