import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Clock } from '../src/clock'
import { LiveCounts } from '../src/live'

const minute = 60_000
const windows = [1, 5, 10].map((n) => ({ event: `live_aggregations_${n}`, ms: n * minute }))

/** A connected socket. The field `on` holds the page's listeners by event. `total` is the total of video `a`. */
const socket = vi.hoisted(() => ({ on: new Map<string, (payload?: unknown) => void>(), total: 0, refuses: false }))
vi.mock('socket.io-client', () => {
  const on = (event: string, call: () => void) => void socket.on.set(event, call)
  // Like the gateway, the mock sends a video's current counts before it acknowledges the request to watch that video.
  const emitWithAck = async (_: string, { rooms }: { rooms: string[] }) =>
    socket.refuses ? { error: 'too many rooms' } : void (rooms.includes('a') && socket.total > 0 && push('a', socket.total))
  return { io: () => ({ connected: true, on, onAny: () => undefined, io: { on: () => undefined }, timeout: () => ({ emitWithAck }) }) }
})

const pushed: Record<string, { at: number; n: number }[]> = {}

beforeEach(() => {
  socket.refuses = false
  vi.useFakeTimers({ now: Date.UTC(2026, 11, 21, 10) })
  vi.stubGlobal('addEventListener', () => undefined)
  vi.stubGlobal('document', { hidden: true }) // a hidden page does not probe the gateway with get_feed_state
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Sends a video's counts, as the gateway does. What the total has gained counts as likes of this instant. */
function push(id: string, total: number): void {
  const likes = (pushed[id] ??= [])
  likes.push({ at: Date.now(), n: total - likes.reduce((all, like) => all + like.n, 0) })
  const window = (n: number) => {
    const start = Math.floor(Date.now() / (n * minute)) * n * minute
    const count = likes.filter((like) => like.at >= start).reduce((all, like) => all + like.n, 0)
    return { count, start: new Date(start).toISOString(), end: new Date(start + n * minute).toISOString() }
  }
  const byName = { '1min': window(1), '5min': window(5), '10min': window(10) }
  socket.on.get('live_counts')!({ video_uid: id, total, windows: byName, as_of: new Date().toISOString() })
}

test('likes that came while a video was not watched are spread over the windows that have them', async () => {
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: false }, new Clock())
  live.connect('http://gateway.example/')
  const rates = () => live.historyOf('a').until(Date.now() + 10_000).map((bar) => bar.rate)
  const away = async () => {
    await live.watch(['b'])
    push('a', socket.total) // these counts were already on their way when the page stopped watching `a`
    await vi.advanceTimersByTimeAsync(4 * minute)
  }
  await live.watch(['a', 'b'])
  await away()
  await live.watch(['a', 'b'])
  push('a', 10)
  expect(rates().slice(-3), 'the video got no likes while it was not watched, so all new likes go to one bar').toEqual([0, 1, 0])
  socket.total = 10
  await away()
  pushed['a']!.push({ at: Date.now() - 2 * minute, n: 180 })
  socket.total = 190
  await live.watch(['a', 'b'])
  // The likes belong to the five minutes that began a minute after the page had left.
  expect(rates().slice(-26)).toEqual([1, ...Array<number>(5).fill(0), ...Array<number>(18).fill(1), 0, 0])
  push('a', 200)
  expect(rates().slice(-3)).toEqual([1, 1, 0])
})

/** Returns live counts that have just heard from the gateway. */
async function connected(): Promise<LiveCounts> {
  vi.stubGlobal('navigator', { onLine: true })
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: false }, new Clock())
  live.connect('http://gateway.example/')
  await vi.advanceTimersByTimeAsync(minute)
  await live.watch(['quiet'])
  return live
}

test.for(['away', 'stale'])('if the connection is %s after a sleep, the counts are as of the last event', async (is) => {
  const live = await connected()
  const asOf = Date.now()
  vi.stubGlobal('document', { hidden: false })
  for (let second = 0; second <= (is === 'stale' ? 5 : 0); second++) {
    vi.setSystemTime(asOf + 60 * minute + second * 1000)
    live.pulse.look()
  }
  if (is === 'away') socket.on.get('disconnect')!('ping timeout')
  expect(live.connection.get()).toMatchObject({ is, asOf })
})

test('stale counts without a time get none when the connection is lost', async () => {
  const live = await connected()
  socket.on.get('feed_state')!({ stale: true, as_of: null })
  socket.on.get('disconnect')!('transport close')
  expect(live.connection.get()).toMatchObject({ is: 'away', asOf: undefined })
})

test('counts that change every millisecond are published ten times a second, and the last one is not lost', async () => {
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: false }, new Clock())
  live.connect('http://gateway.example/')
  await live.watch(['busy'])
  await vi.advanceTimersByTimeAsync(1000)
  let published = 0
  live.of('busy').subscribe(() => published++)
  for (let total = 1; total <= 1000; total++) {
    push('busy', total)
    await vi.advanceTimersByTimeAsync(1)
  }
  expect(published).toBe(10)
  expect(live.of('busy').get().total).toBe(1000)
})

test.for([[7, 7], [0, undefined]] as const)('if a restarted gateway has the total %i once it has caught up, the page has %s', async ([kept, total]) => {
  vi.stubGlobal('navigator', { onLine: true })
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: false }, new Clock())
  const emptied = vi.fn()
  live.listen({ emptied })
  live.connect('http://gateway.example/')
  socket.total = 7
  await live.watch(['a'])
  socket.on.get('disconnect')!()
  socket.total = 0 // a gateway sends no counts while it catches up
  socket.on.get('feed_state')!({ stale: true, reason: 'gateway' })
  await socket.on.get('connect')!()
  expect(live.newest('a').total).toBe(7)
  socket.total = kept
  socket.on.get('feed_state')!({ stale: false })
  await vi.advanceTimersByTimeAsync(100)
  expect([live.newest('a').total, emptied.mock.calls]).toEqual([total, kept ? [] : [['a']]])
})

test('a gateway that refuses the list of videos does not empty their counts', async () => {
  const live = await connected()
  socket.total = 7
  await live.watch(['a'])
  socket.on.get('disconnect')!()
  socket.refuses = true
  socket.on.get('feed_state')!({ stale: false })
  await socket.on.get('connect')!()
  await vi.advanceTimersByTimeAsync(100)
  expect(live.newest('a').total).toBe(7)
})
