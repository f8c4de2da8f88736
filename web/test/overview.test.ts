import { afterEach, expect, test, vi } from 'vitest'
import { csv } from '../src/csv'
import { readable } from '../src/format'
import type { Get } from '../src/overview/hooks'
import { parsePeriod, textOf } from '../src/overview/period'
import { describe, loadRanking, placesOf } from '../src/overview/ranking'
import { suggestions } from '../src/overview/sections'
import { keptPeriod, searchOf, selectionOf, selectionOfVideo } from '../src/overview/selection'
import { asText } from '../src/overview/spreadsheet'

afterEach(() => void vi.unstubAllGlobals())

test('ids stay text in a spreadsheet', () => {
  for (const id of ['007', '12345678901234567890', '1e5', '3/4', '2026-12-01', 'MARCH1', '1-Dec', '9 pm', 'TRUE', '=A1', '@a', '-a', ' =a', "'tis"]) {
    expect(asText(id)).toBe(`="${id}"`)
  }
  for (const id of ['cat', 'may', '/', '/2026/12/moss', '猫', '93f98662-8907-4f43-bb4c-280501481046']) expect(asText(id)).toBe(id)
  expect(csv([[asText('="a"'), 1], ['a;=b', 2], ['a,b', 3]])).toBe('\ufeff"=""=""""a""""""",1\r\n"a;=b",2\r\n"a,b",3\r\n')
})

const moment = { now: Date.parse('2027-01-02T09:30Z'), tz: 'UTC', pane: 60_000 }
const ids = ['recipes/pie', '/blog/2026/moss/', 'news:7', '/café/menu', 'News/8', 'Music/9', '/%E6%96%99%E7%90%86/1', 'cre\u0300me/1', 'أخبار/١']
const gateway = (async (_, query) => ({ ...query, start: '2027-01-02', videos: ids.filter((id) => id.startsWith(query['prefix'] ?? '')).map((id) => ({ id })) })) as Get
const rank = (period: string, section = '', get = gateway) => loadRanking(get, { period: parsePeriod(period)!, section }, moment)

test.for([
  ['2026', '2026-01-01', '2027-01-01'],
  ['2026-12', '2026-12-01', '2027-01-01'],
  ['2026-02', '2026-02-01', '2026-03-01'],
  ['2028-02', '2028-02-01', '2028-03-01'],
  ['2026-10-25', '2026-10-25', '2026-10-26'],
  ['2026-12-01..2026-12-24', '2026-12-01', '2026-12-25'],
] as const)('the period %s includes its last day', async ([period, from, to]) => {
  expect(await rank(period)).toMatchObject({ from: `${from}T00:00:00.000Z`, to: `${to}T00:00:00.000Z` })
  expect(textOf(parsePeriod(period)!)).toBe(period)
})

test('a wrong period gives a reason', () => {
  for (const period of ['2026-13', '2026-02-30', '01/02/2026', 'last year', '2026-01-01..', '26', '9999', '5d']) {
    expect(selectionOf(`?period=${period}`)?.fault, period).toContain('is not a period')
  }
  expect(selectionOf('?period=2026-12-24..2026-12-01')?.fault).toContain('the first day is after')
})

test.for(Object.entries({
  'recipes/': ['recipes/', 'recipes', 'Recipes', '/recipes', 'recipes/*', '“recipes/”'],
  '/blog/': ['blog', 'blog/', '/blog', 'https://example.com/blog/?page=2'],
  '/café/': ['café', 'https://example.com/caf%C3%A9'],
  'news:': ['news', 'news:'],
  'News/': ['News'],
  'Music/': ['music', 'MUSIC/'],
  '/%E6%96%99%E7%90%86/': ['料理', '/料理/', 'https://example.com/料理/'],
  'cre\u0300me/': ['crème'],
  'أخبار/': ['أخبار'],
  'rec/': ['rec'],
}))('the section %s may be typed in several ways', async ([prefix, spellings]) => {
  for (const typed of spellings) expect(await rank('7d', typed), typed).toMatchObject({ prefix })
})

test('a ranking states the bounds that the gateway used', () => {
  const ranking = { complete_since: '1970-01-01', videos: [], as_of: null, stale: false, section: '', period: parsePeriod('2026-02')! }
  const text = (start: string, end: string) => describe({ ...ranking, start, end, moment: { ...moment, tz: 'Europe/Berlin' } })
  expect(text('2026-01-31T23:00Z', '2026-02-28T23:00Z')).toBe('February 2026')
  expect(text('2026-02-01T00:00Z', '2026-03-01T00:00Z')).toBe('February 2026, by the days of UTC')
  expect(text('2026-01-31T00:00Z', '2026-03-01T00:00Z')).toContain('Jan 31, 2026, 01:00 – Mar 1, 2026, 01:00')
})

test('equal counts share a place', () => {
  expect(placesOf([9, 9, 5, 3, 3, 1])).toEqual([1, 1, 3, 4, 4, 6])
})

test('the sections of the ids at hand are suggested', () => {
  const site = ['/blog/2025/a/', '/blog/2026/b/', '/about/', 'cat', 'cat.mp4', 'shop.1', 'shop.2', 'Новости:1', '/caf%C3%A9/menu']
  expect(suggestions(site, '', '')).toEqual(['/blog/', '/caf%C3%A9/', 'shop.', 'Новости:'])
  expect(suggestions(site, '/blog/', '').slice(0, 4)).toEqual(['/blog/', '/blog/2025/', '/blog/2026/', '/caf%C3%A9/'])
  expect(suggestions(site, '', 'нов')).toEqual(['Новости:'])
  expect(suggestions(site, '', 'Cafe').map(readable)).toEqual(['/café/'])
  expect(suggestions(['https://example.com:8080/blog/a.html'], '', '')).toEqual(['https://example.com:8080/blog/'])
  const many = Array.from({ length: 50 }, (_, i) => `s${i}/a`)
  expect(suggestions([...many, 's40/b'], 's49/', '')).toEqual(['s0/', 's1/', 's2/', 's3/', 's4/', 's40/', 's49/', 's5/'])
  expect(['100%', 'a%2Fb', '%FF', '%E2%80%AEa'].map(readable)).toEqual(['100%', 'a%2Fb', '%FF', 'a'])
})

