import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { LikeCounter, type Trending } from '../client/src/index'

/** The answer of a gateway in which one video has likes. */
function answer(count: number, stale = false) {
  const [start, end] = ['2026-12-21T10:00:00Z', '2026-12-21T10:10:00Z']
  const now = { start, end, videos: [{ id: 'cat', count, total: 100 + count }] }
  const last = { start: '2026-12-21T09:50:00Z', end: start, videos: [] }
  return { window: '10min', now, last, as_of: new Date().toISOString(), stale }
}

const gateway = { count: 0, down: false, asked: [] as string[] }

class FakeStream extends EventTarget {
  static readonly CLOSED = 2
  static all: FakeStream[] = []
  readyState = 0
  onerror: (() => void) | undefined

  constructor(readonly url: string) {
    super()
    FakeStream.all.push(this)
  }

  send(event: string, data: object) {
    this.readyState = 1
    this.dispatchEvent(new MessageEvent(event, { data: JSON.stringify(data) }))
  }

  fail(readyState: number) {
    this.readyState = readyState
    this.onerror?.()
  }

  close() {
    this.readyState = FakeStream.CLOSED
  }
}

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 11, 21, 10, 0, 30) })
  Object.assign(gateway, { count: 0, down: false, asked: [] })
  FakeStream.all = []
  vi.stubGlobal('EventSource', FakeStream)
  vi.stubGlobal('fetch', async (url: string) => {
    gateway.asked.push(url)
    if (gateway.down) throw new TypeError('fetch failed')
    return Response.json(answer(gateway.count))
  })
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Follows rankings, and returns what the listener receives. */
function follow(counter = new LikeCounter('http://gateway.example/')) {
  const seen: Trending[] = []
  const stop = counter.followTrending({ window: '10min', limit: 5 }, (trending) => seen.push(trending))
  const newest = () => ({ count: seen.at(-1)?.now.videos[0]!.count, stale: seen.at(-1)?.stale })
  return { seen, newest, stop }
}

test('rankings are pushed over one stream, no matter how many listeners there are', async () => {
  const counter = new LikeCounter('http://gateway.example')
  const first = follow(counter)
  const second = follow(counter)
  await vi.advanceTimersByTimeAsync(100)
  const [stream, ...more] = FakeStream.all
  expect(stream!.url).toBe('http://gateway.example/videos/trending/stream?window=10min&limit=5&of=both&heartbeat=1')
  expect(more).toEqual([])
  stream!.send('feed_state', { stale: false, as_of: null })
  stream!.send('trending', answer(3))
  stream!.send('trending', answer(3))
  expect([first.newest(), second.newest()]).toEqual(Array(2).fill({ count: 3, stale: false }))
  expect(first.seen, 'the listener is called only for changes').toHaveLength(1)
  expect(follow(counter).newest(), 'a new listener gets the known rankings at once').toEqual({ count: 3, stale: false })
  stream!.send('feed_state', { stale: true, as_of: null })
  expect(first.newest()).toEqual({ count: 3, stale: true })
  await vi.advanceTimersByTimeAsync(20_000)
  expect(gateway.asked, 'nothing is requested while the stream works').toEqual([])
})

test('if the stream fails, the client polls for rankings; if polling fails too, it marks them as stale', async () => {
  const { newest, stop } = follow()
  gateway.count = 4
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.fail(FakeStream.CLOSED) // the stream is refused, so a browser would not reconnect by itself
  await vi.advanceTimersByTimeAsync(1000)
  expect(newest()).toEqual({ count: 4, stale: false })
  expect(FakeStream.all, 'the client tries again').toHaveLength(2)
  gateway.down = true
  await vi.advanceTimersByTimeAsync(8000)
  expect(newest()).toEqual({ count: 4, stale: true })
  FakeStream.all.at(-1)!.send('trending', answer(5))
  expect(newest()).toEqual({ count: 5, stale: false })
  stop()
  await vi.advanceTimersByTimeAsync(100)
  expect(FakeStream.all.at(-1)!.readyState).toBe(FakeStream.CLOSED)
  expect(vi.getTimerCount()).toBe(0)
})

test('rankings become stale when their stream misses its heartbeats', async () => {
  const { newest } = follow()
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.send('heartbeat', { every: 15_000 })
  FakeStream.all[0]!.send('trending', answer(3))
  gateway.down = true
  await vi.advanceTimersByTimeAsync(38_000)
  expect([newest(), FakeStream.all.length]).toEqual([{ count: 3, stale: true }, 2])
})

test('in Node.js, which has no event streams, rankings are requested at once', async () => {
  Reflect.deleteProperty(globalThis, 'EventSource')
  const { newest } = follow()
  await vi.advanceTimersByTimeAsync(100)
  expect(newest()).toEqual({ count: 0, stale: false })
  gateway.count = 5
  await vi.advanceTimersByTimeAsync(8000)
  expect(newest().count).toBe(5)
})

test('the answer to a request does not overwrite a ranking that was pushed during that request', async () => {
  const { newest } = follow()
  const request = fetch
  vi.stubGlobal('fetch', async (url: string) => {
    const response = await request(url)
    FakeStream.all[0]!.send('trending', answer(9))
    return response
  })
  await vi.advanceTimersByTimeAsync(1100)
  expect(gateway.asked).toHaveLength(1)
  expect(newest().count).toBe(9)
})

test('a ranking of dates and a section is requested and followed like any other', async () => {
  const query = { from: '2026-01-01', to: new Date('2027-01-01T00:00Z'), tz: '+05:30', prefix: 'recipes/' }
  const sent = { ...query, to: '2027-01-01T00:00:00.000Z', of: 'now' }
  const dated = { ...answer(3).now, from: '2025-12-31T18:30:00Z', prefix: 'recipes/', stale: false }
  const request = vi.fn(async (_: string) => Response.json(dated))
  vi.stubGlobal('fetch', request)
  const counter = new LikeCounter('http://gateway.example/')
  const seen: Trending[] = [await counter.trending(query)]
  counter.followTrending(query, (trending) => seen.push(trending))
  await vi.advanceTimersByTimeAsync(500)
  FakeStream.all[0]!.send('trending', dated)
  expect(seen).toMatchObject(Array(2).fill({ now: answer(3).now, last: { videos: [] }, stale: false }))
  for (const url of [request.mock.lastCall![0], FakeStream.all[0]!.url]) {
    expect(Object.fromEntries(new URL(url).searchParams)).toMatchObject(sent)
  }
})
