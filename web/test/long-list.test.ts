import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Gateway } from '../client/src/gateway'
import type { Address } from '../src/address'
import { Api } from '../src/api'
import { Catalog } from '../src/catalog'
import { Listing } from '../src/listing'
import { Store } from '../src/store'
import type { Config } from '../src/types'

beforeEach(() => {
  vi.useFakeTimers()
  vi.stubGlobal('document', { hidden: false, addEventListener: () => undefined })
  vi.stubGlobal('addEventListener', () => undefined)
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms)

/** Starts a Listing on an imitated API, whose plain answer has 1,000 videos at most. */
async function listed(length: number, { counts = true } = {}) {
  const server = { length, down: false, delay: 10, queries: [] as string[] }
  vi.stubGlobal('fetch', async (url: string) => {
    const { search, searchParams: query } = new URL(url)
    if (search) server.queries.push(search)
    await new Promise((done) => setTimeout(done, server.delay))
    if (server.down) return Response.json({ detail: 'it is down' }, { status: 503 })
    const all = Array.from({ length: server.length }, (_, i) => ({ unique_identifier: `v,/${i}`, title: `Title ${i}` }))
      .filter((v) => v.title.toLowerCase().includes(query.get('q')?.toLowerCase() ?? ''))
      .filter((v) => !query.has('ids') || query.getAll('ids').includes(v.unique_identifier))
    const part = all.slice(Number(query.get('offset'))).slice(0, Number(query.get('limit') ?? 1000))
    return Response.json(part, { headers: counts ? { 'X-Total-Count': String(all.length) } : {} })
  })
  const api = new Api({ config: new Store({ api: 'http://api.example' } as Config) } as Address)
  const gateway = { counts: async ([id]: string[]) => ({ videos: [{ id, total: id === 'cat' ? 3 : 0 }] }) }
  const listing = new Listing(api.videos, api, () => gateway as unknown as Gateway)
  listing.start()
  listing.need(0, 2)
  api.start()
  await pass(100)
  const titles = (from: number) => listing.slice(from, 2)?.map(({ title }) => title)
  return { server, api, listing, titles }
}

test.for([true, false])('a list that fits one answer is searched at once, in the page (X-Total-Count: %s)', async (counts) => {
  const { server, listing, titles } = await listed(1000, { counts })
  expect(listing.found.get().total).toBe(1000)
  listing.search.set('999 title')
  expect(titles(0)).toEqual(['Title 999'])
  await pass(1000)
  expect(server.queries).toEqual([])
})

test.for([10, 5000])('a search finds a liked id that a list of %i lacks', async (length) => {
  const { listing, titles } = await listed(length)
  for (const [search, found] of [['cat', ['cat']], ['dog', []]] as const) {
    listing.search.set(search)
    await pass(1000)
    expect(titles(0)).toEqual(found)
  }
})

test('a long list has its true length, and any page of it can be shown', async () => {
  const { server, listing, titles } = await listed(5000)
  expect([listing.found.get().total, titles(0), server.queries]).toEqual([5000, ['Title 0', 'Title 1'], []])
  for (const from of [999, 1001, 4998, 3000, 998, 0]) {
    listing.need(from, 2)
    await pass(100)
    expect(titles(from)).toEqual([`Title ${from}`, `Title ${from + 1}`])
  }
  expect(server.queries, 'neighboring pages share a request').toHaveLength(3)
})

test('the API is searched once typing pauses, and a late answer to an older search is ignored', async () => {
  const { server, listing, titles } = await listed(5000)
  server.delay = 2000
  for (const text of ['t', 'ti', 'title 4']) listing.search.set(text)
  await pass(500)
  expect([server.queries.length, listing.note.get()]).toEqual([1, 'Searching…'])
  server.delay = 10
  listing.search.set(' TITLE 4321 ')
  await pass(3000)
  expect([titles(0), listing.found.get().total, listing.note.get()]).toEqual([['Title 4321'], 1, undefined])
  listing.search.set('')
  expect(titles(0)).toEqual(['Title 0', 'Title 1'])
})

test('a page that fails to load says why, shows no other videos, and is requested again', async () => {
  const { server, listing, titles } = await listed(5000)
  server.down = true
  listing.need(3000, 2)
  await pass(100)
  expect([titles(3000), listing.note.get()]).toEqual([undefined, expect.stringContaining('it is down')])
  server.down = false
  await pass(6000)
  expect([titles(3000), listing.note.get()]).toEqual([['Title 3000', 'Title 3001'], undefined])
})

test('a search follows a list that grows or shrinks', async () => {
  const { server, listing } = await listed(5000)
  listing.search.set('title 60')
  for (const [length, total] of [[7000, 111], [100, 1], [5000, 11]] as const) {
    server.length = length
    await pass(31_000)
    expect(listing.found.get().total).toBe(total)
  }
})

test('the catalog asks once for each id, and again after a failure', async () => {
  const { server, api } = await listed(5000)
  const catalog = new Catalog(api)
  const titles = () => [...catalog.videos.get()].map(([id, video]) => [id, video?.title])
  const ids = ['v,/4000', 'unlisted', '..']
  server.down = true
  catalog.want(ids)
  await pass(100)
  expect(titles()).toEqual(ids.map((id) => [id, undefined]))
  server.down = false
  await pass(6000)
  catalog.want(ids)
  await pass(6000)
  expect(titles()).toEqual([['v,/4000', 'Title 4000'], ['unlisted', undefined], ['..', undefined]])
  expect(server.queries).toEqual(Array(2).fill('?ids=v%2C%2F4000&ids=unlisted'))
})