test('an address has the whole selection', () => {
  for (const section of ['', 'recipes/', '料理/', 'a&b=#+ c|', '/caf%C3%A9/', 'a%2F/']) {
    const selection = { period: parsePeriod('2026-12-01..2026-12-24'), section, tz: '+05:30' }
    expect(selectionOf(searchOf(selection))).toEqual(selection)
  }
  expect(selectionOf('?section=news&tz=Etc/GMT+5')).toEqual({ section: 'news', tz: 'Etc/GMT+5' })
  expect(selectionOf('?utm_source=mail')).toBeUndefined()
})

test('the address keeps the comparison with the year before, and ignores any other', () => {
  const search = '?period=2026&section=a/&compare=year&tz=UTC'
  expect(searchOf(selectionOf(search)!)).toBe(search)
  for (const given of ['?Compare=Year', '?from=2026-01-01&compare=year']) expect(selectionOf(given)?.compare, given).toBe('year')
  expect(selectionOf('?compare=plans')).toBeUndefined()
  expect(selectionOfVideo('?compare=year')).toEqual(selectionOfVideo(''))
})

test.for(Object.entries({
  'from=2026-01-01&to=2027-01-01&tz=UTC': 'period=2026&tz=UTC',
  'from=2026-12-01&to=2027-01-01': 'period=2026-12&tz=UTC',
  'FROM=2026-12-24&To=2026-12-25&TZ=Europe/Berlin': 'period=2026-12-24&tz=Europe/Berlin',
  'from=2026-12-20&to=&prefix=news/&window=1d': 'period=2026-12-20..2027-01-02&section=news/&tz=UTC',
  'to=2020-01-01': 'period=1970-01-01..2019-12-31&tz=UTC',
  'from=2026-11-30T23:00:00.000Z&to=2027-01-01 00:00+01:00&tz=Europe/Berlin': 'period=2026-12&tz=Europe/Berlin',
  'window=30d&tz=UTC': 'period=30d&tz=UTC',
}))('the gateway’s parameters %s mean %s', ([given, meant]) => {
  const selection = selectionOf(`?${given}`, moment.now)!
  expect([searchOf(selection), selection.ignored, selection.fault]).toEqual([`?${meant}`, undefined, undefined])
})

test.for(Object.entries({
  'from=newsletter&to=2027-01-01': 'newsletter',
  'from=2026-01-01&to=2026-02-30': '2026-02-30',
  'from=2026-01-01T10:00Z': '2026-01-01T10:00Z',
  'from=2026-01-01T00:00': '2026-01-01T00:00',
  'from=2026-01-01&to=2026-01-01': 'exclusive',
  'from=2026-01-01&period=7d': 'also has a period',
}))('%s is ignored, and the page says why', ([given, reason]) => {
  expect(selectionOf(`?${given}`, moment.now)?.ignored).toContain(reason)
})

test('labels in a link change nothing', () => {
  const labels = ['newsletter', 'mail-2026-12', '2026-12-newsletter', '2026_promo', 'marketing', 'may-sale', '1', '/', 'https://example.com/1', '首页', '']
  for (const label of [...labels.map((text) => `from=${text}`), 'From=app&to=sidebar', 'to=undefined', 'window=popup', 'window=_blank']) {
    expect(selectionOf(`?${label}`), label).toBeUndefined()
    expect(selectionOf(`?period=2026&${label}`), label).toEqual(selectionOf('?period=2026'))
    expect(selectionOfVideo(`?${label}`), label).toEqual(selectionOfVideo(''))
  }
  for (const label of ['period=spring', 'section=hero', 'prefix=a', 'tz=-120', 'tz=PST']) {
    expect(selectionOfVideo(`?${label}`), label).toEqual(selectionOfVideo(''))
  }
})

test('what is meant as a time is no label', () => {
  const mistyped = ['2026-13-01', '2026-01-0l', '1.6.2026', '2026', '2026-dec', '1798761600', '-7d', 'now-7d', 'yesterday', 'last week', 'June', 'Invalid Date']
  for (const date of mistyped) expect(selectionOfVideo(`?from=${date}`).ignored, date).toContain(date)
  for (const period of ['period=2026-13', 'period=last year', 'window=5min']) expect(selectionOfVideo(`?${period}`).fault, period).toBeDefined()
  expect(selectionOfVideo('?period=all&tz=Mars/Olympus')).toMatchObject({ period: { kind: 'all' }, tz: 'Mars/Olympus' })
  for (const tz of ['Asia/Tokyo', '+05:30']) expect(selectionOfVideo(`?tz=${tz}`).tz).toBe(tz)
})

test.for<[Record<string, string>, string | undefined]>([
  [{}, undefined],
  [{ 'overview-ranking': '3' }, 'all'],
  [{ 'overview-ranking': '1', 'overview-chart': '-1' }, '60min'],
  [{ 'overview-chart': '2' }, '30d'],
  [{ 'overview-chart': '2', 'overview-period': '"90d"' }, '90d'],
])('a browser that has kept %j opens on %s', ([kept, period]) => {
  vi.stubGlobal('localStorage', { getItem: (key: string) => kept[key] ?? null })
  expect(keptPeriod()).toEqual(period && parsePeriod(period))
})
