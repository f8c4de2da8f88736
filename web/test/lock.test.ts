import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { RunLock } from '../src/generator/lock'

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 10) })
  const kept = new Map<string, string>() // storage shared by all tabs of a browser
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => kept.get(key) ?? null,
    setItem: (key: string, text: string) => void kept.set(key, text),
    removeItem: (key: string) => void kept.delete(key),
  })
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

async function take(...locks: RunLock[]): Promise<boolean[]> {
  const taken = Promise.all(locks.map((lock, i) => lock.take(`run ${i}`)))
  await vi.advanceTimersByTimeAsync(200)
  return taken
}

/** Renews the lock once a second, for the given number of seconds. */
async function run(lock: RunLock, seconds: number): Promise<boolean> {
  let kept = true
  for (let s = 0; s < seconds; s++) {
    kept &&= lock.keep('run 0', s, 100)
    await vi.advanceTimersByTimeAsync(1000)
  }
  return kept
}

test('one tab at a time has the lock, and the others see its progress', async () => {
  const [one, two] = [new RunLock(), new RunLock()]
  expect(await take(one)).toEqual([true])
  expect(await run(one, 30)).toBe(true)
  expect(await take(two)).toEqual([false])
  expect(two.elsewhere.get()).toMatchObject({ run: 'run 0', sent: 29, all: 100 })
  expect(one.elsewhere.get()).toBeUndefined()
  one.release()
  expect(await take(two)).toEqual([true])
})

test('if several tabs start at the same time, exactly one gets the lock', async () => {
  const taken = await take(new RunLock(), new RunLock(), new RunLock())
  expect(taken.filter(Boolean)).toHaveLength(1)
})

test('the lock of a crashed tab expires after five seconds', async () => {
  const [one, two] = [new RunLock(), new RunLock()]
  await take(one)
  await vi.advanceTimersByTimeAsync(3000)
  expect(await take(two)).toEqual([false])
  await vi.advanceTimersByTimeAsync(2000)
  expect(await take(two)).toEqual([true])
})

test('if another tab took the lock while a tab slept, the woken tab does not take the lock back', async () => {
  const [one, two] = [new RunLock(), new RunLock()]
  await take(one)
  await vi.advanceTimersByTimeAsync(60_000)
  await take(two)
  expect(one.keep('run 0', 1, 100)).toBe(false)
  one.release()
  one.look()
  expect(one.elsewhere.get()).toBeDefined()
})

test('a stored lock is ignored if it is invalid, or if it was written before the clock was set back', async () => {
  for (const text of [JSON.stringify({ tab: 'x', run: 'y', until: Date.now() + 3_600_000, sent: 0, all: 0 }), '{}', 'null', 'no JSON']) {
    localStorage.setItem('running', text)
    expect(await take(new RunLock()), text).toEqual([true])
  }
})

test('without storage, a plan can still be sent', async () => {
  vi.stubGlobal('localStorage', undefined)
  const one = new RunLock()
  expect(await take(one)).toEqual([true])
  expect(await run(one, 3)).toBe(true)
})
