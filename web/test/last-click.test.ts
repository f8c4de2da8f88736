// The model of choice.test.ts has tabs that stay open. This one has whole pages that come and go, and APIs in which
// writes wait, as while a broker fails. Writes keep their order in one API, and overtake those in another.
// A second device and the site's server change the like without this browser's knowledge.

import { beforeEach, describe, expect, test, vi } from 'vitest'
import { fire, freeze, leave, minutes, open, pass, problem, servers, storage, tokenOf } from './fakes'
import { randomOf } from './random'
import { Viewer } from '../client/src/viewer'

const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? 100) }, (_, i) => i + 1)
const step = 250
const deadline = 25_000
const watchEnds = 70_000 // a minute after a write is lost, plus the time for the last read

/** What becomes of a write. With `fails`, it gets status 503 at once, and arrives all the same. */
type Route = { api: number; wait: number; fails?: boolean }
type Write = { api: number; at: number; arrive: () => Promise<Response>; answer?: ((response: Response) => void) | undefined }

let route: () => Route
let waiting: Write[]
let sent: number // how many writes the browser has sent

beforeEach(() => {
  Object.assign(document, { hidden: false })
  servers.guests = 0
  waiting = []
  sent = 0
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    const arrive = () => servers.fetch(url, init)
    const writes = init.method === 'PUT' || init.method === 'DELETE' || String(init.body).includes('"like"')
    if (!writes) return arrive()
    sent++
    const { api, wait, fails } = route()
    const at = Math.max(Date.now() + wait, ...waiting.filter((write) => write.api === api).map((write) => write.at))
    return new Promise((answer) => {
      waiting.push({ api, at, arrive, answer })
      if (fails) answer(problem(503, { 'retry-after': '1' }))
    })
  })
})

/** Lets time pass. The APIs use no timers, since those end with a page. */
async function run(ms: number): Promise<void> {
  const end = Date.now() + ms
  while (Date.now() < end) {
    const next = Math.min(end, Date.now() + 5000, ...waiting.map(({ at }) => at))
    await pass(Math.max(step, next - Date.now()))
    for (const write of waiting.filter(({ at }) => at <= Date.now())) {
      waiting.splice(waiting.indexOf(write), 1)
      const response = await write.arrive()
      write.answer?.(response)
      await pass(0)
    }
  }
}

/** Ends all pages, which then get no more answers. Returns a function that brings them back. */
async function close(): Promise<() => void> {
  const back = freeze()
  await pass(0)
  for (const write of waiting) write.answer = undefined
  leave()
  return back
}

/** Makes the next write wait in one API, and sends the others to a quick one. */
function delayNext(): void {
  const slow = [{ api: 0, wait: deadline }]
  route = () => slow.pop() ?? { api: 1, wait: 0 }
}

const liked = (): boolean => servers.pairs.size > 0
const entries = (kind: string): string[] => [...storage.keys()].filter((key) => key.includes(` ${kind} `))
const watches = (): string[] => entries('watch')

/** Waits until each click has a receipt. Earlier writes may still wait in an API. */
async function confirm(): Promise<void> {
  while (entries('click').length > 0) await run(step)
}

