import { beforeEach, expect, test, vi } from 'vitest'
import { fire, leave, minutes, pass, problem, servers } from './fakes'
import { Hearts, type HeartsState } from '../client/src/hearts'
import type { LikeCounter, Total } from '../client/src/index'
import { renewTickets } from '../client/src/renewal'
import { mostWaiting } from '../client/src/taps'
import { Tickets } from '../client/src/tickets'
import { randomOf } from './random'

type Like = { video: string; count: number; key: string; ticket?: string }

/** An API that remembers a key for ten minutes. `fault` may answer in its place, before or after it has stored a like. */
class Api {
  total = 0
  readonly likes: Like[] = []
  fault: (store: () => void, like: Like) => Promise<Response> | Response | undefined = () => undefined
  readonly #keys = new Map<string, number>()

  readonly fetch = async (url: string, init: RequestInit): Promise<Response> => {
    if (url !== 'http://api.example/likes') return servers.fetch(url, init)
    const { likes: [like] } = JSON.parse(init.body as string) as { likes: [Like] }
    expect([init.method, init.headers, init.keepalive, like.count >= 1 && like.count <= 50]).toEqual(['POST', {}, true, true])
    this.likes.push(like)
    if (!like.ticket) return problem(401)
    const store = () => {
      if (Date.now() < (this.#keys.get(like.key) ?? 0)) return
      this.#keys.set(like.key, Date.now() + 10 * minutes)
      this.total += like.count
    }
    return this.fault(store, like) ?? (store(), Response.json({ stored: 1 }))
  }
}

let api: Api
beforeEach(() => void vi.stubGlobal('fetch', (api = new Api()).fetch))

const unanswered = () => Promise.reject(new Error('no answer'))
const refusal = () => Response.json({ detail: 'expired', refused: ['live'] }, { status: 403 })

function open() {
  let listener: (total: Total) => void
  const counter = { tickets: new Tickets(), followTotals: (_: string, changed: typeof listener) => ((listener = changed), () => undefined) } as unknown as LikeCounter
  const hearts = new Hearts('live', { gateway: 'http://likes.example', counter, ticket: 'h0.first' })
  const states: HeartsState[] = []
  hearts.follow((state) => states.push(state))
  const tap = async (times: number, pause = 0) => {
    for (let i = 0; i < times; i++) if (hearts.tap() && pause) await pass(pause)
    await pass(0)
  }
  return { hearts, tickets: counter.tickets, states, tap, shown: () => states.at(-1)!, count: (total: number) => listener({ id: 'live', total, stale: false }) }
}

test('a first tap goes out promptly, five taps a second are ten in a request, and nothing stays behind', async () => {
  const { tap } = open()
  await tap(1, 250)
  expect(api.total).toBe(1)
  await tap(50, 200)
  await pass(minutes)
  expect([api.likes.map(({ count }) => count), vi.getTimerCount()]).toEqual([[1, 10, 10, 10, 10, 10], 0])
  await tap(1, 250)
  expect(api.total).toBe(52)
})

test.for(Array.from({ length: 30 }, (_, i) => i + 1))('each tap counts once, through lost answers, refusals and a hidden page; seed %d', async (seed) => {
  const random = randomOf(seed)
  const { hearts, tap, shown } = open()
  renewTickets(hearts.counter, () => ({ live: `h0.${random()}` }))
  const faults: Api['fault'][] = [unanswered, refusal, () => problem(429, { 'retry-after': '2' }), () => new Response('<p>A portal</p>'),
    (store) => (store(), unanswered()), (store) => (setTimeout(store, 30_000), problem(503)),
    (store) => new Promise((done) => setTimeout(() => (store(), done(Response.json({ stored: 1 }))), 5000))]
  api.fault = (store, like) => faults[Math.floor(random() * 12)]?.(store, like)
  let taps = 0
  for (let i = 0; i < 20; i++) {
    const more = Math.floor(120 ** random())
    taps += more
    await tap(more)
    if (random() < 0.2) fire('pagehide')
    await pass(4000 * random())
  }
  await pass(7 * minutes)
  expect([api.total, shown()]).toMatchObject([taps, { pending: false, delayed: false, error: undefined }])
  expect(new Set(api.likes.map(({ key, count }) => key + count)).size, 'a key keeps its count').toBe(new Set(api.likes.map(({ key }) => key)).size)
})

test('a page that is left sends all its taps, also those behind a failed request', async () => {
  const { tap } = open()
  api.fault = unanswered
  await tap(3, 400)
  api.fault = () => undefined
  await tap(120)
  leave()
  await pass(0)
  expect(api.total).toBe(123)
})

test('taps whose key the API may have forgotten are not sent again, and that is reported', async () => {
  const { tap, shown } = open()
  api.fault = (store) => (store(), unanswered())
  await tap(3)
  await pass(30 * minutes)
  expect([api.total, shown()]).toMatchObject([3, { pending: false, delayed: false, error: { kind: 'failed' } }])
})

test('taps wait for as long as the device is offline, up to a limit', async () => {
  const { hearts, tap, shown } = open()
  vi.stubGlobal('navigator', { onLine: false })
  api.fault = unanswered
  await tap(mostWaiting)
  await pass(30 * minutes)
  expect([shown().delayed, hearts.tap()]).toEqual([true, false])
  vi.stubGlobal('navigator', { onLine: true })
  api.fault = () => undefined
  fire('online')
  await pass()
  expect(api.total).toBe(mostWaiting)
})

test('a request without an answer shows as delayed', async () => {
  const { tap, shown } = open()
  api.fault = () => new Promise(() => undefined)
  await tap(1, 4100)
  expect(shown()).toMatchObject({ pending: true, delayed: true })
})

test('taps wait for a ticket for hearts, unless the site has none', async () => {
  const { hearts, tap, tickets, shown } = open()
  api.fault = (_, { ticket }) => (ticket === 'h0.second' ? undefined : refusal())
  await tap(3)
  tickets.offer('live', '0.plain')
  await pass(30 * minutes)
  expect([shown(), api.likes.length]).toMatchObject([{ delayed: true, error: { kind: 'ticket' } }, 1])
  tickets.offer('live', 'h0.second')
  await pass()
  expect([api.total, shown().error]).toEqual([3, undefined])
  api.fault = refusal
  renewTickets(hearts.counter, () => ({}))
  await tap(70)
  await pass(2000)
  expect(shown()).toMatchObject({ pending: false, error: { kind: 'ticket' } })
  api.fault = () => undefined
  await tap(2)
  await pass(2000)
  expect([api.total, api.likes.at(-1)!.ticket, shown()]).toMatchObject([3, undefined, { error: { kind: 'ticket' } }])
  renewTickets(hearts.counter, () => ({ live: 'h0.third' }))
  await tap(2)
  await pass(3000)
  expect(api.total).toBe(5)
})

test('the number has each tap at once, and never twice', async () => {
  const { tap, count, states } = open()
  count(10)
  await tap(3, 400)
  for (const total of [11, 13, 20]) count(total)
  await pass(minutes)
  expect([...new Set(states.map(({ total }) => total))]).toEqual([undefined, 10, 11, 12, 13, 20])
  expect(states.at(-1)!.total).toBe(20)
})
