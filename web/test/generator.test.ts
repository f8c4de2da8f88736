import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Generator } from '../src/generator/generator'
import { Services } from '../src/services'

const minute = 60_000
const videos = (...ids: string[]) => ids.map((id) => ({ id, title: id }))

// A gateway that does not answer.
vi.mock('socket.io-client', () => {
  const nothing = () => undefined
  return { io: () => ({ on: nothing, onAny: nothing, io: { on: nothing } }) }
})

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 10) })
  const address = 'http://counter.example:8000/'
  vi.stubGlobal('location', { href: address })
  vi.stubGlobal('document', { baseURI: address, hidden: true, documentElement: { dataset: {} }, addEventListener: () => undefined })
  vi.stubGlobal('addEventListener', () => undefined)
  vi.stubGlobal('fetch', () => new Promise(() => undefined))
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Returns a page whose list has these videos, and its like generator. */
function page(...ids: string[]): { services: Services; generator: Generator } {
  const services = new Services()
  services.start()
  services.api.videos.set(videos(...ids))
  const generator = new Generator(services)
  generator.start()
  return { services, generator }
}

test('pasted rows go to the videos in the order in which they are shown', () => {
  const { services, generator } = page('a', 'b', 'c')
  services.api.videos.set(videos('c', 'b', 'a'))
  const before = generator.plan.rows.get()
  for (const rows of [[[7, 8], [9], [10]], [Array(10).fill(1)]]) {
    generator.paste('b', 1, rows)
    expect([generator.plan.rows.get(), generator.refusal.get()?.why]).toEqual([before, expect.stringContaining('Nothing was pasted')])
  }
  generator.paste('b', 1, [[7, 8], [9], [0]])
  expect(generator.note.get()).toBe('Pasted 24 likes, for 2 videos and 2 minutes.')
  expect(generator.plan.row('b').slice(1, 3)).toEqual([7, 8])
  expect(generator.plan.row('a')[1]).toBe(9)
  expect(generator.plan.row('c')).toEqual(before.get('c'))
})

test('a cleared plan can be brought back', () => {
  const { generator } = page('a', 'b')
  const before = generator.plan.rows.get()
  generator.clear()
  expect(generator.plan.row('b')).toEqual(Array(10).fill(0))
  generator.bringBack()
  expect([generator.plan.rows.get(), generator.cleared.get()]).toEqual([before, undefined])
})

test('a video that is added to the list during a run gets a row of the plan when the run is over', async () => {
  const { services, generator } = page('a')
  generator.edit({ id: 'a', minute: 0, values: Array(10).fill(0) })
  generator.run.start()
  services.api.videos.set(videos('a', 'b'))
  expect([...generator.plan.rows.get().keys()], 'the plan that is being sent stays as it is').toEqual(['a'])
  await vi.advanceTimersByTimeAsync(10 * minute + 1000)
  expect(generator.run.progress.get().phase).toBe('finished')
  expect([...generator.plan.rows.get().keys()]).toEqual(['a', 'b'])
})

test('once a run has started, the page watches the videos of the plan, even if they are not shown', () => {
  const { services, generator } = page('a', 'b')
  expect(services.followed.get()).toEqual([])
  generator.run.start()
  expect(services.followed.get()).toEqual(['a', 'b'])
  generator.run.stop()
  expect(services.followed.get(), 'the final counts are still to come').toEqual(['a', 'b'])
})

test('a duplicated tab forgets its run when the original tab finishes that run', () => {
  const heard: ((event: { key: string }) => void)[] = []
  vi.stubGlobal('addEventListener', (type: string, hear: (event: { key: string }) => void) => type === 'storage' && heard.push(hear))
  const { generator } = page('a')
  generator.run.start()
  generator.run.stop()
  for (const [finished, phase] of [['another', 'stopped'], [generator.run.id, 'idle']]) {
    vi.stubGlobal('localStorage', { getItem: (key: string) => (key === 'finished' ? JSON.stringify(finished) : null) })
    for (const hear of heard) hear({ key: 'finished' })
    expect(generator.run.progress.get().phase).toBe(phase)
  }
})

/** Returns a generator whose run of 60 likes a minute is in the middle of its third minute. */
async function inThirdMinute(): Promise<Generator> {
  const { services, generator } = page('a')
  services.api.like = async () => ({ is: 'counted' })
  generator.paste('a', 0, [Array(10).fill(60)])
  generator.run.start()
  await vi.advanceTimersByTimeAsync(2.5 * minute + 500)
  return generator
}

test('the running minute cannot be lowered below what it has sent', async () => {
  const generator = await inThirdMinute()
  generator.paste('a', 0, [Array(10).fill(0)])
  expect(generator.plan.row('a').slice(0, 4)).toEqual([60, 60, 30, 0])
  await vi.advanceTimersByTimeAsync(1000)
  expect(generator.run.progress.get()).toMatchObject({ planned: 150, due: 150, sent: 150 })
})

test('a stopped run can go on after an edit of its future, and ends with an edit of its past', async () => {
  const generator = await inThirdMinute()
  generator.run.stop()
  generator.paste('a', 3, [[0]])
  expect(generator.run.progress.get().phase).toBe('stopped')
  generator.paste('a', 0, [[1, 2, 3, 0, 0, 0, 0, 0, 0, 0]])
  expect(generator.run.progress.get()).toMatchObject({ phase: 'finished', planned: 540, sent: 150 })
  generator.run.start()
  await vi.advanceTimersByTimeAsync(10 * minute + 1000)
  expect(generator.run.progress.get()).toMatchObject({ phase: 'finished', planned: 6, sent: 6 })
})

test('clearing empties all minutes, and keeps the figures of the last run', async () => {
  const generator = await inThirdMinute()
  generator.run.stop()
  generator.clear()
  expect(generator.plan.row('a')).toEqual(Array(10).fill(0))
  expect(generator.run.progress.get()).toMatchObject({ phase: 'finished', planned: 600, sent: 150 })
})
