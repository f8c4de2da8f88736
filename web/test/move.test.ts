// The move of a guest's likes on a site with tickets. guest.test.ts has the move without them.

import { beforeEach, expect, test, vi } from 'vitest'
import { leave, minutes, open, pass, problem, servers, storage, tokenOf } from './fakes'
import { renewTickets, type TicketSource } from '../client/src/renewal'

let calls: string[][] // of the site's function
let refusals: number
let announced: boolean // whether /config.json tells of the tickets
let hangs: boolean // whether likes get no answer

const ticket = (id: string, life = 3600, letter = '') => `${letter}${Math.floor(Date.now() / 1000) + life}.${id}`
const ticketsOf = (ids: string[]) => Object.fromEntries(ids.map((id) => [id, ticket(id)]))
const pairs = () => [...servers.pairs].sort()
const guestEntries = () => [...storage.keys()].filter((key) => key.includes(' guest '))

const all = ['ant', 'bee', 'cat', 'dog', 'eel']
const likesOf = (who: string, ids = all) => ids.map((id) => `${who} ${id}`)

beforeEach(async () => {
  [calls, refusals, announced, hangs] = [[], 0, true, false]
  servers.guests = 0
  const { viewer } = open({})
  await pass()
  for (const id of all) void viewer.toggle(id)
  await pass(minutes)
  leave()
  vi.stubGlobal('fetch', async (address: string, init: RequestInit) => {
    const { pathname, searchParams: query } = new URL(address)
    if (pathname === '/config.json' && announced) return Response.json({ api: servers.api, guests: true, tickets: 'all' })
    if (init.method !== 'PUT') return servers.fetch(address, init)
    const [, expiry, id] = /^l?(\d+)\.(.*)/.exec(query.get('ticket') ?? '') ?? []
    const valid = pathname.endsWith(`/${id}`) && 1000 * Number(expiry) > Date.now()
    if (!valid) refusals++
    const answer = valid ? await servers.fetch(address, init) : Response.json({ detail: 'no', refused: [id] }, { status: 403 })
    return hangs ? new Promise(() => undefined) : answer
  })
})

/** Opens a tab of ann's, with a button for 'cat'. */
async function signIn(source?: TicketSource, ofCat?: string) {
  const tab = open()
  const renew = (source: TicketSource) => renewTickets(tab.viewer.counter, (ids) => (calls.push(ids), source(ids)))
  tab.viewer.counter.tickets.offer('cat', ofCat)
  if (source) renew(source)
  await pass(1000)
  return { ...tab, renew }
}

test.for([true, false])('one call brings the tickets that the page lacks; /config.json tells of tickets: %s', async (told) => {
  announced = told
  await signIn(ticketsOf, ticket('cat'))
  expect([pairs(), calls, refusals, guestEntries()]).toEqual([likesOf('ann'), [['ant', 'bee', 'dog', 'eel']], told ? 0 : 1, []])
})

test.for([
  ['no function', undefined],
  ['no ticket', () => ({})],
  ['tickets that allow no like', () => ({ cat: ticket('cat', 3600, 's'), dog: ticket('dog', 3600, 'h') })],
] as const)("with %s, the likes stay the guest's and show as the user's, until a later page has a ticket", async ([, source]) => {
  const { shown } = await signIn(source)
  const asked = servers.asked.length
  await pass(30 * minutes)
  expect([pairs(), calls, refusals]).toEqual([likesOf('guest1'), source ? [all] : [], 0])
  expect([shown(), servers.asked.length]).toMatchObject([{ liked: true, error: undefined }, asked])
  leave()
  const next = await signIn(undefined, ticket('cat', 3600, 'l'))
  expect([pairs(), next.shown().liked]).toEqual([['ann cat', ...likesOf('guest1', ['ant', 'bee', 'dog', 'eel'])], true])
})

test('a ticket or a function that comes later moves the likes on the same page', async () => {
  const { viewer, renew } = await signIn()
  viewer.counter.tickets.offer('dog', ticket('dog'))
  await pass()
  expect(pairs()).toContain('ann dog')
  renew(ticketsOf)
  await pass()
  expect([pairs(), calls]).toEqual([likesOf('ann'), [['ant', 'bee', 'cat', 'eel']]])
})

test("an expired ticket of the page is replaced by the site's", async () => {
  await signIn(ticketsOf, ticket('cat', -9))
  expect([pairs(), calls.filter((ids) => ids.includes('ant')), refusals]).toEqual([likesOf('ann'), [all], 1])
})

