import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Address } from '../src/address'
import { Clock } from '../src/clock'

const config = {
  api: 'http://counter.example:3000/dev',
  live_event: 'live_counts',
  max_rooms: 200,
  windows: [1, 5, 10].map((n) => ({ name: `${n}min`, event: `live_aggregations_${n}`, ms: n * 60_000 })),
}

beforeEach(() => void vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 10) }))
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  vi.unstubAllGlobals()
})

test('a gateway that hangs during the first visit is asked again', async () => {
  // Fake timers do not replace the real AbortSignal.timeout, so imitate that function with setTimeout.
  vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const end = new AbortController()
    setTimeout(() => end.abort(), ms)
    return end.signal
  })
  let asked = 0
  vi.stubGlobal('fetch', (_: string, { signal }: RequestInit) => {
    if (++asked > 1) return Promise.resolve(Response.json(config))
    return new Promise((_, fail) => signal?.addEventListener('abort', () => fail(new Error('timeout'))))
  })
  const address = new Address('http://counter.example:8000/', new Clock())
  void address.load()
  await vi.advanceTimersByTimeAsync(10_000)
  expect(address.config.get().api).toBe(config.api)
})

test.each([
  ['https://films.example/a?b', 'https://films.example/a?b'],
  ['/a.jpg', 'https://counter.example/a.jpg'],
  ['a.jpg', 'https://counter.example/likes/a.jpg'],
  [' JavaScript:alert(1)', undefined],
  ['data:image/png,', undefined],
  ['http://', undefined],
  ['', undefined],
])('the thumbnail or link %j leads to %s', (text, want) => {
  expect(new Address('https://counter.example/likes/', new Clock()).ofEntry(text)?.href).toBe(want)
})
