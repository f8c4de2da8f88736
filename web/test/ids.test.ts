import { afterEach, expect, test, vi } from 'vitest'
import { Gateway } from '../client/src/gateway'
import { addressable } from '../src/ids'
import { Listing } from '../src/listing'
import { Store } from '../src/store'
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

test('many long ids are sorted by their totals, in URLs below 8 KB, whatever bad ids are among them', async () => {
  vi.useFakeTimers()
  vi.stubGlobal('document', { hidden: false, addEventListener: () => undefined })
  const urls: string[] = []
  vi.stubGlobal('fetch', async (url: string) => {
    const { href, search, searchParams } = new URL(url)
    urls.push(href)
    const ids = [...searchParams.getAll('id'), ...(/[?&]ids=([^&]*)/.exec(search)?.[1]?.split(',').map(decodeURIComponent) ?? [])]
    if (ids.some((id) => refused.includes(id))) return new Response('', { status: 400 })
    return Response.json({ videos: ids.map((id) => ({ id, total: id === 'a,b' ? 2 : 0 })).reverse() })
  })
  const ids = [...refused, ...accepted, ...Array.from({ length: 300 }, (_, i) => `/${'猫'.repeat(40)},${i}`)]
  const videos = new Store<readonly Video[] | undefined>(ids.map((id) => ({ id, title: id })))
  const listing = new Listing(videos, { more: new Store(0), find: vi.fn() }, () => new Gateway('http://gateway.example'))
  listing.order.set('total')
  listing.start()
  await vi.advanceTimersByTimeAsync(100)
  expect(listing.found.get().videos[0]?.id).toBe('a,b')
  expect(Math.max(...urls.map((url) => url.length))).toBeLessThan(8000)
})
