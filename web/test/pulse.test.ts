import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Pulse } from '../src/pulse'

const start = Date.UTC(2026, 10, 22, 10)
const page = { hidden: false }

beforeEach(() => {
  vi.useFakeTimers({ now: start })
  page.hidden = false
  vi.stubGlobal('document', page)
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Returns a Pulse that gets the given number of signs of life, one every two seconds. */
function beating(times: number): Pulse {
  const pulse = new Pulse()
  pulse.start()
  for (let i = 1; i <= times; i++) setTimeout(() => pulse.heard(), i * 2000)
  return pulse
}

test('a server that answers is not silent', async () => {
  const pulse = beating(10)
  for (let i = 0; i < 20; i++) {
    await vi.advanceTimersByTimeAsync(1000)
    expect(pulse.silentSince.get()).toBeUndefined()
  }
})

test('within five seconds of a hang, silentSince is set to the time of the last sign of life; a new sign clears it', async () => {
  const pulse = beating(3)
  await vi.advanceTimersByTimeAsync(6000 + 5000)
  expect(pulse.silentSince.get()).toBe(start + 6000)
  await vi.advanceTimersByTimeAsync(60_000)
  expect(pulse.silentSince.get(), 'the value does not change while the silence lasts').toBe(start + 6000)
  pulse.heard()
  expect(pulse.silentSince.get()).toBeUndefined()
})

test('the time during which the page is hidden does not count as silence', async () => {
  const pulse = beating(1)
  await vi.advanceTimersByTimeAsync(3000)
  page.hidden = true
  await vi.advanceTimersByTimeAsync(60_000)
  expect(pulse.silentSince.get()).toBeUndefined()
  page.hidden = false
  await vi.advanceTimersByTimeAsync(4000)
  expect(pulse.silentSince.get(), 'once the page is visible again, the server gets time to answer').toBeUndefined()
})

test('the time during which the computer sleeps does not count as silence', async () => {
  const pulse = beating(1)
  await vi.advanceTimersByTimeAsync(3000)
  vi.setSystemTime(Date.now() + 600_000)
  await vi.advanceTimersByTimeAsync(2000)
  expect(pulse.silentSince.get()).toBeUndefined()
})
