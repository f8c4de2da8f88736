// Formats numbers, times and titles for the page.

import { wallTime } from './overview/zone'

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 })

/** Formats 12345 as 12,345, and an unknown number as a dash. */
export const number = (n: number | undefined): string => (n === undefined ? '–' : whole.format(n))

/** Likes per second: 0.4, 12, 3,400. */
export const rate = (perSecond: number): string =>
  perSecond > 0 && perSecond < 9.95 ? perSecond.toFixed(1) : number(Math.round(perSecond))

const second = 1000
const minute = 60 * second
const hour = 60 * minute

/** The length of a window: 1 min, 2 s, 10 h. */
export function length(ms: number): string {
  if (ms % hour === 0) return `${ms / hour} h`
  return ms % minute === 0 ? `${ms / minute} min` : `${ms / second} s`
}

/** Returns what a column of the like generator's plan is called: 'minute' if it lasts a minute, else 'window'. */
export const part = (ms: number): 'minute' | 'window' => (ms === minute ? 'minute' : 'window')

/** Returns a function that formats a time of day, in the zone `tz` or else in the browser's. */
function timeOfDay(more: Intl.DateTimeFormatOptions): (at: number, tz?: string) => string {
  const options = { hour: '2-digit', minute: '2-digit', ...more } as const
  const local = new Intl.DateTimeFormat('en-GB', options)
  let utc: Intl.DateTimeFormat | undefined
  return (at, tz) => (tz ? (utc ??= new Intl.DateTimeFormat('en-GB', { ...options, timeZone: 'UTC' })).format(wallTime(at, tz)) : local.format(at))
}

const minutes = timeOfDay({})
const seconds = timeOfDay({ second: '2-digit' })
const tenths = timeOfDay({ second: '2-digit', fractionalSecondDigits: 1 })

/**
 * Formats the start and end of a window: 10:04–10:05. If a window does not last whole minutes, the seconds are shown as
 * well. The end then omits the leading fields that it shares with the start: 10:04:06–08, 10:04:40–06:20,
 * 10:59:40–11:01:20.
 */
export function bounds({ start, end }: { start: number; end: number }, tz?: string): string {
  if ((end - start) % minute === 0) return `${minutes(start, tz)}–${minutes(end, tz)}`
  const format = (end - start) % second === 0 ? seconds : tenths
  const [from, to] = [format(start, tz), format(end, tz)]
  if (from.slice(0, 2) !== to.slice(0, 2)) return `${from}–${to}`
  return `${from}–${from.slice(0, 5) === to.slice(0, 5) ? to.slice(6) : to.slice(3)}`
}

/** Formats a window for a narrow column: 10:04–10:05. With seconds, only the end has room: to 10:04:08. */
export function shortBounds({ start, end }: { start: number; end: number }, tz?: string): string {
  if ((end - start) % minute === 0) return bounds({ start, end }, tz)
  return `to ${((end - start) % second === 0 ? seconds : tenths)(end, tz)}`
}

/** An instant to the minute: 12:47. */
export const clock = (at: number): string => minutes(at)

const days = new Intl.DateTimeFormat('en-US', { month: 'short', day: 'numeric' })

/** The day of an instant: Dec 27. */
export const day = (at: number): string => days.format(at)

/** An instant with its day: Dec 27, 12:47. */
export const dayAndClock = (at: number): string => `${day(at)}, ${clock(at)}`

/** The viewer's time zone, such as Europe/Warsaw. It is UTC if the browser does not know it. */
export const zone = (): string => {
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions()
  return timeZone && timeZone !== 'Etc/Unknown' ? timeZone : 'UTC'
}

/** An instant to the second: 12:47:02. */
export const time = (at: number): string => seconds(at)

/** A past instant: 12:47:02, or Dec 27, 12:47 once it is old enough to be mistaken for a time of today. */
export const past = (at: number, now: number): string => (now - at < 12 * hour ? time(at) : dayAndClock(at))

/** The time left until an instant: 42 s, 7:05, 1:07:05. */
export function left(until: number, now: number): string {
  const s = Math.max(0, Math.ceil((until - now) / second))
  if (s < 60) return `${s} s`
  const two = (n: number) => String(n % 60).padStart(2, '0')
  return s < 3600 ? `${Math.floor(s / 60)}:${two(s)}` : `${Math.floor(s / 3600)}:${two(Math.floor(s / 60))}:${two(s)}`
}

// Control characters, and the characters that set the text direction (embeddings, overrides and isolates). By setting
// the direction, a title could reverse the text beside it.
const unsafe = /[\u0000-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g

/** Cleans an untrusted title or id: removes the characters that change how other text is shown. */
export const plain = (text: string): string => text.replace(unsafe, '').trim()

/** Decodes a path. One that is not percent-encoded stays as it is. */
export function decoded(path: string): string {
  try {
    return decodeURI(path)
  } catch {
    return path
  }
}

/** Writes an id or a prefix with its letters, as an address bar does: /caf%C3%A9/ becomes /café/. */
export const readable = (id: string): string => plain(id.replace(/(%[89a-f][\da-f])+/gi, decoded))

/** Returns a video's title. If the title is only a long id in hex, returns “Video” and the beginning of the id. */
export const shortTitle = ({ id, title }: { id: string; title: string }): string =>
  title === id && /^[\da-f-]{25,}$/i.test(id) ? `Video ${id.slice(0, 8)}` : readable(title)

/** Quotes a title for use in a sentence, and isolates it so that its writing direction does not affect the sentence. */
export const quoted = (title: string): string => `“\u2068${title}\u2069”`

/** Formats a number of likes: 1 like, 2 likes. */
export const likes = (n: number): string => `${number(n)} ${n === 1 ? 'like' : 'likes'}`

/** Returns why a request to the gateway failed: the gateway's reason, but no browser error like "Failed to fetch". */
export const reason = ({ message }: Error): string => /^like counter: (.*)/.exec(message)?.[1] ?? 'the gateway does not answer'
