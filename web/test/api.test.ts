import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { LikeState } from '../client/src/viewer'
import type { Address } from '../src/address'
import { Api } from '../src/api'
import { watchHeart } from '../src/heart-watch'
import type { Config } from '../src/types'
import { Store } from '../src/store'

const api = 'http://counter.example:3000/dev'
const origin = 'http://counter.example:8000'
const address = { config: new Store({ api } as Config) } as Address

/** Answers a request as an API would. The result 'fails' means no answer, or one that the page may not read. */
type Answers = (mode: RequestMode | undefined, url: string) => Response | 'fails'

/** Imitates a browser's fetch. `asked` collects the requested URLs. */
function browser(answers: Answers): { asked: string[] } {
  const asked: string[] = []
  vi.stubGlobal('fetch', async (url: string, { mode }: RequestInit) => {
    asked.push(url)
    const answer = answers(mode, url)
    if (answer === 'fails') throw new TypeError('Failed to fetch')
    return answer
  })
  return { asked }
}

const list = () => new Response('[]')
const opaque = () => new Response(null) // an unreadable answer
const like = (url: string) => url.endsWith('/likes')

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 10, 22, 10) }) // real timers would send requests during later tests
  vi.stubGlobal('location', { origin })
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test.each<[string, Answers, unknown]>([
  ['the API does not answer', () => 'fails', { is: 'away', why: expect.stringMatching(`${api} .*COUNTER_PAGE_API`) }],
  ['the API does not allow the origin of the page', (mode) => (mode === 'no-cors' ? opaque() : 'fails'), {
    is: 'blocked',
    why: `the API at ${api} answers, but does not allow pages from ${origin}: add ${origin} to COUNTER_API_ORIGINS where the API runs`,
  }],
  ['a proxy refuses the like with an answer that the page may not read', (_, url) => (like(url) ? 'fails' : list()), {
    is: 'refusing', why: expect.stringContaining('perhaps a proxy limits the number of likes'),
  }],
  ['the API cannot reach Kafka', () => Response.json({ detail: 'Kafka is away: send it again with the same Idempotency-Key: it counts once' }, { status: 503 }), {
    is: 'refusing', why: 'Kafka is away',
  }],
  ['a proxy cannot reach the API', () => new Response('', { status: 502 }), { is: 'refusing', why: 'the API answered 502' }],
])('if %s, the health of the API gives the reason', async (_, answers, want) => {
  browser(answers)
  const it = new Api(address)
  const outcome = await it.like({ id: 'v', key: 'k' })
  expect(outcome, 'the like can be sent again').toMatchObject({ is: 'unanswered', again: expect.any(Number) })
  expect(it.health.get()).toMatchObject(want as object)
})

test.each(['.', '..'])('the id %j, which no browser can address, is refused and not sent elsewhere', async (id) => {
  const { asked } = browser(list)
  expect(await new Api(address).like({ id, key: 'k' })).toEqual({ is: 'refused', why: expect.stringContaining(`“${id}”`), again: undefined })
  expect(asked).toEqual([])
})

test.each([
  [401, 'only the site’s own servers may take likes back here (COUNTER_ANONYMOUS)'],
  [403, 'the reason'],
])('after a %d, the page gives a reason and does not try again', async (status, why) => {
  browser(() => new Response('{"detail":"the reason"}', { status, headers: { 'Content-Type': 'application/problem+json' } }))
  expect(await new Api(address).like({ id: 'v', key: 'k', back: true })).toEqual({ is: 'refused', why, again: undefined })
})

test.each([403, 404])('if the list gets a %d, the page names the address and the setting', async (status) => {
  browser(() => Response.json({ message: 'Missing Authentication Token' }, { status }))
  const it = new Api(address)
  it.retry()
  await vi.waitFor(() => expect(it.health.get()).toMatchObject({ why: expect.stringMatching(`${api} .*_PAGE_API`) }))
})

test('likes that fail together share one diagnosis', async () => {
  const { asked } = browser(() => 'fails')
  const it = new Api(address)
  await Promise.all([1, 2, 3, 4, 5].map((n) => it.like({ id: 'v', key: String(n) })))
  expect(asked.filter((url) => !like(url)).length).toBeLessThanOrEqual(3)
})

test.each([
  ['3', 3000],
  ['Sun, 22 Nov 2026 10:00:07 GMT', 7000],
  ['Sun, 22 Nov 2026 09:00:00 GMT', 0],
  ['soon', 1000],
  [undefined, 1000],
  ['86400', 60_000],
])('with Retry-After %j, a like is sent again after %d ms', async (header, again) => {
  browser(() => new Response('', { status: 503, headers: header === undefined ? {} : { 'Retry-After': header } }))
  expect(await new Api(address).like({ id: 'v', key: 'k' })).toMatchObject({ is: 'unanswered', again })
})

test('the health follows the clicks of a viewer, also after their button has left the page', async () => {
  browser(list)
  const it = new Api(address)
  const stop = vi.fn()
  let changed: (state: LikeState) => void
  const leave = watchHeart({ follow: (_, listener) => ((changed = listener), stop) }, 'v', it)
  const after = async (state: Partial<LikeState>) => {
    changed(state as LikeState)
    await vi.advanceTimersByTimeAsync(1000)
    return [it.health.get().is, stop.mock.calls.length]
  }
  expect(await after({ pending: false })).toEqual(['connecting', 0])
  expect(await after({ pending: true, delayed: true })).toEqual(['refusing', 0])
  leave()
  expect(await after({ pending: false })).toEqual(['ready', 1])
})
