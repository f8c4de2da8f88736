import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { newestRanking, readConfig, readFinal, readLive, readRankings, readTrending, readVideos } from '../src/types'

const golden = (name: string): unknown =>
  JSON.parse(readFileSync(new URL(`../../likes/testdata/${name}.json`, import.meta.url), 'utf8'))

describe('the page reads what the Go programs write', () => {
  test('a record of running counts, as the processor writes it', () => {
    expect(readLive(golden('live'))).toEqual({
      id: '93f98662-8907-4f43-bb4c-280501481046',
      total: 3461,
      windows: [
        { start: Date.UTC(2026, 10, 22, 10, 4), end: Date.UTC(2026, 10, 22, 10, 5), count: 5 },
        { start: Date.UTC(2026, 10, 22, 10, 0), end: Date.UTC(2026, 10, 22, 10, 5), count: 17 },
        { start: Date.UTC(2026, 10, 22, 10, 0), end: Date.UTC(2026, 10, 22, 10, 10), count: 17 },
      ],
      asOf: Date.UTC(2026, 10, 22, 10, 4, 42, 123),
    })
  })

  test('a final count as the gateway sends it, with the member video_uid renamed to id', () => {
    for (const [name, end] of [
      ['final', Date.UTC(2026, 10, 22, 10, 5)],
      ['final-odd-id', Date.UTC(2026, 10, 22, 10, 5)],
      ['final-short-panes', Date.UTC(2026, 10, 22, 10, 4, 2, 500)],
    ] as const) {
      const { video_uid: id, ...rest } = golden(name) as { video_uid: string; type: string }
      const window = rest.type === '1min' ? 0 : 1
      const start = Date.UTC(2026, 10, 22, 10, 4)
      expect(readFinal({ id, ...rest })).toEqual({ id, window, count: 12, start, end, late: 3, total: 3456 })
    }
  })
})

test('malformed values are rejected', () => {
  const live = golden('live') as Record<string, unknown>
  for (const wrong of [undefined, null, 7, 'text', [], {}, { ...live, total: 1.5 }, { ...live, total: '5' },
    { ...live, windows: {} }, { ...live, as_of: 'noon' }, { ...live, video_uid: 1 }]) {
    expect(readLive(wrong), JSON.stringify(wrong)).toBeUndefined()
    expect(readFinal(wrong)).toBeUndefined()
    expect(readConfig(wrong)).toBeUndefined()
    expect(readTrending(wrong)).toBeUndefined()
  }
  expect(readVideos([{ unique_identifier: 'a' }])).toBeUndefined()
  expect(readVideos([])).toEqual([])
})

test('the last window is shown until the current one has likes', () => {
  const videos = [{ id: 'cat', count: 2, total: 3 }]
  const ranking = (minute: number, videos: object[]) => ({ start: `2026-12-19T12:0${minute}:00Z`, end: `2026-12-19T12:0${minute + 1}:00Z`, videos })
  const newest = (now: object[], last: object[]) =>
    newestRanking(readRankings({ window: '1min', last: ranking(1, last), now: ranking(2, now) }))?.start
  expect(newest([], videos)).toBe(Date.UTC(2026, 11, 19, 12, 1))
  expect(newest(videos, videos)).toBe(Date.UTC(2026, 11, 19, 12, 2))
  expect(newest([], [])).toBeUndefined()
})
