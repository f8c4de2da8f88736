// Sends likes through random outages, refusals and reloads, and compares what the page says with what an API stored.

import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Outcome } from '../src/api'
import { Clock } from '../src/clock'
import { Ledger } from '../src/generator/ledger'
import { Plan, sum } from '../src/generator/plan'
import { Run } from '../src/generator/run'
import { Hearts, isSaved, type HeartRequest } from '../src/hearts'
import { LiveCounts } from '../src/live'
import { randomOf } from './random'

const minute = 60_000
const seeds = Array.from({ length: 40 }, (_, i) => i + 1)
const windows = [1, 5, 10].map((n) => ({ event: '', ms: n * minute }))
const states = ['up', 'up', 'down', 'loses answers', 'busy', 'refuses b'] as const

/** An API whose processors remember a key for ten minutes. */
class FakeApi {
  state: (typeof states)[number] = 'up'
  readonly stored: HeartRequest[] = []
  /** The keys whose confirmation has reached a page. */
  readonly confirmed = new Set<string>()
  readonly #keys = new Map<string, number>()
  #page = 0

  /** Returns the connection of a new page. The page before it gets no more answers, and reaches nobody. */
  connect(): (request: HeartRequest) => Promise<Outcome> {
    const page = ++this.#page
    const never = new Promise<Outcome>(() => undefined)
    return async (request) => {
      if (page !== this.#page) return never
      const outcome = this.#answer(request)
      await new Promise((done) => setTimeout(done, 300))
      if (page !== this.#page) return never
      if (outcome.is === 'counted') this.confirmed.add(request.key)
      return outcome
    }
  }

  total(id: string): number {
    return sum(this.stored.filter((like) => like.id === id).map(({ back }) => (back ? -1 : 1)))
  }

  #answer(request: HeartRequest): Outcome {
    const unanswered: Outcome = { is: 'unanswered', why: 'no answer', again: 0 }
    if (this.state === 'down') return unanswered
    if (this.state === 'busy') return { is: 'refused', why: 'too many', again: 1000 }
    if (this.state === 'refuses b' && request.id === 'b') return { is: 'refused', why: 'no such id', again: undefined }
    if (Date.now() - (this.#keys.get(request.key) ?? 0) > 10 * minute) {
      this.#keys.set(request.key, Date.now())
      this.stored.push(request)
    }
    return this.state === 'loses answers' ? unanswered : { is: 'counted' }
  }
}

const pick = <T>(random: () => number, all: readonly T[]): T => all[Math.floor(random() * all.length)]!
const someTime = (random: () => number): number => Math.ceil(random() * pick(random, [400, 20_000, 2 * minute, 25 * minute]))

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 10) })
  vi.stubGlobal('addEventListener', () => undefined)
  for (const storage of ['sessionStorage', 'localStorage']) {
    const kept = new Map<string, string>()
    vi.stubGlobal(storage, { getItem: (key: string) => kept.get(key) ?? null, setItem: kept.set.bind(kept), removeItem: kept.delete.bind(kept) })
  }
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test.for(seeds)('the generator accounts for every like (seed %i)', { timeout: 60_000 }, async (seed) => {
  const random = randomOf(seed)
  const api = new FakeApi()
  const plan = new Plan()
  plan.cover(['a', 'b'])
  for (const id of ['a', 'b']) plan.set({ id, minute: 0, values: Array(10).fill(6) })
  const open = (): Run => {
    const live = new LiveCounts({ api: '', liveEvent: '', windows, maxRooms: 200, generator: true }, new Clock())
    const send = api.connect()
    const ledger = new Ledger(live, () => [], Date.now)
    return new Run({ plan, ledger, send: (id, key) => send({ id, key, back: false }), now: Date.now, minute: () => minute })
  }
  let run = open()
  const pass = async (time: number) => {
    const beats = setInterval(() => run.sendDue(), 2000)
    await vi.advanceTimersByTimeAsync(time)
    clearInterval(beats)
  }
  run.start()
  for (let step = 0; step < 12 && run.progress.get().phase !== 'finished'; step++) {
    api.state = pick(random, states)
    if (random() < 0.3) {
      run.leave()
      run = open()
    } else if (random() < 0.2) {
      run.stop()
    } else {
      run.resume()
    }
    await pass(someTime(random))
    expect(run.progress.get().sent).toBeLessThanOrEqual(api.confirmed.size)
  }
  api.state = 'up'
  if (run.progress.get().phase === 'stopped') run.resume()
  await pass(12 * minute)

  const { phase, sent, unconfirmed, refused } = run.progress.get()
  expect({ phase, sent }).toEqual({ phase: 'finished', sent: api.confirmed.size })
  expect(new Set(api.stored.map(({ key }) => key)).size, 'no like counts twice').toBe(api.stored.length)
  expect(api.stored.length).toBeLessThanOrEqual(sent + unconfirmed)
  expect(Math.max(api.total('a'), api.total('b'))).toBeLessThanOrEqual(60)
  if (refused.length === 0) expect(sent + unconfirmed).toBe(120)
  else expect(refused).toEqual([{ id: 'b', why: 'no such id' }])
})

test.for(seeds)('a heart is saved only if its like is stored, and takes back no other (seed %i)', async (seed) => {
  const random = randomOf(seed)
  const api = new FakeApi()
  let hearts = new Hearts(api.connect())
  for (let step = 0; step < 60; step++) {
    api.state = pick(random, states)
    if (random() < 0.3) {
      const opened = Date.now() + someTime(random) // the page is closed until then
      vi.clearAllTimers() // also resets the clock
      vi.setSystemTime(opened)
      hearts = new Hearts(api.connect())
      hearts.start()
    }
    if (random() < 0.7) hearts.press('b')
    await vi.advanceTimersByTimeAsync(someTime(random))
    const heart = hearts.all.get().get('b')
    const last = api.stored.at(-1)
    if (heart && isSaved(heart)) expect([last?.back, api.confirmed.has(last!.key)]).toEqual([false, true])
    if (heart?.liked && heart.since === undefined) expect(isSaved(heart)).toBe(true)
  }
  api.stored.forEach(({ back }, i) => back && expect(api.stored[i - 1]?.back, 'an unlike follows its like').toBe(false))
  expect(api.stored.length).toBeGreaterThan(0)
})
