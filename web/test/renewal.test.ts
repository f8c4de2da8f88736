import { beforeEach, expect, test, vi } from 'vitest'
import { fire, leave, minutes, pass, servers, tokenOf } from './fakes'
import { LikeCounter } from '../client/src/index'
import { renewTickets, type TicketSource } from '../client/src/renewal'
import { Viewer, type LikeState } from '../client/src/viewer'

let skew: number // by which the servers' clock is ahead of the visitor's
let offline: boolean
let refusals: number
let calls: string[][]

const serverTime = () => Math.floor((Date.now() + skew) / 1000)
const ticket = (id: string, life = 3600, letter = '') => `${letter}${serverTime() + life}.${id}`
const ticketsOf = (ids: string[]) => Object.fromEntries(ids.map((id) => [id, ticket(id)]))

function allows(given: string | null | undefined, id: string, letters: string): boolean {
  const [, letter, expiry, video] = /^([a-z]?)(\d+)\.(.*)/.exec(given ?? '') ?? []
  return video === id && letters.includes(letter!) && Number(expiry) > serverTime()
}

beforeEach(() => {
  [skew, offline, refusals, calls] = [0, false, 0, []]
  vi.stubGlobal('fetch', async (address: string, init: RequestInit) => {
    if (offline) throw new Error('offline')
    const { pathname, searchParams: query } = new URL(address)
    const [reads, tickets] = [pathname === '/totals', query.get('ticket')?.split(',') ?? []]
    const ids = reads ? query.get('ids')!.split(',') : init.method === 'PUT' ? [pathname.split('/').at(-1)!] : []
    const refused = ids.filter((id, i) => !allows(tickets[i], id, reads ? 'sh' : 'l'))
    if (refused.length > 0) return refusals++, Response.json({ detail: 'expired', refused }, { status: 403 })
    return reads ? Response.json({ totals: Object.fromEntries(ids.map((id) => [id, 7])), stale: false }) : servers.fetch(address, init)
  })
})

type Options = { source?: TicketSource; first?: (id: string) => string; ids?: string[]; count?: boolean; live?: boolean }

/** Opens a page with buttons. `calls` gets the calls of its `source`. */
async function open({ source, first = (id) => ticket(id), ids = ['cat'], ...options }: Options) {
  const gateway = 'http://likes.example'
  const viewer = new Viewer({ gateway, token: () => tokenOf('ann'), counter: new LikeCounter(gateway, 100) })
  if (source) renewTickets(viewer.counter, (ids) => (calls.push(ids), source(ids)))
  const states: LikeState[] = []
  for (const id of ids) viewer.follow(id, (state) => id === ids[0] && states.push(state), { ...options, ticket: first(id) })
  await pass(500)
  return { viewer, states, shown: () => states.at(-1)!, click: () => viewer.toggle('cat').catch(({ kind }: { kind: string }) => kind) }
}

const feed = Array.from({ length: 150 }, (_, i) => `v${i}`)

test('a feed asks once for all its tickets, before they expire', async () => {
  const { states } = await open({ source: ticketsOf, ids: feed, first: (id) => ticket(id, 120 + feed.indexOf(id)) })
  await pass(6 * minutes)
  expect([calls, refusals, states.filter(({ error, stale }) => error ?? stale)]).toEqual([[feed], 0, []])
})

test.for([-180, 180])('a feed asks once, and reports no error, with a clock that is off by %d minutes', async (off) => {
  skew = off * minutes
  const { states, shown } = await open({ source: ticketsOf, ids: feed, first: (id) => ticket(id, 30) })
  await pass(2 * minutes)
  expect([calls, states.filter(({ error }) => error), shown()]).toMatchObject([[feed], [], { total: 7, stale: false }])
})

test('a page needs no tickets of its own, and a video that is no longer shown gets none', async () => {
  const { viewer, shown } = await open({ source: ticketsOf, first: () => '', live: false })
  viewer.follow('dog', () => undefined, { ticket: ticket('dog') })()
  await pass(61 * minutes)
  expect([calls, shown()]).toMatchObject([[['cat'], ['cat']], { total: 7, error: undefined }])
})

test('a hidden page asks only when it is shown again', async ({ onTestFinished }) => {
  onTestFinished(() => void Object.assign(document, { hidden: false }))
  await open({ source: ticketsOf, count: false })
  Object.assign(document, { hidden: true })
  await pass(120 * minutes)
  expect(calls).toEqual([])
  Object.assign(document, { hidden: false })
  fire('visibilitychange')
  await pass()
  expect(calls).toEqual([['cat']])
})

test.for([{}, { live: false }, { count: false }])('a click in an old tab gets a new ticket, and shows no trouble: %o', async (options) => {
  const { click, states } = await open({ source: ticketsOf, ...options })
  skew = 120 * minutes
  const clicked = click()
  await pass(300)
  expect([[...servers.pairs], states.filter(({ error, delayed }) => error ?? delayed)]).toEqual([['ann cat'], []])
  expect(await clicked).toBe(true)
})

