import { afterEach, expect, test, vi } from 'vitest'
import { addressable } from '../src/ids'
import { Reader } from '../src/reader'

afterEach(() => vi.unstubAllGlobals())

const refused = ['', '.', '..', 'a\nb', 'a\u0085', '\ud83d', 'x'.repeat(129), '猫'.repeat(43)]
const accepted = ['...', 'a,b', ',', '/blog/post/', 'a b+c&d=e%2C', 'x'.repeat(128), '😀'.repeat(32)]

test('the page knows which ids the servers refuse', () => {
  expect([...refused, ...accepted].filter(addressable)).toEqual(accepted)
})

test.for(['猫', "'", ',', '/', 'x'])('counts of many long ids of %j arrive, in URLs below 8 KB, whatever bad ids are among them', async (sign) => {
  const urls: string[] = []
  vi.stubGlobal('fetch', async (url: string) => {
    const { href, searchParams } = new URL(url)
    urls.push(href)
    const ids = [...searchParams.getAll('id'), ...searchParams.getAll('ids').flatMap((list) => list.split(','))]
    if (ids.length > 200 || ids.some((id) => refused.includes(id))) return new Response('', { status: 400 })
    return Response.json({ videos: ids.map((id) => ({ id })), as_of: null, stale: false })
  })
  const ids = [...accepted, ...Array.from({ length: 500 }, (_, i) => sign.repeat(i < 250 ? 1 : 40) + i)]
  const { videos } = await new Reader('http://gateway.example/', 200).countsOf([...refused, ...ids])
  expect(videos.map(({ id }) => id).sort()).toEqual(ids.sort())
  expect(Math.max(...urls.map((url) => url.length))).toBeLessThan(8000)
})
