import { expect, test } from 'vitest'
import { caption, mayLack } from '../src/overview/captions'
import { addDays } from '../src/overview/dates'
import { earlierOf } from '../src/overview/earlier'
import type { Get } from '../src/overview/hooks'
import { axisOf, neighbor, parsePeriod, periodOf, rangeOf, recentMonths, textOf, type Moment } from '../src/overview/period'
import { loadRanking } from '../src/overview/ranking'
import { loadSite, openingPeriod, type Site } from '../src/overview/site'
import { change, rangeName } from '../src/overview/words'
import { isZone, midnight } from '../src/overview/zone'
import { table } from '../src/past'
import { randomOf } from './random'
import { dateIn, gatewayWith, type Like } from './site-gateway'

const hour = 3_600_000
const zones = ['UTC', 'Europe/Berlin', 'America/Santiago', 'America/Havana', 'Asia/Kathmandu', 'Australia/Lord_Howe', 'Pacific/Kiritimati']
const at = (now: string, tz = 'UTC'): Moment => ({ now: Date.parse(now), tz, pane: 60_000 })
const like = (time: string, count = 1, unlikes = 0): Like => ({ id: 'cat', at: Date.parse(time), count, unlikes })
const january = at('2027-01-02T09:30Z')
const load = (period: string, likes: Like[], moment = january, since?: string): Promise<Site> =>
  loadSite(gatewayWith(likes, moment.now, since), { period: parsePeriod(period)! }, moment)

test.for(zones)('%s: a day begins with its first instant, also if the clock skips or repeats midnight', (tz) => {
  for (let day = '2026-01-01'; day < '2027'; day = addDays(day, 1)) {
    const start = midnight(day, tz)
    expect([dateIn(tz, start - 1), dateIn(tz, start)]).toEqual([addDays(day, -1), day])
  }
})

test('a zone may be spelled as for the gateway', () => {
  const offsets = { '+05:30': 5.5, '-0330': -3.5, 'UTC+2': 2, 'gmt-8': -8, z: 0, 'europe/berlin': 1, 'Etc/GMT+5': -5 }
  for (const [tz, hours] of Object.entries(offsets)) expect(midnight('2026-01-01', tz), tz).toBe(Date.UTC(2026, 0) - hours * hour)
  expect(Object.keys(offsets).filter((tz) => !isZone(tz))).toEqual([])
  expect(['Mars/Olympus', 'PST', 'EST', 'PST8PDT', '+05:07'].filter(isZone)).toEqual([])
})

test.for([
  ['1d', '2027-01-01', undefined],
  ['2027-01-01', '2026-12-31', '1d'],
  ['7d', '2026-12-20..2026-12-26', undefined],
  ['2026-12-20..2026-12-26', '2026-12-13..2026-12-19', '7d'],
  ['2026-12', '2026-11', '2027-01'],
  ['2027-01', '2026-12', undefined],
  ['2026', '2025', '2027'],
  ['2030', '2029', undefined],
  ['1970', undefined, '1971'],
  ['all', undefined, undefined],
] as const)('%s lies between %s and %s', ([period, earlier, later]) => {
  const next = ([-1, 1] as const).map((step) => neighbor(parsePeriod(period)!, step, january))
  expect(next.map((each) => each && textOf(each))).toEqual([earlier, later])
})

test('in January, the December on offer is the one that has just ended', () => {
  expect(recentMonths('2027-01-31').map(textOf).filter((month) => month.endsWith('-12'))).toEqual(['2026-12'])
})

test.for([
  ['7d', '2026-10-27T09:30+01:00', 'Oct 14 – 20, 2026, until 09:30'],
  ['1d', '2026-10-25T09:30+01:00', 'Oct 24, 2026, until 09:30'],
  ['24h', '2026-12-05T09:30+01:00', 'Dec 3, 2026, 10:00 – Dec 4, 2026, 09:30'],
  ['2026-03', '2026-03-10T12:00+01:00', 'Feb 1 – 10, 2026, until 12:00'],
  ['2026-03', '2026-03-31T12:00+02:00', 'February 2026'],
  ['2026-02', '2026-03-01T12:00+01:00', 'January 2026'],
  ['2028', '2028-03-10T12:00+01:00', 'Jan 1 – Mar 10, 2027, until 12:00'],
] as const)('%s at %s is compared with %s', ([period, now, name]) => {
  const moment = at(now, 'Europe/Berlin')
  const range = earlierOf(parsePeriod(period)!, moment)?.upTo(moment.now)
  expect(range && rangeName(range, moment.tz).replace(/\s/g, ' ')).toBe(name)
})

