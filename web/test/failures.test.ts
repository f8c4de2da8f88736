import { expect, test, vi } from 'vitest'
import { leave, minutes, pass, problem, servers, storage, tokenOf } from './fakes'
import { LikeCounter } from '../client/src/index'
import { Viewer, type LikeState } from '../client/src/viewer'

// These tests fail each request of a visit in turn. The visitor likes 'cat', which seven others like.

type Fault = (send: () => Promise<Response>) => Promise<Response> | Response

const faults: Record<string, Fault> = {
  'no connection': () => Promise.reject(new TypeError('failed')),
  'a lost answer': (send) => send().then(() => Promise.reject(new TypeError('failed'))),
  'a late arrival': (send) => (setTimeout(send, 15_000), new Promise((_, fail) => setTimeout(fail, 10_000, new TypeError('timed out')))),
  'status 429': () => problem(429, { 'retry-after': '3' }),
  'status 503': () => problem(503),
  "a portal's page": () => new Response('<html>'),
}

type Visit = { who: string; live: boolean; reloadAfter: number | undefined }

const likers = () => [...servers.pairs].filter((pair) => pair.endsWith(' cat'))

/** Returns the site's servers, with a cache in front of the totals. */
function network(): typeof servers.fetch {
  let cached = { total: 0, until: 0 }
  return async (url, init) => {
    if (url.endsWith('/token')) return Response.json(tokenOf('ann'))
    if (url.includes('/videos/likes')) return problem(503)
    if (!url.includes('/totals')) return servers.fetch(url, init)
    const total = 7 + likers().length
    if (Date.now() >= cached.until) cached = { total, until: Date.now() + 5000 }
    return Response.json({ totals: { cat: url.includes('after=') ? total : cached.total }, as_of: null, stale: false })
  }
}

function load({ who, live }: Visit) {
  leave()
  const [gateway, states] = ['http://likes.example', [] as LikeState[]]
  const token = async () => {
    const answer = await fetch('http://site.example/token', {})
    return answer.ok ? (answer.json() as Promise<string>) : Promise.reject(new Error('no token'))
  }
  const viewer = new Viewer({ gateway, counter: new LikeCounter(gateway), ...(who === 'user' && { token }) })
  viewer.follow('cat', (state) => states.push(state), { live })
  return { viewer, states }
}

/** Fails the nth request, and for `lasts` milliseconds all of its route. Reports whether there was an nth request. */
async function run(visit: Visit, fault: string, lasts: number, nth: number): Promise<boolean> {
  leave()
  for (const data of [storage, servers.pairs]) data.clear()
  servers.guests = 0
  const send = network()
  vi.stubGlobal('fetch', send)
  if (visit.who.startsWith('returning')) void load(visit).viewer.like('dog')
  await pass(20_000)
  if (visit.who.includes('expired')) servers.serial++
  const calm = Date.now() + 30_000 // later requests only repeat a poll
  let broken: { route: string; until: number } | undefined
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    const route = `${init.method ?? 'GET'} ${new URL(url).pathname}`
    if (--nth === 0 && Date.now() < calm) broken = { route, until: Date.now() + lasts }
    return route === broken?.route && Date.now() <= broken.until ? faults[fault]!(() => send(url, init)) : send(url, init)
  })

  let page = load(visit)
  await pass(300)
  const before = page.states.splice(0).at(-1)!
  void page.viewer.toggle('cat')
  await pass(visit.reloadAfter ?? 0)
  const first = page.states
  if (visit.reloadAfter) page = load(visit)
  await pass(3 * minutes)

  const where = `${fault} for ${lasts} ms at ${broken?.route}`
  // A click can add to the number only if the button knew both the number and the heart.
  const totals = before.total === 7 && before.liked === false ? [undefined, 8] : [undefined, 7, 8]
  const wrong = ({ liked, total, signedOut, delayed, pending }: LikeState) => !liked || !totals.includes(total) || signedOut || (delayed && !pending)
  expect([...first, ...page.states.filter(({ liked }) => liked !== undefined)].filter(wrong), where).toEqual([])
  expect([before.signedOut, page.states.at(-1), likers()], where).toEqual([
    false,
    { liked: true, total: 8, stale: false, pending: false, delayed: false, signedOut: false, error: undefined },
    [visit.who === 'user' ? 'ann cat' : 'guest1 cat'],
  ])
  return !!broken
}

const visits = ['new guest', 'returning guest', 'returning guest with an expired token', 'user'].flatMap((who) =>
  [true, false].flatMap((live) => [undefined, 200, 20_000].map((reloadAfter) => ({ who, live, reloadAfter }))))

test.for(visits)('no failure drops or hides the like of a $who; live: $live, reload after $reloadAfter ms', { timeout: 120_000 }, async (visit) => {
  vi.spyOn(Math, 'random').mockReturnValue(0.5)
  for (const fault of Object.keys(faults)) {
    for (const lasts of [0, 35_000]) {
      let nth = 1
      while (await run(visit, fault, lasts, nth)) nth++
      expect(nth).toBeGreaterThan(4)
    }
  }
})
