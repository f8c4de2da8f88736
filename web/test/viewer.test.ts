import { expect, test, vi } from 'vitest'
import { away, fire, leave, minutes, open, pass, problem, servers, signed, storage, tokenOf } from './fakes'
import { Viewer, type LikeState } from '../client/src/viewer'

const unsent = () => [...storage.keys()].filter((key) => key.includes(' click ')).length

test('the checks of many buttons share requests, and a bad id fails alone', async () => {
  servers.pairs.add('ann v7').add('ann a,b')
  const { viewer } = open()
  const states = new Map<string, LikeState>()
  for (const id of ['..', 'a,b', ...Array.from({ length: 250 }, (_, i) => `v${i}`)]) viewer.follow(id, (state) => states.set(id, state))
  await pass()
  expect(servers.asked).toHaveLength(2)
  expect([...states].filter(([, { liked }]) => liked !== false).map(([id, { liked }]) => [id, liked])).toEqual([['..', undefined], ['a,b', true], ['v7', true]])
  expect(states.get('..')!.error!.message).toContain('no URL')
})

test('fast clicks: only the first and the last are sent, and the count follows the clicks alone', async () => {
  const { viewer, count, states, shown } = open()
  count(7)
  await pass()
  states.length = servers.asked.length = 0
  const clicks = [1, 2, 3, 4].map(() => viewer.toggle('cat'))
  await pass()
  expect(await Promise.all(clicks)).toEqual([false, false, false, false])
  expect(servers.asked).toEqual(['PUT ann cat', 'DELETE ann cat', 'GET ann ?ids=cat&after=r2'])
  count(8)
  count(7)
  await pass()
  expect(states.map(({ total }) => total)).toEqual([8, 7, 8, 7, 7])
  await pass(11_000)
  count(8)
  await pass()
  expect(shown().total, 'later likes of others count').toBe(8)
})

test('a click before the first check does not add to a total that has the like already', async () => {
  servers.pairs.add('ann cat')
  const { viewer, count, states } = open()
  count(7)
  void viewer.toggle('cat')
  await pass()
  expect(Math.max(...states.map(({ total }) => total ?? 0))).toBe(7)
})

test.for([
  ['refused', (): unknown => (servers.refuses = true)],
  ['failed', () => (servers.answer = (request) => (request.startsWith('PUT') ? problem(403) : undefined))],
  ['failed', () => (servers.answer = (request) => (request.startsWith('PUT') ? problem(429, { 'retry-after': '3600' }) : undefined))],
] as const)('a like that is %s is taken back at once', async ([kind, arrange]) => {
  const { viewer, count, states, shown } = open()
  count(7)
  await pass()
  arrange()
  const click = viewer.like('cat').catch((error: unknown) => error)
  await pass()
  expect(await click).toMatchObject({ kind })
  expect(states).toContainEqual(expect.objectContaining({ liked: true, total: 8, pending: true }))
  expect(shown()).toMatchObject({ liked: false, total: 7, pending: false, error: { kind } })
})

test('the error of a refused like names the limit', async () => {
  const { viewer } = open()
  Object.assign(servers, { refuses: true, limit: { kind: 'hourly' } })
  const click = viewer.like('cat').catch((error: unknown) => error)
  await pass()
  expect(await click).toMatchObject({ kind: 'refused', limit: 'hourly' })
})

test('a write waits for Retry-After, and a receipt that is refused is left out', async () => {
  const { viewer, shown } = open({ name: 'a/b' })
  await pass()
  servers.asked.length = 0
  servers.answer = (request) => (servers.asked.length === 1 ? problem(503, { 'retry-after': '4' }) : request.includes('after') ? problem(400) : undefined)
  void viewer.like('cat')
  await pass(3900)
  expect(servers.asked).toEqual(['PUT a/b cat'])
  await pass(2200)
  expect(servers.asked.slice(1)).toEqual(['PUT a/b cat', 'GET a/b ?ids=cat&after=r1', 'GET a/b ?ids=cat'])
  expect(shown()).toMatchObject({ liked: true, pending: false, error: undefined })
})

