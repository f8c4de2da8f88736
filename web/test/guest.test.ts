import { readdirSync, readFileSync } from 'node:fs'
import { expect, test, vi } from 'vitest'
import { away, fire, leave, minutes, open, pass, problem, servers, storage, subOf, tokenOf } from './fakes'
import { Viewer, type ViewerOptions } from '../client/src/viewer'

const ann = { token: () => tokenOf('ann') }
const entries = () => [...storage.keys()].filter((key) => !key.includes(' count '))
const pairs = () => [...servers.pairs].sort()

/** Opens the next page of a site with guests, clicks on some videos, and returns what the button of 'cat' shows. */
async function visit(clicks: string[] = [], options: ViewerOptions = {}) {
  leave()
  servers.guests ??= 0
  const { viewer, shown } = open(options)
  await pass()
  for (const id of clicks) viewer.toggle(id).catch(() => undefined)
  await pass()
  return shown()
}

/** Fills the storage with what a version has recorded: a guest who likes 'cat', and an unsent like of 'dog'. */
function restore(file: string): string {
  const { at, entries } = JSON.parse(readFileSync(new URL(`storage/${file}`, import.meta.url), 'utf8')) as { at: number; entries: Record<string, string> }
  vi.setSystemTime(at)
  for (const [key, value] of Object.entries(entries)) storage.set(key.replace(/http\S+/, 'http://likes.example'), value)
  const entry = (name: string) => JSON.parse(storage.get(`like-button http://likes.example guest ${name}`) ?? 'null')
  const who = subOf(entry('pass').token)
  servers.secrets.set(entry('secret'), who)
  servers.pairs.add(`${who} cat`)
  return who
}

test('a reader leaves no trace; each first click is one request, and the guest is renewed each day', async () => {
  expect([await visit(), storage.size, servers.asked]).toMatchObject([{ liked: false, signedOut: false }, 0, []])
  await visit(['cat', 'dog'])
  await pass(25 * 60 * minutes)
  expect([(await visit()).liked, (await visit()).liked]).toEqual([true, true])
  expect(servers.asked.filter((request) => !request.startsWith('GET'))).toEqual(['POST guest1 cat', 'POST guest1 dog', 'POST guest1'])
})

test("a guest stays the same when the site's secret changes, and changes back", async () => {
  await visit(['cat'])
  for (servers.serial of [1, 0]) expect(await visit([`v${servers.serial}`])).toMatchObject({ liked: true, error: undefined })
  expect(pairs()).toEqual(['guest1 cat', 'guest1 v0', 'guest1 v1'])
})

test.for([false, true])('a returning guest who gets 429 for a new token keeps the click; with a reload: %s', async (reload) => {
  await visit(['cat'])
  servers.serial = 1
  const until = Date.now() + 3 * minutes
  vi.stubGlobal('fetch', (url: string, init: RequestInit) =>
    url.endsWith('/guests') && Date.now() < until ? problem(429, { 'retry-after': '60' }) : servers.fetch(url, init))
  leave()
  let tab = open({})
  await pass()
  void tab.viewer.toggle('dog')
  await pass(minutes)
  if (reload) {
    leave()
    tab = open({})
  }
  const dog = vi.fn()
  tab.viewer.follow('dog', dog)
  await pass(minutes)
  expect([dog.mock.lastCall, pairs()]).toMatchObject([[{ liked: true, delayed: true }], ['guest1 cat']])
  await pass(3 * minutes)
  expect([tab.shown(), dog.mock.lastCall, pairs()]).toMatchObject([{ liked: true, error: undefined }, [{ liked: true, pending: false }], ['guest1 cat', 'guest1 dog']])
})

test('an open tab asks for a sign-in once guests are switched off, and likes once they are on again', async () => {
  await visit(['cat'])
  leave()
  const { viewer } = open({})
  await pass()
  for (const [guests, serial, result] of [[undefined, 1, 'signed-out'], [1, 0, true]] as const) {
    Object.assign(servers, { guests, serial })
    const click = viewer.toggle('dog').catch(({ kind }: { kind: string }) => kind)
    await pass()
    expect(await click).toBe(result)
  }
})

