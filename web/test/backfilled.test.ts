import { expect, test } from 'vitest'
import { siteCaption } from '../src/overview/captions'
import { addDays, dayMs, hourMs } from '../src/overview/dates'
import { parsePeriod } from '../src/overview/period'
import { loadSite, type Site } from '../src/overview/site'
import { change } from '../src/overview/words'
import { midnight } from '../src/overview/zone'
import { gatewayWith, type Like } from './site-gateway'

const like = (at: number, count: number): Like => ({ id: 'blog/moss', at, count })
const first = like(Date.parse('2020-01-01T00:00Z'), 1)
const times = <T>(n: number, make: (i: number) => T): T[] => Array.from({ length: n }, (_, i) => make(i))

/** Returns ten likes for each hour of the 32 days up to a day. */
const hourly = (last: string, tz: string): Like[] => times(32 * 24, (i) => like(midnight(addDays(last, -31), tz) + i * hourMs, 10))

/** Returns the same likes as a backfill of daily counts adds them. */
const daily = (last: string, tz: string): Like[] =>
  times(32, (i) => {
    const day = addDays(last, i - 31)
    const start = midnight(day, tz)
    return like(Math.max(start, Math.min(Date.parse(`${day}T10:00Z`), start + dayMs - hourMs)), 240)
  })

/** Loads a steady site on January 10, 2027, at a full hour, beside the given likes of the year before. */
function load(period: string, tz: string, old: Like[], prefix = '', hour = 15): Promise<Site> {
  const now = midnight('2027-01-10', tz) + hour * hourMs
  const likes = [first, ...old, ...hourly('2027-01-10', tz).filter(({ at }) => at < now)]
  return loadSite(gatewayWith(likes, now), { period: parsePeriod(period)!, prefix, compare: 'year' }, { now, tz, pane: 60_000 })
}

const percentage = ({ likes, before }: Site): string | undefined => (before!.coarse ? undefined : change(likes, before!.likes * before!.scale))

const zones = ['Etc/GMT+12', 'Pacific/Pago_Pago', 'Pacific/Honolulu', 'America/St_Johns', 'UTC', 'Asia/Kathmandu', 'Pacific/Chatham', 'Pacific/Kiritimati']

test.for(zones)('in %s, a day that was backfilled as one count is never cut', async (tz) => {
  for (const old of [daily('2026-01-11', tz), daily('2026-01-11', 'UTC')]) {
    for (const [prefix, hour] of [['', 3], ['', 15], ['blog/', 3], ['blog/', 15]] as const) {
      const today = await load('1d', tz, old, prefix, hour)
      expect(today).toMatchObject({ likes: 10 * hour, before: { likes: 240, coarse: true }, compared: [] })
      expect(today.before).toMatchObject({ from: midnight('2026-01-10', tz), to: midnight('2026-01-11', tz) })
    }
    for (const prefix of ['', 'blog/']) {
      const month = await load('30d', tz, old, prefix)
      expect([month.before!.likes, percentage(month), month.compared!.length]).toEqual([7200, '±0%', 30])
      expect(await load('7d', tz, old, prefix)).toMatchObject({ before: { likes: 1680, coarse: true } })
    }
  }
})

test.for(['', 'blog/'])('no hour or minute of "%s" stands beside the count of a day', async (prefix) => {
  const old = daily('2026-01-10', 'UTC')
  expect(await load('60min', 'UTC', old, prefix)).toMatchObject({ before: { likes: 240, coarse: true }, compared: [] })
  expect(await load('24h', 'UTC', old, prefix, 23)).toMatchObject({ before: { likes: 240 }, compared: [] })
  expect(await load('24h', 'UTC', old, prefix)).toMatchObject({ before: undefined, onlyDays: true })
  const finished = await load('2027-01-09', 'UTC', old, prefix)
  expect([percentage(finished), finished.compared]).toEqual(['±0%', []])
})

test.for(zones)('in %s, likes with real times are cut at the same time of day', async (tz) => {
  const today = await load('1d', tz, hourly('2026-01-10', tz))
  expect([today.before!.likes, percentage(today), today.compared![0]!.likes]).toEqual([150, '±0%', 10])
})

test.for([['10:00', 2], ['10:30', 240], ['11:00', 240]] as const)('a day with likes only at %s, %i of them, is cut', async ([time, count]) => {
  const today = await load('1d', 'UTC', [like(Date.parse(`2026-01-10T${time}Z`), count)], '', 9)
  expect(today.before).toMatchObject({ likes: 0, coarse: false })
})

test('the last 24 hours are not compared with the two backfilled days before', async () => {
  const now = Date.parse('2027-01-10T15:00Z')
  const site = await loadSite(gatewayWith([first, ...daily('2027-01-09', 'UTC')], now), { period: parsePeriod('24h')! }, { now, tz: 'UTC', pane: 60_000 })
  expect([site.before, siteCaption(site)]).toEqual([undefined, expect.stringContaining('no comparison')])
})

test('the earlier time is never widened into the later one', async () => {
  const now = Date.parse('2027-01-10T11:30Z')
  const get = gatewayWith([first, like(Date.parse('2027-01-10T10:00Z'), 5)], now)
  const site = await loadSite(get, { period: parsePeriod('60min')! }, { now, tz: 'UTC', pane: 60_000 })
  expect(site.before).toMatchObject({ likes: 5, coarse: false })
})

test('the caption explains no percentage of nothing', async () => {
  const site = await load('30d', 'UTC', daily('2026-01-10', 'UTC'))
  expect(siteCaption(site)).toContain('percentage')
  for (const coarse of [false, true]) {
    expect(siteCaption({ ...site, before: { ...site.before!, likes: 0, coarse } })).not.toContain('percentage')
  }
})
