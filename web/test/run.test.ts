import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Outcome } from '../src/api'
import { Clock } from '../src/clock'
import { Ledger } from '../src/generator/ledger'
import { LiveCounts } from '../src/live'
import { Plan, sum } from '../src/generator/plan'
import { minuteOf } from '../src/generator/progress'
import { Run } from '../src/generator/run'
import { windowNames } from '../src/types'
import { nothingKnown } from '../src/windows'

const minute = 60_000
const windows = [1, 5, 10].map((n) => ({ event: `live_aggregations_${n}`, ms: n * minute }))

/** Returns a run, and the times at which its likes were sent. answer(n) is the outcome of the nth like. */
function world(rows: Record<string, number[]>, answer: (n: number) => Outcome = () => ({ is: 'counted' })) {
  const plan = new Plan()
  plan.cover(Object.keys(rows))
  for (const [id, row] of Object.entries(rows)) plan.set({ id, minute: 0, values: row })
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: false }, new Clock())
  const ledger = new Ledger(live, () => windows.map((w) => w.ms), Date.now)
  const sent: { id: string; key: string; at: number }[] = []
  let atOnce = 0
  let mostAtOnce = 0
  const send = async (id: string, key: string): Promise<Outcome> => {
    mostAtOnce = Math.max(mostAtOnce, ++atOnce)
    const n = sent.push({ id, key, at: Date.now() })
    await new Promise((done) => setTimeout(done, 20))
    atOnce--
    return answer(n)
  }
  const run = new Run({ plan, ledger, send, now: Date.now, minute: () => minute })
  const beats = setInterval(() => run.sendDue(), 50)
  return { plan, live, ledger, run, sent, mostAtOnce: () => mostAtOnce, end: () => clearInterval(beats) }
}

const quiet = Array.from({ length: windowNames.length + 7 }, () => 0)
const row = (...first: number[]) => [...first, ...quiet].slice(0, 10)

beforeEach(() => void vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 10) }))
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test('the likes due at an instant do not depend on how often sendDue was called', () => {
  for (const every of [7, 33, 50, 61]) {
    const w = world({ a: row(40) })
    w.end()
    w.run.start()
    for (let at = every; at < minute; at += every) {
      vi.advanceTimersByTime(every)
      w.run.sendDue()
    }
    vi.advanceTimersByTime(minute % every || every)
    w.run.stop()
    expect(w.run.progress.get().due, `every ${every} ms`).toBe(40)
  }
})

test('likes are sent in their planned minute, at an even pace, and at most five at a time', async () => {
  const w = world({ a: row(60, 120), b: row(30, 0, 10) })
  const begun = Date.now()
  w.run.start()
  await vi.advanceTimersByTimeAsync(10 * minute + 1000)
  const perMinute = (id: string) =>
    [0, 1, 2].map((m) => w.sent.filter((s) => s.id === id && Math.floor((s.at - begun - 1) / minute) === m).length)
  // A like that is due at the very end of a minute may be sent by the first call of sendDue in the next minute.
  expect(perMinute('a')[0]).toBeGreaterThanOrEqual(58)
  expect(perMinute('a')[1]).toBeGreaterThanOrEqual(118)
  const second = (s: number) => w.sent.filter(({ at }) => Math.floor((at - begun) / 1000) === s).length
  for (let s = 0; s < 60; s++) expect(second(s), `second ${s}`).toBeLessThanOrEqual(4)
  expect(w.mostAtOnce()).toBeLessThanOrEqual(5)
  expect(w.run.progress.get()).toMatchObject({ phase: 'finished', sent: 220, due: 220, failed: 0 })
  expect(w.ledger.book.get()).toMatchObject({ planned: 220, sent: 220 })
  const lines = w.ledger.book.get().lines[0]!
  expect(lines.reduce((n, l) => n + l.planned, 0)).toBe(220)
  expect(lines.reduce((n, l) => n + l.sent, 0)).toBe(220)
  w.end()
})

test('calling start or resume during a run sends no additional likes', async () => {
  const w = world({ a: row(10) })
  w.run.start()
  await vi.advanceTimersByTimeAsync(30_000)
  w.run.start()
  w.run.resume()
  await vi.advanceTimersByTimeAsync(10 * minute)
  expect(w.sent.length).toBe(10)
  w.end()
})