test.for([
  ['60min', 'pane', 60], ['24h', 'hour', 24], ['2026-10-25', 'hour', 25], ['90d', 'day', 90], ['2028-02', 'day', 29],
  ['2026', 'month', 12], ['2011-06-01..2026-02-01', 'year', 16],
] as const)('%s has a bar per %s', ([period, unit, n]) => {
  expect(axisOf(parsePeriod(period)!, { ...january, tz: 'Europe/Berlin' })).toMatchObject({ unit, limits: { length: n + 1 } })
})

test.for(zones)('%s: the number is that of a plain count, and each bar opens a period with its likes', async (tz) => {
  const random = randomOf(zones.indexOf(tz) + 1)
  const moment = { ...january, tz }
  const times = Array.from({ length: 40 }, () => moment.now - Math.ceil(random() ** 4 * 4000 * 24 * hour))
  const likes = times.sort((a, b) => a - b).map((time): Like => ({ id: 'cat', at: time, count: 1 }))
  const dates = times.map((time) => dateIn(tz, time))
  for (const period of ['all', '1970-01-01..2199-12-31']) expect((await load(period, likes, moment)).likes).toBe(40)
  for (let i = 0; i < 10; i++) {
    const [first, last] = [random(), random()].map((part) => dates[Math.floor(part * 40)]!).sort() as [string, string]
    let site = await load(`${first}..${last}`, likes, moment)
    expect(site.likes).toBe(dates.filter((date) => date >= first && date <= last).length)
    expect(rangeOf(neighbor(site.period, -1, moment)!, moment).to).toBe(site.shown[0]!.start)
    while (site.unit !== 'hour') {
      const bar = site.shown.find((each) => each.likes)!
      site = await load(textOf(periodOf({ from: bar.start, to: bar.end }, tz)!), likes, moment)
      expect(site.likes, textOf(site.period)).toBe(bar.likes)
    }
  }
})

test('a period that the site or its history has hardly seen is not compared', async () => {
  const late = [like('2026-11-29', 5, 1), like('2026-12-10', 700)]
  expect((await load('2026-12', late)).before).toBeUndefined()
  expect((await load('2026-12', [like('2026-11-02'), ...late])).before?.likes).toBe(5)
  expect((await load('2028', late)).before, 'a period that has not begun').toBeUndefined()
  const quiet = [like('2025-01-01'), ...late]
  expect((await load('2026-12', quiet)).before?.likes).toBe(4)
  expect(await load('2026-12', quiet, january, '2026-11-15')).toMatchObject({ likes: 700, whole: true, before: undefined })
  expect(await load('2026-12', quiet, january, '2026-12-05')).toMatchObject({ whole: false, before: undefined })
  expect([change(7, 4), change(1, 4), change(4, 4), change(4, 0)]).toEqual(['+75%', '−75%', '±0%', undefined])
})

test('where the history is not known to be complete, the page says why, and claims no loss', async () => {
  const words = async (period: string, likes: Like[], since?: string): Promise<string> => {
    const site = await load(period, likes, january, since)
    return `${mayLack(site, site.shown) ? 'Likes on record' : 'Likes'}: ${caption(site, site.shown, site.doubtUntil)}`
  }
  const backfilled = [like('2018-01-02'), like('2019-06-01'), like('2026-12-30')]
  expect(await words('2019', backfilled)).toMatch(/^Likes: [^.]*\. [^.]*\.$/)
  expect(await words('2019', backfilled, '2026-12-26')).toMatch(/^Likes on record: .*before Dec 26, 2026, 00:00 are from a backfill.*not compared/)
  expect(await words('2026-12', backfilled, '2026-12-26')).toMatch(/^Likes on record: .*complete since Dec 26, 2026, 00:00.*not compared/)
  expect(await words('2027', backfilled, '2026-12-26')).toMatch(/^Likes: .*complete since Dec 26, 2026, 00:00.*not compared/)
  expect(await words('all', backfilled)).toMatch(/^Likes on record: .*only after a backfill\.$/)
})