test.for(readdirSync(new URL('storage', import.meta.url)))('the guest and the unsent click in %s are kept', async (file) => {
  const who = restore(file)
  expect([(await visit()).liked, pairs()]).toEqual([true, [`${who} cat`, `${who} dog`]])
  await pass(25 * 60 * minutes)
  servers.serial = 1 // a wrong secret
  await visit()
  await visit([], ann)
  servers.serial = 0
  expect([(await visit([], ann)).liked, pairs()]).toEqual([true, ['ann cat', 'ann dog']])
})

test.for([['7e253210.json', 1, ''], ['with-receipts.json', 2, '&after=2.0.198b27d2']] as const)('the number and any receipt in %s are used', async ([file, total, after]) => {
  const who = restore(file)
  servers.guests = 0
  const { count, shown } = open({})
  count(0)
  await pass()
  expect(shown()).toMatchObject({ liked: true, total })
  expect(servers.asked).toContain(`GET ${who} ?ids=cat${after}`)
})

test('the watch in with-watch.json takes a late like back', async () => {
  const who = restore('with-watch.json')
  servers.pairs.add(`${who} owl`)
  await visit()
  await pass(minutes)
  expect(pairs()).toEqual([`${who} cat`, `${who} dog`])
})

test('the watch in with-watch.json leaves a later like alone, and is removed', async () => {
  const who = restore('with-watch.json')
  await pass(minutes)
  servers.pairs.add(`${who} owl`)
  await visit()
  await pass(2 * minutes)
  expect(pairs()).toEqual([`${who} cat`, `${who} dog`, `${who} owl`])
  expect([...storage.keys()].filter((key) => / watch .*owl/.test(key))).toEqual([])
})

test('a guest without a secret can like while its token is refused, and has each like once afterwards', async () => {
  const who = restore('3b7bb7e1.json')
  await visit()
  servers.serial = 1
  expect(await visit()).toMatchObject({ liked: undefined, error: { status: 401 } })
  servers.serial = 0
  expect([(await visit()).liked, pairs()]).toEqual([true, [`${who} cat`, `${who} dog`]])
  servers.serial = 1
  expect(await visit(['cat', 'owl'])).toMatchObject({ liked: true, error: undefined })
  servers.serial = 0
  expect([(await visit()).liked, pairs()]).toEqual([true, ['guest1 cat', 'guest1 dog', 'guest1 owl']])
})

test("the likes of a pass that belongs to no secret move to the secret's guest", async () => {
  expect([(await visit(['cat', 'dog'])).liked, pairs()]).toEqual([true, ['guest1 cat', 'guest1 dog']])
  servers.secrets.clear()
  await pass(25 * 60 * minutes)
  expect([(await visit()).liked, pairs()]).toEqual([true, ['guest2 cat', 'guest2 dog']])
})

test('without storage there is no guest, but a full storage keeps its guest', async () => {
  await visit(['cat'])
  storage.setItem = () => expect.fail('full')
  expect([(await visit(['dog'])).liked, pairs()]).toEqual([true, ['guest1 cat', 'guest1 dog']])
  vi.stubGlobal('localStorage', undefined)
  expect((await visit()).signedOut).toBe(true)
})

test.for([[true, true], [false, 'signed-out']])('a click corrects an old /config.json; guests are on: %s', async ([on, result]) => {
  if (on) servers.guests = 0
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => (init.cache === 'force-cache' ? Response.json({ api: 'http://api.example', guests: !on }) : servers.fetch(url, init)))
  const { viewer } = open({})
  await pass()
  const click = viewer.toggle('cat').catch(({ kind }: { kind: string }) => kind)
  await pass()
  expect(await click).toBe(result)
})