test('an edit takes effect at once, even in the current minute; sent likes stay sent', async () => {
  const w = world({ a: row(60, 60) })
  w.run.start()
  await vi.advanceTimersByTimeAsync(30_000)
  w.plan.set({ id: 'a', minute: 0, values: [20, 90] }) // 30 likes have already been sent
  await vi.advanceTimersByTimeAsync(30_500)
  expect(w.run.sent.get().get('a')).toBe(30)
  await vi.advanceTimersByTimeAsync(10 * minute)
  expect(w.sent.length, 'the second minute has ten likes fewer, because the first had ten too many').toBe(20 + 90)
  w.end()
})

test('failed likes are repeated at growing intervals until the plan is complete', async () => {
  const w = world({ a: row(12) }, (n) => (n <= 9 ? { is: 'refused', why: 'busy', again: 1000 } : { is: 'counted' }))
  w.run.start()
  await vi.advanceTimersByTimeAsync(10_000)
  const { failed, trouble, again } = w.run.progress.get()
  expect({ failed, trouble }).toEqual({ failed: expect.any(Number), trouble: 'busy' })
  expect(failed).toBeLessThan(9)
  expect(again! - Date.now()).toBeLessThanOrEqual(10_000)
  await vi.advanceTimersByTimeAsync(10 * minute + 60_000)
  expect(w.run.progress.get()).toMatchObject({ phase: 'finished', sent: 12, failed: 9, trouble: undefined })
  expect(new Set(w.sent.map(({ key }) => key)).size, 'each like keeps its key').toBe(12)
  w.end()
})

test('once a like is refused for good, its video gets no more likes, and the run finishes', async () => {
  const w = world({ a: row(3), b: row(3) })
  const { run } = w
  const refuses = world({ a: row(3), b: row(3) }, () => ({ is: 'refused', why: 'no such id', again: undefined }))
  refuses.run.start()
  run.start()
  await vi.advanceTimersByTimeAsync(10 * minute + 1000)
  expect(refuses.run.progress.get()).toMatchObject({ phase: 'finished', sent: 0, unconfirmed: 0, refused: [{ why: 'no such id' }, { why: 'no such id' }] })
  expect(run.progress.get()).toMatchObject({ phase: 'finished', sent: 6 })
  w.end()
  refuses.end()
})

test('a stopped run sends nothing; a resumed run continues where it stopped, without a burst', async () => {
  const w = world({ a: row(60, 60) })
  w.run.start()
  await vi.advanceTimersByTimeAsync(90_000)
  w.run.stop()
  await vi.advanceTimersByTimeAsync(1000)
  const sent = w.sent.length
  expect(minuteOf(w.run.progress.get())).toBe(1)
  await vi.advanceTimersByTimeAsync(20 * minute)
  expect(w.sent.length).toBe(sent)
  w.run.resume()
  await vi.advanceTimersByTimeAsync(1000)
  expect(w.sent.length - sent).toBeLessThanOrEqual(2)
  await vi.advanceTimersByTimeAsync(10 * minute)
  expect(w.sent.length).toBe(sum(w.plan.row('a')))
  w.end()
})

test('a computer that slept does not catch up in one burst', async () => {
  const w = world({ a: row(60, 60) })
  w.run.start()
  await vi.advanceTimersByTimeAsync(10_000)
  vi.setSystemTime(Date.now() + 60 * minute)
  const before = w.sent.length
  await vi.advanceTimersByTimeAsync(1000)
  expect(w.sent.length - before).toBeLessThanOrEqual(4)
  w.end()
})

/** Installs a fake storage that survives a reload, as a browser's storage does. */
function keeps(storage: 'sessionStorage' | 'localStorage' = 'sessionStorage'): void {
  const kept = new Map<string, string>()
  vi.stubGlobal(storage, {
    getItem: (key: string) => kept.get(key) ?? null,
    setItem: (key: string, text: string) => void kept.set(key, text),
    removeItem: (key: string) => void kept.delete(key),
  })
}