test('a click stays while the gateway is on another cluster than the API, and is confirmed after the move', async () => {
  const { viewer, shown } = open({ name: 'ann' })
  await pass()
  servers.answer = (request) => (request.includes('after') ? problem(409) : request.startsWith('GET') ? Response.json({ liked: [], stale: false }) : undefined)
  const click = viewer.like('cat')
  await pass(600_000)
  expect([await click, shown()]).toMatchObject([true, { liked: true, pending: false, error: { status: 409 } }])
  await expect(viewer.check(['cat'])).rejects.toMatchObject({ status: 409 })
  servers.answer = () => undefined
  await pass(60_000)
  expect(shown()).toMatchObject({ liked: true, pending: false, error: undefined })
})

test('after a move, a receipt that the old cluster has confirmed is left out', async () => {
  const { viewer } = open({ name: 'ann' })
  void viewer.like('cat')
  await pass()
  servers.answer = (request) => (request.includes('after') ? problem(409) : undefined)
  expect(await viewer.check(['cat', 'dog'])).toEqual(['cat'])
})

test.each([
  { lost: false, end: { liked: true, error: undefined } },
  { lost: true, end: { liked: false, error: { kind: 'failed' } } },
])('a receipt of a cluster that no gateway comes to is given up; the write is lost: $lost', async ({ lost, end }) => {
  const { viewer, shown } = open({ name: 'ann' })
  await pass()
  servers.refuses = lost
  servers.answer = (request) => (request.includes('after') ? problem(409) : undefined)
  void viewer.like('cat')
  await pass(3_500_000)
  expect(shown()).toMatchObject({ liked: true, error: { status: 409 } })
  await pass(200_000)
  expect(shown()).toMatchObject({ pending: false, ...end })
  expect(await viewer.check(['cat'])).toEqual(lost ? [] : ['cat'])
})

test('the token is asked for once, and again after a 401; a second 401 is an error', async () => {
  const calls: boolean[] = []
  const { viewer } = open({ token: (rejected) => tokenOf('ann', calls.push(rejected)) })
  await pass()
  servers.answer = (_, token) => (token === tokenOf('ann', 1) ? problem(401) : undefined)
  const clicks = Promise.all([viewer.like('cat'), viewer.like('dog')])
  await pass()
  expect([await clicks, calls]).toEqual([[true, true], [false, true]])
  servers.answer = () => problem(401)
  await expect(viewer.check('cat')).rejects.toMatchObject({ kind: 'failed', status: 401 })
})

test('a token function that throws or hangs is asked again', async () => {
  const answers = [() => Promise.reject(new Error('offline')), () => new Promise<string>(() => undefined)]
  const { shown } = open({ token: () => answers.shift()?.() ?? tokenOf('ann') })
  await pass()
  expect(shown()).toMatchObject({ signedOut: false, error: { message: expect.stringContaining('offline') } })
  await pass(15_000)
  expect(shown()).toMatchObject({ liked: false, error: undefined })
})

test('signed out, a click sends nothing; after signing in, the next one works', async () => {
  const site: { user?: string } = {}
  const { viewer, shown } = open({ token: () => site.user && tokenOf(site.user) })
  await pass()
  await expect(viewer.toggle('cat')).rejects.toMatchObject({ kind: 'signed-out' })
  expect([shown(), servers.asked]).toMatchObject([{ signedOut: true, liked: undefined, error: undefined }, []])
  site.user = 'ann'
  void viewer.toggle('cat')
  await pass()
  expect(shown()).toMatchObject({ signedOut: false, liked: true, pending: false })
})

test('a click is never sent with the token of the next user', async () => {
  let user = 'ann'
  const { viewer, shown } = open({ token: () => tokenOf(user) })
  await pass()
  user = 'bob'
  servers.answer = (_, token) => (token === tokenOf('ann') ? problem(401) : undefined)
  const click = viewer.like('cat').catch((error: Error) => error.message)
  await pass(120_000)
  expect([await click, [...servers.pairs], shown().liked]).toEqual(['like counter: the viewer has changed', [], false])
})

test('a slow token or answer of the last user is not shown to the next', async () => {
  servers.pairs.add('ann cat')
  const after = <T>(ms: number, value: T) => new Promise<T>((done) => setTimeout(done, ms, value))
  servers.answer = () => after(500, undefined) as never
  for (const tokenTakes of [0, 500]) {
    let user = 'ann'
    const { viewer, states, shown } = open({ token: () => after(user === 'ann' ? tokenTakes : 0, tokenOf(user)) })
    await pass()
    user = 'bob'
    viewer.reset()
    await pass(2000)
    expect([states.some(({ liked }) => liked), shown().liked]).toEqual([false, false])
  }
})

