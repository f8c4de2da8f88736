import { afterEach, expect, test, vi } from 'vitest'
import { Gateway } from '../client/src/gateway'
import { addressable } from '../src/ids'
import { Store } from '../src/store'
import { Trending } from '../src/trending'
import type { Video } from '../src/types'

afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

const refused = ['', '.', '..', 'a\nb', 'a\u0085', '\ud83d', 'x'.repeat(129), '猫'.repeat(43)]
const accepted = ['...', 'a,b', ',', '/blog/post/', 'a b+c&d=e%2C', 'x'.repeat(128), '😀'.repeat(32)]

test('the page knows which ids the servers refuse', () => {
  expect([...refused, ...accepted].filter(addressable)).toEqual(accepted)
})

test('many long ids are ranked by their totals, in URLs below 8 KB, whatever bad ids are among them', async () => {
  vi.useFakeTimers()
  vi.stubGlobal('document', { hidden: false })
  const urls: string[] = []
  const none = { start: '2026-12-21T10:00:00Z', end: '2026-12-21T10:10:00Z', videos: [] }
  vi.stubGlobal('fetch', async (url: string) => {
    const { href, search, searchParams } = new URL(url)
    urls.push(href)
    if (searchParams.has('window')) return Response.json({ window: '10min', now: none, last: none })
    const ids = [...searchParams.getAll('id'), ...(/[?&]ids=([^&]*)/.exec(search)?.[1]?.split(',').map(decodeURIComponent) ?? [])]
    if (ids.some((id) => refused.includes(id))) return new Response('', { status: 400 })
    return Response.json({ videos: ids.map((id) => ({ id, total: id === 'a,b' ? 2 : 0 })).reverse() })
  })
  const ids = [...refused, ...accepted, ...Array.from({ length: 300 }, (_, i) => `/${'猫'.repeat(40)},${i}`)]
  const videos = new Store<readonly Video[] | undefined>(ids.map((id) => ({ id, title: id })))
  const trending = new Trending(videos, () => new Gateway('http://gateway.example'))
  trending.start(2)
  await vi.advanceTimersByTimeAsync(100)
  expect(trending.list.get()?.videos).toEqual([{ id: 'a,b', count: 2, total: 2 }])
  expect(Math.max(...urls.map((url) => url.length))).toBeLessThan(8000)
})
