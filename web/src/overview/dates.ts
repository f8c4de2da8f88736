// Days of the calendar, which are written like 2026-12-24 and have no time zone.

export const hourMs = 3_600_000
export const dayMs = 24 * hourMs

/** The first day that a gateway takes. */
export const epoch = '1970-01-01'

/** Whole days. Both `first` and `last` belong to them. */
export type Dates = { kind: 'year' | 'month' | 'dates'; first: string; last: string }

export const utcDay = (at: number): string => new Date(at).toISOString().slice(0, 10)

export const addDays = (day: string, n: number): string => utcDay(Date.parse(day) + n * dayMs)

export const daysBetween = (from: string, to: string): number => (Date.parse(to) - Date.parse(from)) / dayMs

/** Returns the month, such as 2026-12, that is n months after that of a day. */
export function monthAfter(day: string, n: number): string {
  const date = new Date(day)
  return utcDay(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + n)).slice(0, 7)
}

// Some browsers read February 30 as a day in March.
const exists = (day: string): boolean => day >= epoch && day < '2201' && Date.parse(day) >= 0 && utcDay(Date.parse(day)) === day

/** Reads 2026, 2026-12, 2026-12-24 or 2026-12-01..2026-12-24. Returns undefined for anything else. */
export function datesOf(period: string): Dates | undefined {
  if (exists(`${period}-01-01`)) return { kind: 'year', first: `${period}-01-01`, last: `${period}-12-31` }
  const endOfMonth = [31, 30, 29, 28].map((day) => `${period}-${day}`).find(exists)
  if (endOfMonth) return { kind: 'month', first: `${period}-01`, last: endOfMonth }
  const days = period.split('..')
  return days.length <= 2 && days.every(exists) ? { kind: 'dates', first: days[0]!, last: days.at(-1)! } : undefined
}

/** Writes two days, in any order, as `datesOf` reads them. */
export const between = (one: string, other: string): string => (one === other ? one : [one, other].sort().join('..'))
