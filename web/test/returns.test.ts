// A visitor comes back to a page. The pages read real totals, through a shared cache, and have no stream.

import { beforeEach, expect, test, vi } from 'vitest'
import { away, fire, freeze, leave, leftOpen, minutes, pass, servers, storage, tokenOf } from './fakes'
import { LikeCounter } from '../client/src/index'
import { Viewer, type LikeState } from '../client/src/viewer'

let others: number // the likes of other viewers
let user: string | undefined
const hide = (hidden: boolean) => (Object.assign(document, { hidden }), fire('visibilitychange'))

beforeEach(() => {
  Object.assign(document, { hidden: false })
  others = 5
  user = 'ann'
  let cached = { total: 0, until: 0 }
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    if (!url.includes('/totals')) return servers.fetch(url, init)
    const total = others + servers.pairs.size
    if (Date.now() >= cached.until) cached = { total, until: Date.now() + 4000 }
    return Response.json({ totals: { cat: url.includes('after=') ? total : cached.total }, stale: false })
  })
})

/** Opens a page with a button. `seen` has what it has shown, such as '♥6'. */
async function visit(options: { count?: boolean; live?: boolean } = { live: false }) {
  const gateway = 'http://likes.example'
  const viewer = new Viewer({ gateway, token: () => user && tokenOf(user), counter: new LikeCounter(gateway) })
  const page = { viewer, seen: [] as string[], state: {} as LikeState, click: () => (viewer.toggle('cat').catch(() => undefined), pass()) }
  viewer.follow('cat', (state) => {
    const text = `${state.liked ? '♥' : ''}${state.total}`
    if (text !== page.seen.at(-1)) page.seen.push(text)
    page.state = state
  }, options)
  await pass()
  page.seen.splice(0, page.seen.length - 1)
  return page
}

test('a page in the back/forward cache has no channel, and hears other tabs again when it is back', async () => {
  const first = await visit()
  const back = freeze()
  expect(leftOpen).toBe(0)
  back()
  await (await visit()).click()
  expect(first.seen).toEqual(['5', '♥6'])
})

const ways = [false, true].flatMap((liked) => [false, true].flatMap((live) => [0, minutes].map((after) => ({ liked, live, after }))))

test.for(ways)('heart and number change together for a click on the next page: %o', async ({ liked, live, after }) => {
  if (liked) servers.pairs.add('ann cat')
  const first = await visit({ live })
  const back = freeze()
  await (await visit()).click()
  leave()
  await pass(after)
  back()
  await pass()
  expect(first.seen.at(-1)).toBe(liked ? '5' : '♥6')
  await pass(minutes)
  expect(first.seen).toEqual(liked ? ['♥6', '5'] : ['5', '♥6'])
})

test('so they do for a click on another device, while the tab is hidden', async () => {
  const tab = await visit()
  hide(true)
  servers.pairs.add('ann cat')
  hide(false)
  await pass(minutes)
  expect(tab.seen).toEqual(['5', '♥6'])
})

test.for([true, false])('a click in a tab with an older number, or none, adds one in this tab; count: %s', async (count) => {
  const old = await visit({ count, live: false })
  others = 20
  await pass(minutes)
  const tab = await visit()
  await old.click()
  await pass(minutes)
  expect(tab.seen).toEqual(['20', '♥21'])
})

test('a cached total does not hide the click on a button without a number', async () => {
  await visit()
  leave()
  await (await visit({ count: false })).click()
  leave()
  expect((await visit()).seen).toEqual(['♥6'])
})

test('a cached total that merely seems to include the click is read again', async () => {
  const old = await visit()
  others = 20
  await pass(minutes)
  await fetch('http://likes.example/totals') // another visitor
  await old.click()
  leave()
  const next = await visit()
  await pass(11_000)
  expect(next.seen.at(-1)).toBe('♥21')
})

test('a visitor signs in and likes on the next page', async () => {
  user = undefined
  const first = await visit()
  const back = freeze()
  user = 'ann'
  await (await visit()).click()
  leave()
  await pass(minutes)
  back()
  await pass()
  expect(first.seen.at(-1)).toBe('♥6')
})

test.for([['PUT', true], ['GET', true], ['PUT', false]] as const)('a like whose %s has failed does not undo a later unlike; that is sent: %s', async ([failing, sent]) => {
  const first = await visit()
  servers.answer = (request) => (request.startsWith(failing) ? Promise.reject(new Error('offline')) : undefined)
  await first.click()
  const back = freeze()
  servers.answer = () => undefined
  const next = await visit()
  if (!sent) servers.answer = away
  await next.click()
  leave()
  servers.answer = () => undefined
  servers.asked.length = 0
  back()
  await pass(minutes)
  expect([first.seen, first.state, [...servers.pairs]]).toMatchObject([['5', '♥6', '5'], { pending: false, error: undefined }, []])
  expect(servers.asked).not.toContain('PUT ann cat')
})

test.for(['toggle', 'like', 'toggle without storage'])('an unsent %s goes on when its page is back', async (call) => {
  if (call.includes('storage')) storage.setItem = () => expect.fail('full')
  const { viewer, seen } = await visit()
  servers.answer = away
  const click = call === 'like' ? viewer.like('cat') : viewer.toggle('cat')
  await pass()
  const back = freeze()
  servers.answer = () => undefined
  back()
  await pass()
  expect([await click, seen, [...servers.pairs]]).toEqual([true, ['5', '♥6'], ['ann cat']])
})

test.for([['navigate', undefined], ['back_forward', 'no-cache'], ['reload', 'no-cache']])('after a %s, totals are requested with the cache mode %s', async ([type, mode]) => {
  const asked = vi.fn(fetch)
  vi.stubGlobal('fetch', asked)
  vi.stubGlobal('performance', { now: Date.now, getEntriesByType: () => [{ type }] })
  await visit()
  expect(asked.mock.calls.filter(([url]) => String(url).includes('/totals')).map(([, init]) => init!.cache)).toEqual([mode])
})