test('a click that was made offline is sent, although its ticket has expired by then', async () => {
  const { click, shown } = await open({ source: (ids) => (offline ? Promise.reject(new Error('offline')) : ticketsOf(ids)), first: (id) => ticket(id, 60) })
  offline = true
  void click()
  await pass(20 * minutes)
  offline = false
  fire('online')
  await pass(1000)
  expect([[...servers.pairs], shown()]).toMatchObject([['ann cat'], { liked: true, pending: false, error: undefined }])
})

test.for([0, 500])('tickets that last only seconds delay no click, with a clock that is %d ms behind', async (behind) => {
  skew = behind
  const { click } = await open({ source: () => ({ cat: ticket('cat', 4) }), first: () => '1.cat', count: false })
  for (let round = 0; round < 10; round++) {
    void click()
    await pass(500)
    expect([round, ...servers.pairs]).toEqual([round, 'ann cat'])
    void click()
    await pass(4000)
  }
})

const faults: Record<string, TicketSource> = {
  'throws': () => Promise.reject(new Error('status 429')),
  'hangs': () => new Promise(() => undefined),
  'returns a page': () => '<!doctype html>' as never,
  'returns nothing': () => undefined as never,
  'gives a page as the ticket': () => ({ cat: `<!doctype html>${Math.random()}` }),
  'gives an expired ticket': () => ({ cat: '1.cat' }),
  'gives ever new wrong tickets': () => ({ cat: ticket(String(Math.random())) }),
}

test.for(Object.keys(faults))('while the function %s, it is asked less and less often, and the click waits', async (fault) => {
  let source = faults[fault]!
  const { click, shown } = await open({ source: (ids) => source(ids), first: () => '1.cat' })
  void click()
  await pass(10 * minutes)
  expect(shown()).toMatchObject({ liked: true, delayed: true })
  expect(Math.max(calls.length, refusals / 2)).toBeLessThan(20)
  source = ticketsOf
  await pass(2 * minutes)
  expect([[...servers.pairs], shown()]).toMatchObject([['ann cat'], { liked: true, pending: false, error: undefined }])
})

test.for([{}, { cat: 's9999999999.cat' }])('a click is given up if the site answers %o, and the next click asks again', async (answer) => {
  let source: TicketSource = () => answer
  const { click, shown } = await open({ source: (ids) => source(ids), first: () => '1.cat', count: false })
  const first = click()
  await pass(10 * minutes)
  expect([await first, shown(), calls.length]).toMatchObject(['ticket', { liked: false, error: { kind: 'ticket' } }, 1])
  source = ticketsOf
  void click()
  await pass(500)
  expect([[...servers.pairs], shown().error]).toEqual([['ann cat'], undefined])
})

test('the next user is asked for the tickets that the last one did not get', async () => {
  let source: TicketSource = () => ({})
  const { viewer, shown } = await open({ source: (ids) => source(ids), first: () => '' })
  expect(shown()).toMatchObject({ total: undefined, error: { kind: 'ticket' } })
  source = ticketsOf
  viewer.reset()
  await pass(500)
  expect(shown()).toMatchObject({ total: 7, error: undefined })
})

test.for(['setTicket', 'a reload', 'a page without the button'])('without a function, a click waits for %s', async (way) => {
  const { viewer, click, shown } = await open({ first: () => '1.cat', count: false })
  void click()
  await pass(10 * minutes)
  expect([shown(), refusals]).toMatchObject([{ liked: true, delayed: true, error: { kind: 'ticket' } }, 1])
  if (way === 'setTicket') viewer.counter.setTicket('cat', ticket('cat'))
  else leave()
  if (way !== 'setTicket') await open(way === 'a reload' ? {} : { ids: [], source: ticketsOf })
  await pass()
  expect([...servers.pairs]).toEqual(['ann cat'])
})

test('without a function, `like` fails at once, and `unlike` needs no ticket', async () => {
  const { viewer } = await open({ first: () => '1.cat' })
  await expect(viewer.like('cat')).rejects.toMatchObject({ kind: 'ticket' })
  const unliked = viewer.unlike('cat')
  await pass()
  expect(await unliked).toBe(false)
})

test('each request takes the longest ticket that allows it', async () => {
  const { viewer, click, shown } = await open({ first: (id) => ticket(id, 600, 'l'), count: false })
  for (const [life, letter] of [[-1, 'l'], [900, 's'], [-1, 's'], [-1, '']] as const) viewer.counter.setTicket('cat', ticket('cat', life, letter))
  viewer.follow('cat', () => undefined)
  void click()
  await pass(500)
  expect([refusals, [...servers.pairs], shown().total]).toEqual([0, ['ann cat'], 7])
})

test("a text that is no ticket is never sent, so it cannot stop other videos' counts", async () => {
  const { viewer } = await open({ first: () => 'x'.repeat(111_000) })
  expect(viewer.counter.tickets.of('cat', 'see')).toBeUndefined()
  viewer.counter.setTicket('cat', `1.${'x'.repeat(111_000)}`)
  expect(viewer.counter.tickets.of('cat', 'see')).toBeUndefined()
})