test('a duplicated tab does not continue a run that the original tab has finished', async () => {
  keeps('sessionStorage')
  keeps('localStorage')
  const tab = world({ a: row(60) })
  tab.run.start()
  await vi.advanceTimersByTimeAsync(minute / 2)
  const copied = sessionStorage.getItem('run')!
  await vi.advanceTimersByTimeAsync(10 * minute)
  tab.end()
  sessionStorage.setItem('run', copied)
  const copy = world({ a: row(60) })
  copy.end()
  expect(copy.run.progress.get()).toMatchObject({ phase: 'idle', sent: 0 })
  expect(sessionStorage.getItem('run')).toBeNull()
})

test.each([
  { browser: 'fires pagehide first', events: ['leaves', 'cancels'] },
  { browser: 'cancels requests first', events: ['cancels', 'leaves'] },
])('if the user leaves and the browser $browser, unanswered likes are resent with their keys', async ({ events }) => {
  keeps()
  const cancels: (() => void)[] = []
  const plan = new Plan()
  plan.cover(['a'])
  plan.set({ id: 'a', minute: 0, values: row(60, 60) })
  const first = world({ a: row(60, 60) })
  const slow = new Run({
    plan,
    ledger: first.ledger,
    // Each like arrives, and is answered after a second.
    send: (id, key) =>
      new Promise((answer) => {
        first.sent.push({ id, key, at: Date.now() })
        setTimeout(() => answer({ is: 'counted' }), 1000)
        cancels.push(() => answer({ is: 'unanswered', why: 'cancelled', again: 0 }))
      }),
    now: Date.now,
    minute: () => minute,
  })
  slow.start()
  const beats = setInterval(() => slow.sendDue(), 50)
  await vi.advanceTimersByTimeAsync(30_500)
  const sent = first.sent.length
  for (const event of events) {
    if (event === 'leaves') slow.leave()
    else cancels.forEach((cancel) => cancel())
    await Promise.resolve() // lets the code that awaits the answers continue
  }
  clearInterval(beats)
  first.end()

  const next = world({ a: row(60, 60) })
  const { phase, sent: confirmed, failed } = next.run.progress.get()
  expect({ phase, confirmed, failed }).toEqual({ phase: 'stopped', confirmed: sent - 1, failed: 0 })
  await vi.advanceTimersByTimeAsync(1000)
  expect(next.sent.map(({ key }) => key), 'the unanswered like is sent again at once, and no other like is sent').toEqual([first.sent.at(-1)!.key])
  expect(next.run.progress.get().sent).toBe(sent)
  next.run.resume()
  await vi.advanceTimersByTimeAsync(10 * minute)
  expect(new Set([...first.sent, ...next.sent].map(({ key }) => key)).size).toBe(120)
  const book = next.ledger.book.get()
  expect([book.sent, book.lines[0]!.reduce((n, l) => n + l.sent, 0)]).toEqual([120, 120])
  next.end()
})

test.each([
  { counts: 'connected', connected: true, want: { counted: 0, settled: true } },
  { counts: 'disconnected', connected: false, want: { counted: undefined, settled: false } },
])('if a window closes without a count while the page is $counts, its line in the ledger is $want', async ({ connected, want }) => {
  const w = world({ a: row(60) })
  if (connected) w.live.connection.set({ is: 'live' })
  await vi.advanceTimersByTimeAsync(minute) // wait for a window that begins after the page has connected
  w.run.start()
  await vi.advanceTimersByTimeAsync(2 * minute)
  const { counted, settled } = w.ledger.book.get().lines[0]![0]!
  expect({ counted, settled }).toEqual(want)
  w.end()
})

test('a window that closes without a count while the connection is stale is settled once the connection is live again', async () => {
  const w = world({ a: row(60) })
  const first = () => w.ledger.book.get().lines[0]![0]!
  w.live.connection.set({ is: 'live' })
  await vi.advanceTimersByTimeAsync(minute)
  w.run.start()
  await vi.advanceTimersByTimeAsync(minute / 2)
  w.live.connection.set({ is: 'stale', asOf: Date.now(), why: 'Kafka', hangs: false })
  await vi.advanceTimersByTimeAsync(5 * minute)
  expect(first(), 'the count is not known').toMatchObject({ counted: undefined, settled: false })
  w.live.connection.set({ is: 'live' })
  await vi.advanceTimersByTimeAsync(1000)
  expect(first()).toMatchObject({ counted: 0, settled: true })
  w.end()
})

