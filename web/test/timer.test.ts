import { afterEach, expect, test, vi } from 'vitest'
import { callOften } from '../src/generator/timer'

afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test('if the worker’s script does not load, callOften uses a timer of the page instead', () => {
  vi.useFakeTimers()
  const worker = new EventTarget()
  vi.stubGlobal('Worker', function () {
    return worker
  })
  const call = vi.fn()
  callOften(call)
  worker.dispatchEvent(new Event('error'))
  vi.advanceTimersByTime(1000)
  expect(call).toHaveBeenCalledTimes(20)
})