test('likes that the user cannot take stay with the guest, and move later', async () => {
  await visit(['ant', 'bee', 'cat', 'dog'])
  servers.refuses = true
  await visit([], ann)
  expect(pairs()).toEqual(['guest1 ant', 'guest1 bee', 'guest1 cat', 'guest1 dog'])
  servers.refuses = false
  servers.answer = (request) => (/PUT ann (ant|bee)/.test(request) ? problem(404) : undefined)
  await pass(11 * minutes)
  expect(pairs()).toEqual(['ann cat', 'ann dog', 'guest1 ant', 'guest1 bee'])
  servers.answer = () => undefined
  await visit([], ann)
  await pass(minutes)
  expect([pairs(), entries()]).toEqual([['ann ant', 'ann bee', 'ann cat', 'ann dog'], []])
})

test.for(Array.from({ length: 16 }, (_, i) => i + 1))("at sign-in, the guest's likes move and count once, although request %d fails", async (failing) => {
  servers.guests = 0
  servers.pairs.add('ann dog')
  const site: { user?: string } = {}
  const { viewer, shown } = open({ token: () => site.user && tokenOf(site.user) })
  await pass()
  for (const id of ['cat', 'dog', 'owl']) void viewer.toggle(id)
  await pass()
  servers.answer = away
  viewer.toggle('eel').catch(() => undefined)
  await pass()
  servers.asked.length = 0
  servers.answer = () => (servers.asked.length === failing ? problem(429) : undefined)
  site.user = 'ann'
  viewer.reset()
  await pass(minutes)
  expect([[...servers.pairs].sort(), shown().liked, entries()]).toEqual([['ann cat', 'ann dog', 'ann eel', 'ann owl'], true, []])
  expect(servers.asked).toContain('DELETE guest1')
})

test("a guest's likes move on a page without a button", async () => {
  await visit(['cat', 'dog'])
  leave()
  new Viewer({ gateway: 'http://likes.example', ...ann })
  await pass()
  expect([pairs(), entries()]).toEqual([['ann cat', 'ann dog'], []])
})

test.for([1, 2, 3, 4, 5, 6, 7, 8].flatMap((last) => [[last, true], [last, false]] as const))(
  'a user who leaves during request %d of the move counts once; a like under way arrives: %s', async ([last, arrives]) => {
    await visit(['cat', 'dog'])
    leave()
    let requests = 0
    servers.answer = (request) => {
      if (++requests !== last) return undefined
      const [method, who, id] = request.split(' ')
      if (method === 'PUT' && arrives) servers.pairs.add(`${who} ${id}`)
      if (method === 'DELETE') servers.pairs.delete(`${who} ${id}`)
      return new Promise(() => undefined)
    }
    new Viewer({ gateway: 'http://likes.example', ...ann })
    await pass()
    leave()
    await pass()
    const videos = pairs().map((pair) => pair.split(' ')[1])
    expect(videos).toEqual([...new Set(videos)])
    await visit([], ann)
    expect(pairs()).toEqual(['ann cat', 'ann dog'])
  })

test('a user who leaves counts once, although the browser has aborted the read of the move', async () => {
  await visit(['cat'])
  servers.answer = (request) => (request.startsWith('GET ann') ? Promise.reject(new Error('aborted')) : undefined)
  await visit([], ann)
  leave()
  await pass()
  expect(pairs()).toEqual(['ann cat'])
})

test('a hidden page, which a phone may end at any time, moves no further like', async ({ onTestFinished }) => {
  const hide = (hidden: boolean) => (Object.assign(document, { hidden }), fire('visibilitychange'))
  onTestFinished(() => void Object.assign(document, { hidden: false }))
  await visit(['cat', 'dog'])
  servers.answer = (request) => void (request === 'PUT ann cat' && !document.hidden && hide(true))
  await visit([], ann)
  expect(pairs()).toEqual(['ann cat', 'guest1 dog'])
  servers.answer = () => undefined
  hide(false)
  await pass()
  expect(pairs()).toEqual(['ann cat', 'ann dog'])
})
