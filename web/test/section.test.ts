import { expect, test } from 'vitest'
import { siteCaption } from '../src/overview/captions'
import { rankingFile } from '../src/overview/files'
import type { Get } from '../src/overview/hooks'
import { parsePeriod, type Moment } from '../src/overview/period'
import { loadRanking, type Ranked } from '../src/overview/ranking'
import { loadSite, type Site } from '../src/overview/site'
import { usedRangeName } from '../src/overview/words'
import { dateIn, gatewayWith, type Like } from './site-gateway'

const moment: Moment = { now: Date.parse('2027-01-10T12:00Z'), tz: 'Europe/Berlin', pane: 60_000 }
const times = ['2020-01-01T09:00Z', '2025-12-05T09:00Z', '2026-01-10T09:00Z', '2026-01-10T15:00Z', '2026-12-05T09:00Z', '2027-01-10T07:00Z']
const likes = times.flatMap((time, i): Like[] => [
  { id: '/blog/moss', at: Date.parse(time), count: 2 ** i + 1, unlikes: 1 },
  { id: 'cat', at: Date.parse(time), count: 1000 },
])
const gateway = gatewayWith(likes, moment.now)
const load = (period: string, get = gateway): Promise<Site> =>
  loadSite(get, { period: parsePeriod(period)!, prefix: '/blog/', compare: 'year' }, moment)

test.for([
  { period: '2026-12', sum: 16, before: 2, faint: [2], scans: 2 },
  { period: '2027-01', sum: 32, before: 4, faint: [12], scans: 3 },
  { period: '2020', sum: 1, before: undefined, faint: undefined, scans: 1 },
  { period: 'all', sum: 63, before: undefined, faint: undefined, scans: 4 },
])('$period of a section takes $scans scans, each of which may fail', async ({ period, sum, before, faint, scans }) => {
  const failingAt = (scan: number): Get => {
    let n = 0
    return (path, query) => (query.prefix && ++n === scan ? Promise.reject(new Error('the scan has failed')) : gateway(path, query))
  }
  const ownScans = before === undefined ? scans : 1
  for (let scan = 1; scan <= ownScans; scan++) await expect(load(period, failingAt(scan))).rejects.toThrow('the scan has failed')
  for (let scan = ownScans + 1; scan <= scans; scan++) {
    const uncompared = await load(period, failingAt(scan))
    expect([uncompared.likes, uncompared.before, uncompared.compared]).toEqual([sum, undefined, undefined])
    expect(siteCaption(uncompared)).toContain('The comparison cannot be read')
  }
  const site = await load(period, failingAt(scans + 1))
  expect([site.likes, site.before?.likes, site.compared?.flatMap((bar) => bar?.likes || [])]).toEqual([sum, before, faint])
})

test('a section keeps its spelling in a period without likes', async () => {
  const ranking = await loadRanking(gateway, { period: parsePeriod('2026-02')!, section: 'Blog' }, moment)
  expect(ranking).toMatchObject({ prefix: '/blog/', videos: [] })
})

test('cached counts are compared up to their own time, which the page states', async () => {
  const cached = (async (path, query) => ({ ...(await gateway<object>(path, query)), as_of: '2027-01-10T08:00Z', stale: true })) as Get
  const site = await load('1d', cached)
  expect(site.before).toMatchObject({ likes: 0, to: Date.parse('2026-01-10T08:00Z') })
  expect(siteCaption(site)).toContain('Jan 10, 2027, 09:00')
})

const day = 86_400_000

/** Keeps only the UTC days of a section's past. A midnight keeps its date, unless the range is shorter than a day. */
const withoutOldHours = (get: Get): Get => async (path, query) => {
  if (!query['prefix'] || query['from']! >= '2026-06') return get(path, query)
  const asked = await get<{ from: string; to: string }>('likes/sum', query)
  const [from, to] = [Date.parse(asked.from), Date.parse(asked.to)]
  const bound = (at: number, round: (n: number) => number): string => {
    const date = dateIn(moment.tz, at)
    return to - from >= day && date !== dateIn(moment.tz, at - 1) ? date : dateIn('UTC', round(at / day) * day)
  }
  return get(path, { ...query, window: '1d', from: bound(from, Math.floor), to: bound(to, Math.ceil), tz: 'UTC' })
}

test('a flat section neither rises nor falls beside whole old days', async () => {
  const hourly = (until: number): Like[] =>
    Array.from({ length: 40 * 24 }, (_, i) => ({ id: '/blog/moss', at: until - 40 * day + (i * day) / 24, count: 1 }))
  const flat = gatewayWith([...hourly(moment.now - 364 * day), ...hourly(moment.now)], moment.now)
  const { likes: later, before } = await load('30d', withoutOldHours(flat))
  expect([later, before!.likes, before!.coarse]).toEqual([709, 720, false])
  expect(before!.likes * before!.scale).toBeCloseTo(later)
})

test('half a day stands beside the whole old day of its date, with neither a percentage nor faint hours', async () => {
  const site = await load('1d', withoutOldHours(gateway))
  expect(site).toMatchObject({ likes: 32, before: { likes: 12, coarse: true }, compared: [] })
  expect(usedRangeName(site.before!, moment.tz)).toBe('Sat, Jan 10, 2026, UTC')
})

test('a file is named after its period and its section, and a title in it stays text', () => {
  const moment = { now: Date.parse('2026-12-31T23:30Z'), tz: 'Europe/Berlin', pane: 60_000 }
  const videos = [{ id: 'a', count: 3, unlikes: 1, total: 9 }, { id: 'b', count: 1, total: 1 }]
  const file = (period: string, prefix: string) => rankingFile({ period: parsePeriod(period)!, prefix, moment, videos } as Ranked, (id) => (id === 'a' ? '=1+1' : undefined))
  expect([file('2026-12', ''), file('7d', '/caf%C3%A9/2026/'), file('2026', '/')].map(({ name }) => name))
    .toEqual(['most-liked-2026-12.csv', 'most-liked-7d-until-2027-01-01-café-2026.csv', 'most-liked-2026-part.csv'])
  expect(file('2026', '').text).toBe('\ufeffid,likes,title\r\na,2,"=""=1+1"""\r\nb,1,\r\n')
})

test.for(['.', '|'])('a typed name finds a section that ends with %s', async (separator) => {
  const now = Date.parse('2027-01-10T12:00Z')
  const get = gatewayWith(['intro', 'setup'].map((page) => ({ id: `docs${separator}${page}`, at: now - 1, count: 1 })), now)
  const ranked = await loadRanking(get, { period: parsePeriod('all')!, section: 'docs' }, { now, tz: 'UTC', pane: 60_000 })
  expect([ranked.prefix, ranked.videos.length]).toEqual([`docs${separator}`, 2])
})
