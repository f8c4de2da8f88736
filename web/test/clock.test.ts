import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Clock } from '../src/clock'

const now = Date.UTC(2026, 10, 22, 10, 4, 42, 500)
beforeEach(() => void vi.useFakeTimers({ now }))
afterEach(() => void vi.useRealTimers())

const header = (ms: number) => new Date(ms).toUTCString()

test('a correct clock is not adjusted: a Date header is exact only to the second', () => {
  const clock = new Clock()
  clock.learnDate(header(now), now - 40, now)
  expect(clock.now()).toBe(now)
})

test('a clock that is minutes off is corrected', () => {
  for (const off of [-180_000, 180_000]) {
    const clock = new Clock()
    clock.learnDate(header(now + off), now - 40, now)
    expect(Math.abs(clock.now() - now - off)).toBeLessThan(1100)
  }
})

test('if a count seems to have been written in the future, the clock moves forward to that time', () => {
  const clock = new Clock()
  clock.learnWritten(now - 5000)
  expect(clock.now()).toBe(now)
  clock.learnWritten(now + 5000)
  expect(clock.now()).toBe(now + 5000)
})

test('the clock ticks on whole seconds, or ten times per window if the window is short', async () => {
  for (const [shortest, step] of [[60_000, 1000], [2000, 200]] as const) {
    const clock = new Clock()
    clock.run(shortest)
    await vi.advanceTimersByTimeAsync(3 * step)
    expect(clock.tick.get() % step).toBe(0)
    expect(clock.roll.get(), 'the start of the current window').toBe(Math.floor(clock.now() / shortest) * shortest)
    clock.stop()
  }
})