test('the tabs of a viewer agree, and follow a sign-out; the tab of another viewer is not touched', async () => {
  let user: string | undefined = 'ann'
  const token = () => user && tokenOf(user)
  const [one, two, other] = [open({ token }), open({ token }), open({ token: () => tokenOf('bob') })]
  await pass()
  void one.viewer.like('cat')
  await pass()
  expect([two.shown().liked, other.states.some(({ liked }) => liked)]).toEqual([true, false])
  user = undefined
  one.viewer.reset()
  await pass()
  for (const tab of [one, two]) expect(tab.shown()).toMatchObject({ signedOut: true, liked: undefined })
  expect(other.shown()).toMatchObject({ signedOut: false, liked: false })
})

test('a tab that becomes visible asks again who is signed in, and what they like', async () => {
  let user = 'ann'
  const { shown } = open({ token: () => tokenOf(user) })
  await pass()
  servers.pairs.add('ann cat')
  for (const liked of [true, false]) {
    fire('visibilitychange')
    await pass()
    expect(shown().liked).toBe(liked)
    user = 'bob'
  }
})

test('erase waits for clicks and clears all tabs; check and list include the last write', async () => {
  const [one, two] = [open(), open()]
  await pass()
  const ended = Promise.all([one.viewer.like('cat'), one.viewer.erase()])
  await pass()
  await ended
  expect([[...servers.pairs], one.shown().liked, two.shown().liked]).toEqual([[], false, false])
  expect(await one.viewer.check(['cat', 7])).toEqual([])
  await one.viewer.list({ limit: 5, cursor: 'a+b' })
  expect(servers.asked.slice(-2)).toEqual(['GET ann ?ids=cat,7&after=r2', 'GET ann ?limit=5&cursor=a%2Bb&after=r2'])
})

test('without a button, no timer stays behind', async () => {
  const viewer = new Viewer({ gateway: 'http://likes.example', name: 'ann' })
  void viewer.like('cat')
  await pass(1000)
  expect([[...servers.pairs], vi.getTimerCount()]).toEqual([['ann cat'], 0])
})

test('a first click, and one after the first token has expired, are each the next request', async () => {
  const token = () => signed({ sub: 'ann', exp: Date.now() / 1000 + 60 })
  const fetched: string[] = []
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => (fetched.push(`${init.method} ${url}`), servers.fetch(url, init)))
  servers.answer = (_, token) => (JSON.parse(atob(token!.split('.')[1]!)).exp * 1000 < Date.now() ? problem(401) : undefined)
  const { viewer } = open({ token })
  for (const method of ['PUT', 'DELETE']) {
    await pass(10 * minutes)
    fetched.length = 0
    void viewer.toggle('cat')
    await pass()
    expect(fetched.map((request) => request.split(' ')[0])).toEqual([method, 'GET'])
  }
})

test.for([[-600, 3], [600, 3], [0, 3]])('with a clock that is off by %d s, a token is renewed about as often', async ([off, want]) => {
  let asked = 0
  open({ token: () => (asked++, signed({ sub: 'ann', iat: Date.now() / 1000 + off!, exp: Date.now() / 1000 + off! + 60 })) })
  await pass(100_000)
  expect(asked).toBe(want)
})

test.for([
  ['does not answer', () => Promise.reject(new Error('offline'))],
  ['answers 404', () => problem(404)],
  ['still works, until the tab has been hidden', undefined],
] as const)('an open tab finds an API that has moved, whose old address %s', async ([, old]) => {
  const { viewer, shown } = open()
  await pass()
  servers.api = 'http://new.example'
  const written: string[] = []
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    if (old && url.startsWith('http://api.')) return old()
    if (init.method === 'PUT') written.push(new URL(url).origin)
    return servers.fetch(url, init)
  })
  if (!old) fire('visibilitychange')
  await pass()
  viewer.toggle('cat').catch(() => undefined)
  await pass(1000)
  expect([shown(), written]).toMatchObject([{ liked: true, pending: false, error: undefined }, [servers.api]])
})

