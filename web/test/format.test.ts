import { expect, test } from 'vitest'
import { readVideos } from '../src/types'
import { bounds, left, length, part, past, plain, quoted, shortBounds, shortTitle } from '../src/format'

const second = 1000
const minute = 60 * second
/** Returns a time of day in this computer's time zone, because the page shows local times. */
const at = (h: number, m: number, s = 0, ms = 0) => new Date(2026, 10, 22, h, m, s, ms).getTime()
const window = (start: number, ms: number) => bounds({ start, end: start + ms })

test('the formatted start and end identify a window of any length', () => {
  expect(window(at(10, 4), minute)).toBe('10:04–10:05')
  expect(window(at(10, 50), 10 * minute)).toBe('10:50–11:00')
  expect(window(at(10, 4, 6), 2 * second)).toBe('10:04:06–08')
  expect(window(at(12, 36, 50), 10 * second), 'into the next minute').toBe('12:36:50–37:00')
  expect(window(at(12, 36, 40), 100 * second), 'longer than a minute').toBe('12:36:40–38:20')
  expect(window(at(12, 59, 50), 10 * second), 'into the next hour').toBe('12:59:50–13:00:00')
  expect(window(at(10, 4, 2, 500), second / 2), 'below a second').toBe('10:04:02.5–03.0')
})

test('window lengths and countdowns are shown in a suitable unit', () => {
  expect([2 * second, 100 * second, minute, 10 * minute, 60 * minute, 600 * minute].map(length)).toEqual(
    ['2 s', '100 s', '1 min', '10 min', '1 h', '10 h'])
  expect([42 * second, 425 * second, 4025 * second].map((ms) => left(ms, 0))).toEqual(['42 s', '7:05', '1:07:05'])
})

test('a column of the generator’s plan is called a minute only if the column lasts exactly one minute', () => {
  expect([2 * second, minute, 5 * minute].map(part)).toEqual(['window', 'minute', 'window'])
})

test('a title cannot reverse the text beside it', () => {
  expect(plain('evil\u202egpj.exe')).toBe('evilgpj.exe')
  expect(plain('\u2067(חלק 1) מדריך\u2069\u0000 ')).toBe('(חלק 1) מדריך')
  expect(plain('a\u200fb'), 'a right-to-left mark is kept, because it is useful and harmless').toBe('a\u200fb')
  expect(quoted('מדריך')).toBe('“\u2068מדריך\u2069”')
  const titles = (title: string, id = 'v') => readVideos([{ unique_identifier: id, title }])![0]!.title
  expect(titles('x\u202ey')).toBe('xy')
  expect(titles('\u202e'), 'the id replaces a title that is empty after cleaning').toBe('v')
  expect(titles('\u202e', '\u202e')).toBe('Untitled')
})

test('only an id that says nothing is shortened', () => {
  const ids = ['93f98662-8907-4f43-bb4c-280501481046', '/blog/2026/11/building-a-home-server-part-1/']
  expect(ids.map((id) => shortTitle({ id, title: id }))).toEqual(['Video 93f98662', ids[1]])
})

test('a past instant has its day once it is twelve hours old', () => {
  expect(past(at(9, 5, 7), at(21, 5))).toBe('09:05:07')
  expect(past(at(9, 5, 7), at(21, 6))).toBe('Nov 22, 09:05')
})

test('a window is shown in the time zone of the address', () => {
  const start = Date.UTC(2026, 10, 22, 10, 4)
  expect(shortBounds({ start, end: start + minute }, 'Asia/Kolkata')).toBe('15:34–15:35')
  expect(shortBounds({ start, end: start + 2 * second }, 'UTC-3')).toBe('to 07:04:02')
})

test('a percent-encoded id is shown with its letters', () => {
  expect(shortTitle({ id: '/caf%C3%A9/', title: '/caf%C3%A9/' })).toBe('/café/')
})
