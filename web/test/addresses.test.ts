import { afterEach, expect, test, vi } from 'vitest'
import { Services } from '../src/services'

const root = 'http://counter.example:8000/'

vi.mock('socket.io-client', () => {
  const socket = { on: () => socket, onAny: () => socket, io: { on: () => socket } }
  return { io: () => socket }
})

afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Opens the page at a path, on a site that lists some videos, and where others have likes. */
async function open(path: string, listed: string[], liked: string[] = []) {
  vi.useFakeTimers()
  const location = new URL(path, root)
  vi.stubGlobal('location', location)
  vi.stubGlobal('history', { replaceState: (_: unknown, __: string, address: string) => (location.href = address) })
  vi.stubGlobal('document', { baseURI: root, hidden: true, documentElement: { dataset: {} }, addEventListener: vi.fn() })
  vi.stubGlobal('addEventListener', vi.fn())
  vi.stubGlobal('fetch', () => new Promise(() => undefined))
  const services = new Services()
  const entries = listed.map((id) => ({ id, title: id }))
  services.api.lookUp = async (ids) => entries.filter(({ id }) => ids.includes(id))
  services.gateway = () => ({ counts: async (ids: string[]) => ({ videos: ids.map((id) => ({ id, total: Number(liked.includes(id)) })) }) }) as never
  services.start()
  services.address.config.set({ ...services.address.config.get() })
  services.api.videos.set(entries)
  await vi.advanceTimersByTimeAsync(1000)
  return { services, location }
}

test('a reload keeps the search and the page of the list', async () => {
  const ids = Array.from({ length: 40 }, (_, i) => `pie-${i}`)
  const { services, location } = await open('', ids)
  services.listing.search.set('pie')
  services.first.set(24)
  const again = await open(location.href, ids)
  expect([again.services.listing.search.get(), again.services.shown().from]).toEqual(['pie', 24])
  again.services.listing.search.set('')
  expect(again.location.href).toBe(root)
})

test.for([
  [[], ['/caf%C3%A9/'], '/caf%C3%A9/'],
  [['/caf%c3%a9/'], [], '/caf%c3%a9/'],
  [['/café/'], ['/caf%C3%A9/'], '/café/'],
  [[], [], '/café/'],
] as [string[], string[], string][])('with %j listed and %j liked, a typed address opens %s', async ([listed, liked, video]) => {
  const { services, location } = await open('v//café/?period=7d', listed, liked)
  expect([services.route.view.get(), location.search, services.titleOf(video)]).toEqual([{ video }, '?period=7d', '/café/'])
})

test('a search for a typed path finds its liked, percent-encoded id', async () => {
  const { services } = await open('', ['cat'], ['/caf%C3%A9/'])
  services.listing.search.set('/café/')
  await vi.advanceTimersByTimeAsync(1000)
  expect(services.listing.found.get().videos.map(({ id }) => id)).toEqual(['/caf%C3%A9/'])
})
