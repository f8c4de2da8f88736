import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Outcome } from '../src/api'
import { Hearts, remembered, type HeartRequest } from '../src/hearts'

const counted: Outcome = { is: 'counted' }
const away: Outcome = { is: 'unanswered', why: 'the API does not answer', again: 0 }

/** Imitates a browser's storage. All tabs share the storage, it survives a reload, and tabs notice each change. */
function keeps(): void {
  const kept = new Map<string, string>()
  const tabs: ((event: object) => void)[] = []
  vi.stubGlobal('addEventListener', (_: string, tab: (event: object) => void) => tabs.push(tab))
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => kept.get(key) ?? null,
    setItem: (key: string, text: string) => {
      kept.set(key, text)
      for (const tab of tabs) tab({ key })
    },
    removeItem: (key: string) => void kept.delete(key),
  })
}

/** Imitates the processors: it counts each key only once. */
class Counter {
  answers: (n: number) => Outcome = () => counted
  readonly requests: HeartRequest[] = []
  readonly #keys = new Set<string>()
  total = 0

  readonly send = async (request: HeartRequest): Promise<Outcome> => {
    const outcome = this.answers(this.requests.push(request))
    await new Promise((done) => setTimeout(done, 20))
    // A request without an answer may or may not have arrived. In these tests, such a request always arrives.
    if (outcome.is !== 'refused' && !this.#keys.has(request.key)) this.total += request.back ? -1 : 1
    this.#keys.add(request.key)
    return outcome
  }
}

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 10) })
  keeps()
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test('one press sends a like, the next press takes the like back, and after several quick presses the last press decides', async () => {
  const counter = new Counter()
  const hearts = new Hearts(counter.send)
  for (const [presses, total] of [[1, 1], [1, 0], [3, 1], [2, 1], [7, 0]] as const) {
    for (let i = 0; i < presses; i++) hearts.press('cat')
    await vi.advanceTimersByTimeAsync(1000)
    expect([counter.total, hearts.all.get().get('cat')!.liked]).toEqual([total, total === 1])
  }
})

test('an unanswered like is sent again with the same key, at growing intervals, and counts once', async () => {
  const counter = new Counter()
  counter.answers = (n) => (n < 6 ? away : counted)
  const hearts = new Hearts(counter.send)
  hearts.press('cat')
  await vi.advanceTimersByTimeAsync(5000)
  expect(hearts.troubles.get().get('cat')).toContain('Not confirmed yet: the API does not answer.')
  expect(counter.requests.length).toBeLessThan(5)
  await vi.advanceTimersByTimeAsync(120_000)
  expect([counter.total, counter.requests.length, hearts.troubles.get().size]).toEqual([1, 6, 0])
  expect(new Set(counter.requests.map(({ key }) => key)).size).toBe(1)
})

test('if the heart is pressed again before the like is answered, the page completes the like, and then sends the unlike', async () => {
  const counter = new Counter()
  counter.answers = (n) => (n < 3 ? away : counted)
  const hearts = new Hearts(counter.send)
  hearts.press('cat')
  await vi.advanceTimersByTimeAsync(100)
  hearts.press('cat')
  await vi.advanceTimersByTimeAsync(60_000)
  expect([counter.total, counter.requests.at(-1)!.back, hearts.all.get().get('cat')!.liked]).toEqual([0, true, false])
})

test('a like that was unanswered when the page was left is sent again later, and counts once even if two tabs send it', async () => {
  const counter = new Counter()
  counter.answers = () => away
  new Hearts(counter.send).press('cat')
  await vi.advanceTimersByTimeAsync(100)
  counter.answers = () => counted
  const tabs = [new Hearts(counter.send), new Hearts(counter.send)]
  for (const tab of tabs) tab.start()
  await vi.advanceTimersByTimeAsync(1000)
  expect([counter.total, tabs[0]!.all.get().get('cat')!.liked]).toEqual([1, true])
  tabs[0]!.press('cat')
  await vi.advanceTimersByTimeAsync(60_000)
  expect(counter.total).toBe(0)
})

test.each([
  ['counted', counted],
  ['refused', { is: 'refused', why: 'no such id', again: undefined }],
] as const)('if one tab gets the answer "%s" late, that answer does not affect the next request of another tab', async (_, answer) => {
  const counter = new Counter()
  let late: Outcome | undefined = answer
  const slow = new Hearts(async (request) => {
    const outcome = await counter.send(request)
    const first = late
    late = undefined
    if (first) await new Promise((done) => setTimeout(done, 10_000))
    return first ?? outcome
  })
  const tab = new Hearts(counter.send)
  for (const each of [slow, tab]) each.start()
  slow.press('cat')
  await vi.advanceTimersByTimeAsync(6000) // by now, the other tab has sent the same request
  counter.answers = () => away
  tab.press('cat')
  await vi.advanceTimersByTimeAsync(100)
  tab.press('cat') // this press comes while the unlike is still unanswered
  await vi.advanceTimersByTimeAsync(10_000)
  counter.answers = () => counted
  await vi.advanceTimersByTimeAsync(120_000)
  expect([counter.total, tab.all.get().get('cat')!.liked]).toEqual([1, true])
})

test('if a like is refused, the heart is reset, and the reason is shown', async () => {
  const counter = new Counter()
  counter.answers = () => ({ is: 'refused', why: 'no such id', again: undefined })
  const hearts = new Hearts(counter.send)
  hearts.press('cat')
  await vi.advanceTimersByTimeAsync(60_000)
  expect([counter.requests.length, hearts.all.get().get('cat')!.liked]).toEqual([1, false])
  expect(hearts.troubles.get().get('cat')).toBe('Refused: no such id.')
})

test('a like is not sent again once the processors may have forgotten its key', async () => {
  const counter = new Counter()
  counter.answers = () => away
  const hearts = new Hearts(counter.send)
  hearts.press('cat')
  await vi.advanceTimersByTimeAsync(remembered + 60_000)
  const sent = counter.requests.length
  await vi.advanceTimersByTimeAsync(remembered)
  expect([counter.requests.length, counter.total]).toEqual([sent, 1])
  expect(hearts.troubles.get().get('cat')).toContain('it could then count twice')
})

test('when one tab gets the answer, the other tab clears its error message and stops waiting to retry', async () => {
  const counter = new Counter()
  const tabs = [new Hearts(counter.send), new Hearts(counter.send)] as const
  for (const tab of tabs) tab.start()
  counter.answers = () => away
  tabs[0].press('cat')
  await vi.advanceTimersByTimeAsync(40_000) // by now, each pause between attempts lasts at least half a minute
  expect(tabs.map((tab) => tab.troubles.get().has('cat'))).toEqual([true, true])
  counter.answers = () => counted
  tabs[1].retry()
  await vi.advanceTimersByTimeAsync(100)
  expect(tabs.map((tab) => tab.troubles.get().has('cat'))).toEqual([false, false])
  tabs[0].press('cat')
  await vi.advanceTimersByTimeAsync(100)
  expect([counter.total, tabs[0].all.get().get('cat')!.liked]).toEqual([0, false])
})