test('a ledger that is created while the connection is already live marks a window without likes as settled', async () => {
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: true }, new Clock())
  live.connection.set({ is: 'live' })
  const ledger = new Ledger(live, () => windows.map((w) => w.ms), Date.now)
  await vi.advanceTimersByTimeAsync(minute)
  ledger.planned(5, Date.now())
  await vi.advanceTimersByTimeAsync(2 * minute)
  expect(ledger.book.get().lines[0]![0]).toMatchObject({ counted: 0, settled: true })
})

test('a window without likes is settled even if the page connected after it began', async () => {
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: true }, new Clock())
  const ledger = new Ledger(live, () => windows.map((w) => w.ms), Date.now)
  await vi.advanceTimersByTimeAsync(minute / 3)
  live.connection.set({ is: 'live' })
  await vi.advanceTimersByTimeAsync(minute / 3)
  ledger.planned(1, Date.now())
  await vi.advanceTimersByTimeAsync(minute)
  expect(ledger.book.get().lines[0]![0]).toMatchObject({ counted: 0, settled: true })
})

test('a window is read from the history if the shown videos have displaced one of the plan', async () => {
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 2, generator: true }, new Clock())
  live.connection.set({ is: 'live' })
  const at = (minutes: number) => new Date(start + minutes * minute).toISOString()
  const start = Date.now()
  const history = async () => ({ as_of: at(2), complete_since: at(-60), counts: [{ start: at(0), end: at(1), count: 40, late: 0, total: 40 }] }) as never
  const ledger = new Ledger(live, () => windows.map((w) => w.ms), Date.now, () => false, history)
  ledger.follow('b')
  ledger.planned(40, start)
  ledger.sent(start)
  void live.watch(['shown', 'a', 'b'])
  await vi.advanceTimersByTimeAsync(2 * minute)
  expect(ledger.book.get().lines[0]![0]).toMatchObject({ counted: undefined, settled: false })
  void live.watch(['a', 'b'])
  await vi.advanceTimersByTimeAsync(1000)
  expect(ledger.book.get().lines[0]![0]).toMatchObject({ counted: 40, settled: true })
})

test('a window whose final count did not come shows the last known count as a lower bound', async () => {
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: false }, new Clock())
  const listens = vi.spyOn(live, 'listen')
  const ledger = new Ledger(live, () => windows.map((w) => w.ms), Date.now)
  const hears = listens.mock.calls[0]![0]
  const line = async (after: number) => {
    await vi.advanceTimersByTimeAsync(after)
    const { counted, settled, least } = ledger.book.get().lines[0]![0]!
    return { counted, settled, least }
  }
  const start = Date.now()
  const first = { start, end: start + minute, count: 3 }
  ledger.follow('a')
  ledger.planned(5, start)
  const rest = [5, 10].map((n) => ({ ...first, end: start + n * minute }))
  hears.running!({ id: 'a', total: 3, windows: [first, ...rest], asOf: start })
  expect(await line(1000)).toEqual({ counted: 3, settled: false, least: false })
  expect(await line(minute)).toEqual({ counted: 3, settled: false, least: false }) // the final count may still come
  expect(await line(minute / 2)).toEqual({ counted: 3, settled: false, least: true })
  hears.final!({ ...first, id: 'a', window: 0, count: 5, late: 0, total: 5 })
  expect(await line(1000), 'a final count that comes late replaces the lower bound').toEqual({ counted: 5, settled: true, least: false })
})

test('a new run repeats the unanswered likes of the run before, and says so', async () => {
  let away = true
  const w = world({ a: row(60) }, () => (away ? { is: 'unanswered', why: 'frozen', again: 0 } : { is: 'counted' }))
  w.run.start()
  await vi.advanceTimersByTimeAsync(20_000)
  w.run.stop()
  await vi.advanceTimersByTimeAsync(1000)
  const left = new Set(w.sent.map(({ key }) => key))
  const from = w.sent.length
  away = false
  w.run.start()
  await vi.advanceTimersByTimeAsync(10 * minute + 1000)
  const keys = new Set(w.sent.slice(from).map(({ key }) => key))
  expect(w.run.progress.get()).toMatchObject({ phase: 'finished', sent: 60, earlier: 0, confirmedEarlier: left.size })
  expect([left.size > 0, [...left].every((key) => keys.has(key)), keys.size]).toEqual([true, true, 60 + left.size])
  w.end()
})