// Phoenix keeps in winter the time that Los Angeles has in summer, so each stands for the other with outdated rules.
test.for([
  ['America/Phoenix', 'America/Los_Angeles'],
  ['America/Los_Angeles', 'America/Phoenix'],
] as const)('the days are those of %s, although the gateway has the rules of %s', async ([tz, other]) => {
  const moment = { ...january, tz }
  const days = ['2023-03-03', '2023-03-04', '2023-03-05', '2026-07-01', '2026-10-31', '2026-11-01', '2026-11-02', '2026-12-01', '2026-12-15', '2026-12-16', '2027-01-01', '2027-01-02']
  const likes = days.flatMap((day) => ['06:30', '07:30', '08:30'].map((time) => like(`${day}T${time}Z`)))
  const gateway = gatewayWith(likes, moment.now)
  const get: Get = (path, query) => {
    const today = query['window'] === '1d' && !query['from'] && { from: '2027-01-02', to: '2027-01-03' }
    return gateway(path, { ...query, ...today, tz: other })
  }
  const counted = (from: number, to: number): number => likes.filter(({ at }) => at >= from && at < to).length
  for (const text of ['1d', '2026-12-15', '2026-11', '2026-12', '2026', '2023-03-01..2027-01-02']) {
    const period = parsePeriod(text)!
    const { from, to } = rangeOf(period, moment)
    const site = await loadSite(get, { period }, moment)
    expect(site.shown.map((bar) => bar.likes ?? 0), text).toEqual(site.shown.map(({ start, end }) => counted(start, end)))
    expect(site, text).toMatchObject({ likes: counted(from, to), followsUtc: false })
    if (site.before) expect(site.before.likes, text).toBe(counted(earlierOf(period, moment)!.upTo(moment.now).from, site.before.to))
    expect((await loadRanking(get, { period, section: '' }, moment)).videos, text).toMatchObject([{ count: site.likes }])
  }
})

test('the bars, the sum and the table agree on quiet days, on a day with a loss, and before the history', async () => {
  const given = [like('2026-12-03', 5), like('2026-12-05', 2, 2), like('2026-12-06', 20, 300)]
  const { shown, likes, history } = await load('7d', given, at('2026-12-07T09:30Z'), '2026-12-02')
  expect(shown.map((bar) => bar.likes)).toEqual([undefined, 0, 5, 0, 0, -280, 0])
  expect(likes).toBe(-275)
  expect(table(shown, history).map(({ count, unlikes, gain }) => [count, unlikes, gain].join())).toEqual(
    [',,', '0,0,0', '5,0,5', '0,0,0', '2,2,0', '20,300,-280', '0,0,0'])
})

test('the days of a month that have not begun have no count', async () => {
  const { shown } = await load('2027-01', [])
  expect(shown.slice(0, 3)).toMatchObject([{ is: 'final', likes: 0 }, { is: 'running', likes: 0 }, { is: 'future', likes: undefined }])
})

test.for([
  ['America/New_York', '2026-01-10T00:00Z', '2026-01-10T00:00Z', '2026-01-11T00:00Z', 'day'],
  ['Pacific/Auckland', '2026-01-10T00:00Z', '2026-01-10T00:00Z', '2026-01-11T00:00Z', 'day'],
  ['Asia/Kolkata', '2026-01-09T19:00Z', '2026-01-10T18:00Z', '2026-01-10T19:00Z', 'hour'],
] as const)('%s: a day keeps its likes when only the days or hours of UTC are left', async ([tz, from, start, end, unit]) => {
  const get = (async () => ({ from, complete_since: '1970-01-01', likes: 0, counts: [{ start, end, count: 7 }] })) as Get
  expect(await loadSite(get, { period: parsePeriod('2026-01-10')! }, { ...january, tz })).toMatchObject({ likes: 7, unit })
})

test('the overview opens on a period that the likes fill', async () => {
  const { now } = january
  const open = async (hoursAgo: number[]): Promise<string> => {
    const likes = hoursAgo.map((ago) => ({ id: 'cat', at: now - ago * hour, count: 1 }))
    return textOf(await openingPeriod(gatewayWith(likes, now), {}, january))
  }
  expect(await Promise.all([[], [0], [2, 0], [2], [12, 0], [48, 0], [400, 0]].map(open))).toEqual(
    ['60min', '60min', '60min', '24h', '24h', '7d', '30d'])
})
