import { expect, test } from 'vitest'
import { lastMinutes, parsePeriod, textOf, type Moment } from '../src/overview/period'
import { limitsOf } from '../src/overview/series'
import { loadVideo, openingOfVideo, videoBars } from '../src/overview/video'
import { labeled, wordsOf } from '../src/overview/words'
import { bars, ceiling, sum, withoutEmptyStart, type Slot } from '../src/past'
import { nothingKnown, type Counts } from '../src/windows'
import { gatewayWith, type Like } from './site-gateway'

// These tests cover the chart of a video. The time is 10:04:30, and at(m) is m minutes after 10:00.

const minute = 60_000
const at = (m: number) => Date.UTC(2026, 11, 21, 10, m)
const now = at(4) + 30_000
const moment: Moment = { now, tz: 'UTC', pane: minute }
const id = 'a/cat'
const like = (m: number, count = 1, unlikes = 0): Like => ({ id, at: at(m), count, unlikes })

const known: Counts = {
  ...nothingKnown,
  received: true,
  running: [{ start: at(4), end: at(5), count: 7 }, undefined, { start: at(0), end: at(10), count: 21 }],
  ended: [{ start: at(3), end: at(4), count: 5 }, undefined, undefined],
}

type Options = { counts?: Counts; asOf?: number; since?: number; requestedAfter?: number; tz?: string }

async function chart(period: string, likes: Like[], options: Options = {}) {
  const { counts = known, asOf = at(3), since = 0, requestedAfter = 0, tz = 'UTC' } = options
  const get = gatewayWith([...likes, { ...like(1), id: 'dog' }], asOf, new Date(since).toISOString())
  const series = await loadVideo(get, { id, period: parsePeriod(period)! }, { ...moment, tz })
  return { unit: series.unit, shown: videoBars(limitsOf(series), series, { counts, now, requestedAfter }) }
}

async function lastFive(likes: Like[], options?: Options) {
  const { shown } = await chart('60min', likes, options)
  return shown.slice(-5).map(({ likes, is }) => (is === 'final' ? likes : `${likes} ${is}`))
}

test('a chart takes past windows from the history, and the newest windows from the pushed counts', async () => {
  expect(await lastFive([like(0, 9), like(2, 3, 1)])).toEqual([9, 0, 2, '5 closing', '7 running'])
  expect(await lastFive([like(3, 6)]), 'the history has the final count of the previous window').toEqual([0, 0, 0, 6, '7 running'])
  expect(await lastFive([like(2, 3)], { since: at(1) }), 'a window before complete_since is unknown').toEqual([undefined, 0, 3, '5 closing', '7 running'])
  expect(await lastFive([like(2, 3)], { counts: nothingKnown })).toEqual([0, 0, 3, 'undefined closing', 'undefined running'])
})

test('a chart shows the losses of past and of open windows', async () => {
  const counts = { ...known, running: [{ start: at(4), end: at(5), count: 1, unlikes: 3 }] }
  expect(await lastFive([like(2, 3, 7)], { counts })).toEqual([0, 0, -4, '5 closing', '-2 running'])
  expect(sum((await chart('7d', [like(2, 3, 7)], { counts })).shown)).toBe(-4 + 5 - 2)
})

test.for(['60min', '1d', '7d', '90d', '2026', 'all'])('%s: a minute counts once while its final count arrives', async (period) => {
  const likesOf = async (likes: Like[], options: Options) => sum((await chart(period, likes, options)).shown)
  const counts = { ...known, finals: [{ id, window: 0, start: at(3), end: at(4), count: 5, late: 0, total: 14 }] }
  const [early, both] = [[like(0, 9)], [like(0, 9), like(3, 5)]]
  expect(await likesOf(early, {}), 'not final yet').toBe(21)
  expect(await likesOf(both, { asOf: at(4) }), 'read, but not pushed yet').toBe(21)
  expect(await likesOf(early, { counts }), 'pushed, but not read yet').toBe(21)
  expect(await likesOf(both, { counts, requestedAfter: at(4) }), 'read while as_of lags').toBe(21)
})

test('a past period has none of the pushed counts', async () => {
  expect(sum((await chart('2019', [{ id, at: Date.UTC(2019, 5), count: 40 }])).shown)).toBe(40)
})

test.for([
  ['60min', 'pane', 60, '09:10'], ['24h', 'tenPanes', 144, '12:00'], ['7d', 'hour', 168, 'Dec 15'], ['30d', 'day', 30, 'Nov 22'],
  ['90d', 'day', 90, 'Sep 23'], ['2026', 'month', 12, 'Jan 2026'],
] as const)('%s has a bar per %s, and round labels', async ([period, unit, n, firstLabel]) => {
  const { shown, ...rest } = await chart(period, [])
  expect([rest.unit, shown.length, sum(shown)]).toEqual([unit, n, unit === 'tenPanes' ? 21 : 12])
  const labels = labeled(shown, unit, 'UTC').map(wordsOf(shown, unit, 'UTC').tick)
  expect(labels[0]).toBe(firstLabel)
  expect([5, 6, 7]).toContain(labels.length)
})

test('bars of ten minutes are the gateway’s windows, also where hours begin at a quarter', async () => {
  const { shown } = await chart('24h', [], { tz: 'Asia/Kathmandu' })
  expect(shown.filter(({ start, end }) => start % (10 * minute) !== 0 || end - start !== 10 * minute)).toEqual([])
})

test('the top of a chart’s scale is a round number', () => {
  expect([0, 3, 5, 12, 13, 1034, 98_765].map(ceiling)).toEqual([4, 4, 6, 12, 16, 1200, 100_000])
})

test('a chart opens on the shortest period that has all recent likes', async () => {
  const open = async (minutes: number[]) => textOf(await openingOfVideo(gatewayWith(minutes.map((m) => like(m)), now), { id }, moment))
  const day = 1440
  const cases = [[], [-5], [-61, -5], [-2 * day], [-20 * day, 0], [-60 * day], [-900 * day, -5], [-900 * day]]
  expect(await Promise.all(cases.map(open))).toEqual(['60min', '60min', '24h', '7d', '30d', '90d', '60min', 'all'])
  expect(await openingOfVideo(() => Promise.reject(new Error('no sums')), { id }, moment)).toEqual(lastMinutes)
})

test('a chart of minutes begins at its first like, and has labels at every length', async () => {
  const drawn = async (likes: Like[], options?: Options): Promise<readonly Slot[]> => withoutEmptyStart((await chart('60min', likes, options)).shown)
  for (let age = 3; age <= 60; age++) {
    const shown = await drawn([like(5 - age)])
    expect(shown).toHaveLength(Math.max(8, age))
    expect([4, 5, 6, 7]).toContain(labeled(shown, 'pane', 'UTC').length)
  }
  expect(await drawn([], { since: at(0) }), 'unknown minutes may have had likes').toHaveLength(60)
  expect(sum(bars([at(0), at(1)], undefined, now))).toBeUndefined()
})