test('after an outage, the history fills in the closed windows and the totals before the run', async () => {
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: true }, new Clock())
  const start = Date.now()
  const at = (minutes: number) => new Date(start + minutes * minute).toISOString()
  const history = vi.fn(async () => ({
    as_of: at(3), complete_since: at(-60), counts: [{ start: at(0), end: at(1), count: 27, late: 0, total: 127 }, { start: at(2), end: at(3), count: 3, late: 0, total: 130 }],
  }) as never)
  history.mockRejectedValueOnce(new Error('not ready'))
  const ledger = new Ledger(live, () => windows.map((w) => w.ms), Date.now, () => false, history)
  ledger.follow('a')
  for (const [i, likes] of [27, 1, 2].entries()) ledger.planned(likes, start + i * minute)
  await vi.advanceTimersByTimeAsync(3.5 * minute)
  expect([ledger.book.get().counted, history.mock.calls]).toEqual([undefined, []])
  vi.spyOn(live, 'newest').mockReturnValue({ total: 130 } as never)
  live.connection.set({ is: 'live' })
  await vi.advanceTimersByTimeAsync(minute)
  const { lines, counted } = ledger.book.get()
  expect([lines[0]!.map((line) => [line.counted, line.settled]), counted]).toEqual([[[27, true], [0, true], [3, true]], 30])
  expect(history).toHaveBeenCalledTimes(2)
})

/** Returns the ledger of a run that begins at 10:03:30 without a connection, which is back a minute later. */
async function beginsInOutage(finals: [minutes: number, count: number, total: number][], total: number | undefined, completeSince = -60) {
  const live = new LiveCounts({ api: '', liveEvent: 'live_counts', windows, maxRooms: 200, generator: true }, new Clock())
  const listens = vi.spyOn(live, 'listen')
  const start = Date.now()
  const at = (minutes: number) => new Date(start + minutes * minute).toISOString()
  const counts = finals.map(([n, count, total]) => ({ start: at(n), end: at(n + 1), count, late: 0, total }))
  const history = async (_: string, window: string, from: number) =>
    ({ as_of: at(4), complete_since: at(completeSince), counts: counts.filter((f) => window === '1min' && Date.parse(f.start) >= from) }) as never
  const ledger = new Ledger(live, () => windows.map((w) => w.ms), Date.now, () => false, history)
  await vi.advanceTimersByTimeAsync(3.5 * minute)
  ledger.follow('a')
  ledger.planned(23, Date.now())
  await vi.advanceTimersByTimeAsync(minute)
  vi.spyOn(live, 'newest').mockReturnValue({ ...nothingKnown, received: true, total })
  const count = sum(finals.map(([, count]) => count))
  const running = [{ start: start + 4 * minute, end: start + 5 * minute, count: 0 }, ...[5, 10].map((n) => ({ start, end: start + n * minute, count }))]
  if (total) listens.mock.calls[0]![0].running!({ id: 'a', total, windows: running, asOf: Date.now() })
  await vi.advanceTimersByTimeAsync(1000)
  const before = ledger.book.get()
  live.connection.set({ is: 'live' })
  await vi.advanceTimersByTimeAsync(12_000)
  return { start, before, book: ledger.book.get() }
}

test('a run that begins in an outage leaves earlier minutes out of the longer windows, and says since when it counts', async () => {
  const { start, before, book } = await beginsInOutage([[1, 40, 140], [3, 25, 165]], 165)
  expect(before.lines.map(([line]) => line!.counted)).toEqual([0, undefined, undefined])
  expect(book.lines.map(([line]) => line!.counted)).toEqual([25, 25, 25])
  expect(book).toMatchObject({ counted: 25, since: start + 3 * minute })
})

test.each([100, undefined])('a video with the total %s that gets no like after an outage counts as 0', async (total) => {
  expect((await beginsInOutage([], total)).book).toMatchObject({ counted: 0, since: undefined })
})

test('a history with a gap does not tell the total before the run', async () => {
  expect((await beginsInOutage([], 100, 4)).book.counted).toBeUndefined()
})