test('a click that cannot be sent stays, is sent when the network is back, and is taken back after an hour', async () => {
  const { viewer, shown } = open()
  await pass()
  servers.answer = away
  void viewer.toggle('cat')
  await pass(30 * minutes)
  expect(shown()).toMatchObject({ liked: true, pending: true, delayed: true, error: undefined })
  servers.answer = () => undefined
  fire('visibilitychange')
  await pass()
  expect([shown(), [...servers.pairs], unsent()]).toMatchObject([{ liked: true, pending: false, delayed: false }, ['ann cat'], 0])

  servers.answer = away
  const click = viewer.toggle('cat').catch((error: unknown) => error)
  await pass(62 * minutes)
  expect([await click, shown(), unsent()]).toMatchObject([{ kind: 'failed' }, { liked: true, pending: false }, 0])
})

test.for([
  { user: 'ann', after: 59, pairs: ['ann cat'] },
  { user: 'ann', after: 61, pairs: [] },
  { user: 'bob', after: 1, pairs: [] },
  { user: undefined, after: 1, pairs: [] },
])('an unsent click, and a page without buttons for $user after $after minutes', async ({ user, after, pairs }) => {
  const { viewer } = open()
  await pass()
  servers.answer = away
  void viewer.toggle('cat')
  await pass()
  leave()
  await pass(after * minutes)
  servers.answer = () => undefined
  new Viewer({ gateway: 'http://likes.example' }) // the script's own, before the site sets one
  new Viewer({ gateway: 'http://likes.example', token: () => user && tokenOf(user) })
  await pass()
  expect([...servers.pairs]).toEqual(pairs)
})

test('tokens without sub tell users apart, too', async () => {
  let user = 1
  const { viewer } = open({ token: () => signed({ user_id: user, jti: Math.random() }) })
  await pass()
  servers.answer = away
  const click = viewer.toggle('cat').catch((error: Error) => error.message)
  for (const next of [1, 2]) {
    user = next
    fire('visibilitychange')
    await pass()
    expect(await Promise.race([click, 'kept'])).toBe(next === 1 ? 'kept' : 'like counter: the viewer has changed')
  }
})

test.for([[1000, ['ann cat']], [11_000, []]] as const)('a click before the first token, and the next page after %d ms', async ([after, pairs]) => {
  void open({ token: () => new Promise(() => undefined) }).viewer.toggle('cat')
  await pass()
  leave()
  await pass(after)
  open()
  await pass()
  expect([[...servers.pairs], unsent()]).toEqual([pairs, 0])
})

test('an unsent click does not outlast an erasure', async () => {
  const { viewer } = open()
  await pass()
  servers.answer = (request) => (request.startsWith('PUT') ? away(request) : undefined)
  viewer.toggle('cat').catch(() => undefined)
  await pass(minutes)
  const erased = viewer.erase().then(() => 'erased')
  await pass()
  expect([await erased, unsent()]).toEqual(['erased', 0])
})

test('the rendered state shows until the answers come, and a click starts from it', async () => {
  servers.pairs.add('ann dog')
  const { viewer } = open()
  const states: LikeState[] = []
  viewer.follow('dog', (state) => states.push(state), { initial: { liked: true, total: 7 } })
  void viewer.toggle('dog')
  await pass()
  expect([states.map(({ liked, total }) => `${liked} ${total}`), [...servers.pairs]]).toEqual([['true 7', 'false 6', 'false 6'], []])
})

test('a click that a hung API does not answer is delayed after some seconds, until the answer comes', async () => {
  const { viewer, shown } = open()
  await pass()
  servers.answer = (request) => (request.startsWith('PUT') ? (new Promise((done) => setTimeout(done, 20_000)) as never) : undefined)
  void viewer.toggle('cat')
  await pass(2000)
  expect(shown()).toMatchObject({ liked: true, delayed: false })
  await pass(2000)
  expect(shown()).toMatchObject({ liked: true, delayed: true })
  await pass(20_000)
  expect(shown()).toMatchObject({ liked: true, pending: false, delayed: false })
})

test('buttons without a live total lose their hearts after an erasure, and ask only while they have one', async () => {
  servers.pairs.add('ann dog').add('ann owl')
  const { viewer } = open()
  const liked = new Map<string, boolean | undefined>()
  for (const id of ['dog', 'eel', 'owl']) viewer.follow(id, (state) => liked.set(id, state.liked), { count: false })
  await pass()
  expect([...liked.values()]).toEqual([true, false, true])
  servers.pairs.clear()
  servers.asked.length = 0
  await pass(10 * minutes)
  expect([[...liked.values()], servers.asked]).toEqual([[false, false, false], ['GET ann ?ids=dog,owl']])
})
