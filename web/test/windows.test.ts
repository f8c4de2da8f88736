import { expect, test } from 'vitest'
import { finished, nothingKnown, runOn, running, windowAt, type Counts } from '../src/windows'

const ms = 60_000
const minute = (n: number) => n * ms
const window = (n: number, count: number) => ({ start: minute(n), end: minute(n + 1), count })
const of = (n: number, count: number): Counts => runOn(nothingKnown, [0, 1, 2].map(() => window(n, count)))
const final = (n: number, count: number) => ({ ...window(n, count), id: 'v', window: 0, late: 0, total: count })

test('windows are aligned to the epoch, and include their start but not their end', () => {
  expect(windowAt(minute(7), ms)).toEqual({ start: minute(7), end: minute(8) })
  expect(windowAt(minute(8) - 1, ms)).toEqual({ start: minute(7), end: minute(8) })
})

test('a running count falls to zero at the instant its window ends', () => {
  const counts = of(7, 12)
  expect(running(counts, 0, { now: minute(8) - 1, ms, connected: true }).count).toBe(12)
  expect(running(counts, 0, { now: minute(8), ms, connected: true })).toEqual({ ...window(8, 0) })
  // While disconnected, the count is unknown.
  expect(running(counts, 0, { now: minute(8), ms, connected: false }).count).toBeUndefined()
})

test('a finished window keeps its last known count until the final count comes; a window without likes has the count 0', () => {
  const just = { now: minute(8) + 1000, ms, connected: true }
  const heard = of(7, 12)
  expect(finished(heard, 0, just)).toEqual({ ...window(7, 12), settled: false })
  // The first like of the next window does not remove the finished window's count.
  expect(finished(runOn(heard, [0, 1, 2].map(() => window(8, 1))), 0, just)).toEqual({ ...window(7, 12), settled: false })
  const received = { ...heard, finals: [final(7, 13), undefined, undefined] }
  expect(finished(received, 0, just)).toEqual({ ...window(7, 13), settled: true })
  // In minute 9, the previous window is minute 8, so the final count of minute 7 no longer applies.
  expect(finished(received, 0, { ...just, now: minute(9) + 30_000 })).toEqual({ ...window(8, 0), settled: true })
  expect(finished(nothingKnown, 0, { ...just, connected: false }).count).toBeUndefined()
})

test('a page that opens while a window closes claims 0 for it only if the total agrees', () => {
  const just = { now: minute(8) + 1000, ms, connected: true }
  const opened = { ...of(8, 35), finals: [final(6, 8), undefined, undefined] }
  expect(finished({ ...opened, total: 357 }, 0, just).count).toBeUndefined()
  expect(finished({ ...opened, total: 43 }, 0, just).count).toBe(0)
  expect(finished({ ...of(8, 1), total: 1 }, 0, just).count).toBe(0)
  expect(finished({ ...opened, total: 357 }, 0, { ...just, now: minute(8) + 30_000 }).count, 'imported likes').toBe(0)
})