const faults: Record<string, TicketSource> = {
  'throws': () => Promise.reject(new Error('status 429')),
  'gives pages as tickets': (ids) => Object.fromEntries(ids.map((id) => [id, '<!doctype html>'])),
  'gives expired tickets': (ids) => Object.fromEntries(ids.map((id) => [id, `1.${id}`])),
  'gives ever new wrong tickets': (ids) => Object.fromEntries(ids.map((id) => [id, ticket(String(Math.random()))])),
}

test.for(Object.keys(faults))('while the function %s, it is asked less and less often, and the likes stay', async (fault) => {
  let source = faults[fault]!
  const { shown } = await signIn((ids) => source(ids))
  await pass(60 * minutes)
  expect([pairs(), shown().liked]).toEqual([likesOf('guest1'), true])
  expect(calls.length).toBeLessThan(15)
  source = ticketsOf
  await pass(11 * minutes)
  expect(pairs()).toEqual(likesOf('ann'))
})

test('a video that both like counts once, also without a ticket', async () => {
  servers.pairs.add('ann cat')
  const { shown } = await signIn()
  expect([pairs().filter((pair) => pair.endsWith('cat')), shown().liked]).toEqual([['ann cat'], true])
})

test("the user's own like replaces the guest's", async () => {
  let source: TicketSource = () => ({})
  const { viewer } = await signIn((ids) => source(ids))
  source = ticketsOf
  void viewer.like('dog')
  await pass(1000)
  expect(pairs().filter((pair) => pair.endsWith('dog'))).toEqual(['ann dog'])
})

test.for(['at once', 'after a failure', 'on the next page'])("a click takes the guest's like back %s, in all tabs", async (when) => {
  let tabs = [await signIn(), await signIn()]
  if (when !== 'at once') servers.answer = (request) => (request.startsWith('DELETE guest1') ? problem(503) : undefined)
  void tabs[0]!.viewer.toggle('cat')
  await pass()
  if (when === 'on the next page') leave()
  servers.answer = () => undefined
  if (when === 'on the next page') tabs = [await signIn(ticketsOf)]
  await pass(minutes)
  expect(pairs().filter((pair) => pair.endsWith('cat'))).toEqual([])
  for (const { shown } of tabs) expect(shown()).toMatchObject({ liked: false, pending: false, error: undefined })
})

test('an unlike after a failed move stays, although the user then leaves', async () => {
  servers.answer = (request) => (request === 'PUT ann cat' ? problem(503) : undefined)
  const { viewer } = await signIn(undefined, ticket('cat'))
  void viewer.toggle('cat')
  await pass(2 * minutes)
  servers.answer = () => undefined
  leave()
  await signIn()
  expect(pairs().filter((pair) => pair.endsWith('cat'))).toEqual([])
})

test("erasing the user erases the guest's likes too", async () => {
  const { viewer, shown } = await signIn()
  void viewer.erase()
  await pass(1000)
  expect([pairs(), shown().liked, guestEntries()]).toEqual([[], false, []])
})

test.for([[3600, 'ann cat'], [-9, 'guest1 cat']] as const)('a user who leaves during a like whose ticket has %d seconds left counts once', async ([life, like]) => {
  hangs = true
  await signIn(undefined, ticket('cat', life))
  leave()
  await pass()
  expect(pairs().filter((pair) => pair.endsWith('cat'))).toEqual([like])
})

test("the next user's function is asked again, and a guest sees its likes again", async () => {
  let user: string | undefined = 'ann'
  const { viewer, shown } = open({ token: () => user && tokenOf(user) })
  renewTickets(viewer.counter, (ids) => (user === 'bob' ? ticketsOf(ids) : {}))
  for (user of ['ann', undefined, 'bob']) {
    viewer.reset()
    await pass(1000)
    expect([pairs(), shown().liked]).toEqual([likesOf(user === 'bob' ? 'bob' : 'guest1'), true])
  }
})

test('a kept click whose ticket has the letter m gets through with a new one', async () => {
  const click = { liked: true, at: Date.now(), until: Date.now() + 60 * minutes }
  storage.set('like-button http://likes.example click ["ann","owl"]', JSON.stringify({ who: 'ann', id: 'owl', click, ticket: ticket('owl', 3600, 'm') }))
  await signIn(ticketsOf)
  await pass(minutes)
  expect(pairs()).toEqual(likesOf('ann', [...all, 'owl']))
})
