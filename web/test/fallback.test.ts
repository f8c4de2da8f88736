import { afterEach, expect, test, vi } from 'vitest'
import { Fallback } from '../src/fallback'

// client/src/stream.ts reads the global `document` at import time, so this stub must exist before the imports run.
const page = vi.hoisted(() => {
  const document = { hidden: false, addEventListener: vi.fn(), removeEventListener: vi.fn() }
  vi.stubGlobal('document', document)
  return document
})

afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
  vi.restoreAllMocks()
})

const [start, end] = ['2026-12-21T10:00:00Z', '2026-12-21T10:01:00Z']
const state = { stale: false, as_of: start }
const each = <T>(value: T) => ({ '1min': value, '5min': value, '10min': value })

/** Returns a Fallback whose stream works, and the gateway's counts of its only video. The clock is fake. */
async function following() {
  vi.useFakeTimers({ now: Date.parse(start) })
  vi.spyOn(Math, 'random').mockReturnValue(0.999) // the longest time between polls
  const gateway = { total: 0, final: null as object | null }
  const streams: EventTarget[] = []
  page.hidden = false
  vi.stubGlobal('document', page)
  vi.stubGlobal('EventSource', class extends EventTarget {
    constructor() {
      super()
      streams.push(this)
    }
    close() {}
  })
  vi.stubGlobal('fetch', async () => {
    const videos = [{ id: 'a', total: gateway.total, windows: each({ running: { start, end, count: 0 }, final: gateway.final }) }]
    return { ok: true, headers: new Headers(), json: async () => ({ ...state, videos }) }
  })
  const send = (event: string, data: object) => streams.at(-1)!.dispatchEvent(new MessageEvent(event, { data: JSON.stringify(data) }))
  const receiver = { running: vi.fn(), final: vi.fn(), received: vi.fn() }
  const config = { api: '', liveEvent: 'live_counts', windows: [], maxRooms: 200, generator: false }
  const fallback = new Fallback('http://gateway.example/', config, receiver)
  void fallback.follow(['a'])
  await vi.advanceTimersByTimeAsync(50)
  send('feed_state', state)
  return { fallback, gateway, streams, send, receiver }
}

test('a stream that is quiet, or brings its counts a little late, is kept', async () => {
  const { fallback, gateway, streams, send } = await following()
  await vi.advanceTimersByTimeAsync(20_000)
  for (let i = 0; i < 20; i++) {
    gateway.total++
    await vi.advanceTimersByTimeAsync(700)
    send('live_counts', { video_uid: 'a', total: gateway.total, windows: each({ start, end, count: 0 }), as_of: start })
    await vi.advanceTimersByTimeAsync(3000)
  }
  expect([streams.length, fallback.way.get()?.by]).toEqual([1, 'events'])
})

test.for(['running', 'final'] as const)('a stream that misses a %s count is replaced within five seconds', async (kind) => {
  const { fallback, gateway, streams, send, receiver } = await following()
  if (kind === 'running') gateway.total = 3
  else gateway.final = { start, end, count: 3, late: 0, total: 3 }
  await vi.advanceTimersByTimeAsync(5000)
  expect(receiver[kind]).toHaveBeenLastCalledWith(expect.objectContaining({ id: 'a', total: 3 }))
  expect([streams.length, fallback.way.get()?.by]).toEqual([2, 'requests'])
  send('feed_state', state)
  await vi.advanceTimersByTimeAsync(20_000)
  expect([streams.length, fallback.way.get()?.by]).toEqual([2, 'events'])
})

test('an answer that arrives after the page was hidden does not make the Fallback report that counts arrive', async () => {
  const { fallback } = await following()
  const answer = await fetch('')
  const asked = vi.fn(() => new Promise((done) => setTimeout(done, 500, answer)))
  vi.stubGlobal('fetch', asked)
  while (asked.mock.calls.length === 0) await vi.advanceTimersByTimeAsync(10)
  page.hidden = true
  const [, visibilityChanged] = page.addEventListener.mock.lastCall as [string, () => void]
  visibilityChanged()
  await vi.advanceTimersByTimeAsync(1000)
  expect(fallback.way.get()).toBeUndefined()
})