describe.for(['ann', 'guest'])('%s', (who) => {
  const options = who === 'guest' ? {} : { token: () => tokenOf(who) }
  const viewer = who === 'guest' ? 'guest1' : who
  let page: ReturnType<typeof open>

  async function visit(): Promise<void> {
    page = open(options)
    await run(step)
  }

  function visitWithoutButton(): void {
    new Viewer({ gateway: 'http://likes.example', ...options })
  }

  /** Clicks, and returns whether that was a like. */
  async function click(): Promise<boolean> {
    const like = !page.shown().liked
    page.viewer.toggle('cat').catch(() => undefined)
    await run(step)
    return like
  }

  /** Clicks, waits and changes pages at random. Returns the last click. */
  async function browse(seed: number, apis: number): Promise<boolean> {
    const random = randomOf(seed)
    route = () => ({ api: Math.floor(random() * apis), wait: random() < 0.5 ? 0 : random() * deadline, fails: random() < 0.15 })
    await visit()
    let last = await click()
    let earlier: { page: typeof page; back: () => void } | undefined
    for (let moves = 1 + random() * 8; moves > 0; moves--) {
      const move = random()
      if (move < 0.4) {
        last = await click()
      } else if (move < 0.6) {
        await run(deadline ** random())
      } else if (move < 0.7 && apis > 1) {
        await visit() // in a new tab
      } else if (move < 0.8 && earlier) {
        await close()
        earlier.back()
        page = earlier.page
        earlier = undefined
        await run(step)
      } else {
        earlier = { page, back: await close() }
        await visit()
      }
    }
    return last
  }

  /** Clicks twice and reloads, so that the first click arrives after the second is confirmed. */
  async function overtake(): Promise<void> {
    delayNext()
    await visit()
    await click()
    await click()
    await close()
    await visit()
    await run(1000)
    expect(page.shown().pending).toBe(false)
  }

  test.for(seeds)('with two APIs, the last click wins if a page stays open; seed %d', async (seed) => {
    const last = await browse(seed, 2)
    await run(3 * minutes)
    expect([liked(), page.shown()]).toMatchObject([last, { liked: last, pending: false, error: undefined }])
  })

  test.for(seeds)('with two APIs, the last click wins when the visitor soon returns to any page; seed %d', async (seed) => {
    const last = await browse(seed, 2)
    await close()
    await run(deadline)
    visitWithoutButton()
    await run(3 * minutes)
    expect(liked()).toBe(last)
  })

  describe.for(['a click on another device', 'an erasure'])('%s stands', (change) => {
    /** Makes the change, lets the visitor come back, and checks that the browser writes nothing. */
    async function expectToStand(last: boolean, comeBack: () => unknown): Promise<void> {
      const like = change !== 'an erasure' && !last
      const path = change === 'an erasure' ? '' : '/likes/cat'
      const headers = { authorization: `Bearer ${tokenOf(viewer)}` }
      await servers.fetch(`http://api.example/viewers/me${path}`, { method: like ? 'PUT' : 'DELETE', headers })
      sent = 0
      await comeBack()
      await run(minutes)
      await visit()
      expect([sent, liked(), page.shown(), watches()]).toMatchObject([0, like, { liked: like, error: undefined }, []])
    }

    test.for(seeds)('when the visitor returns after the watch; seed %d', async (seed) => {
      const last = await browse(seed, 2)
      await confirm()
      const back = await close()
      await run(seed % 2 ? watchEnds : 10 * minutes)
      await expectToStand(last, [visit, visitWithoutButton, back][seed % 3]!)
    })

    test.for(seeds)('when an open page becomes visible after the watch; seed %d', async (seed) => {
      const last = await browse(seed, 2)
      do {
        await confirm()
        sent = 0
        await run(watchEnds)
      } while (sent > 0)
      await expectToStand(last, () => fire('visibilitychange'))
    })

    test('when a page wakes up that slept through the watch', async () => {
      route = () => ({ api: 0, wait: 0 })
      await visit()
      await click()
      await overtake()
      waiting = []
      vi.setSystemTime(Date.now() + 2 * minutes)
      await expectToStand(true, () => fire('visibilitychange'))
    })
  })

  test.for(seeds)('with one API, the last click wins although the visitor never returns; seed %d', async (seed) => {
    const last = await browse(seed, 1)
    await close()
    await run(deadline)
    expect(liked()).toBe(last)
  })

  test('a hidden page sends a waiting click, and only once', async () => {
    route = () => ({ api: 0, wait: deadline })
    await visit()
    await click()
    await click()
    expect(waiting).toHaveLength(1)
    Object.assign(document, { hidden: true })
    fire('visibilitychange')
    await run(step)
    expect(waiting).toHaveLength(2)
    await close()
    expect(waiting).toHaveLength(2)
  })

  test('a write that is answered while the page is hidden needs no watch', async () => {
    route = () => ({ api: 0, wait: 1000 })
    await visit()
    await click()
    for (const hidden of [true, false]) {
      Object.assign(document, { hidden })
      fire('visibilitychange')
      await run(5000)
    }
    await click()
    await run(5000)
    expect([liked(), watches()]).toEqual([false, []])
  })

  test('like, unlike and reload end without a like; after the watch, a like on another device stays', async () => {
    await overtake()
    await run(3 * minutes)
    expect([liked(), watches()]).toEqual([false, []])
    servers.pairs.add(`${viewer} cat`)
    await close()
    await visit()
    await run(minutes)
    expect(page.shown().liked).toBe(true)
  })

  test('a watch is not for another user, and ends after a minute', async () => {
    await overtake()
    await close()
    servers.pairs.add('bob cat')
    open({ token: () => tokenOf('bob') })
    await run(minutes)
    expect(servers.asked).not.toContain('DELETE bob cat')
    await close()
    await visit()
    expect(watches()).toEqual([])
  })

  test.for(['erase', 'unlike'] as const)('a watched like does not return after `%s`', async (call) => {
    route = () => ({ api: 0, wait: 0 })
    await visit()
    await click()
    await overtake()
    void page.viewer[call]('cat')
    await run(1000)
    await close()
    await run(deadline)
    await visit()
    await run(minutes)
    expect(liked()).toBe(false)
  })
})
