import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { LikeCounter, type Total } from '../client/src/index'

let asked: URL[]
let streams: FakeStream[]

/** A ticket of this gateway is its expiry and its video. */
const ticket = (id: string, expiry = 9) => `${expiry}.${id.replace(',', '')}`

function videosOf({ searchParams: query }: URL) {
  const tickets = query.get('ticket')?.split(',') ?? []
  return [...(query.get('ids')?.split(',') ?? []), ...query.getAll('id')].map((id, i) => ({ id, ticket: tickets[i] }))
}

class FakeStream extends EventTarget {
  readonly url: URL
  readyState = 1

  constructor(url: string) {
    super()
    this.url = new URL(url)
    streams.push(this)
  }

  send(event: string, data: object) {
    this.dispatchEvent(new MessageEvent(event, { data: JSON.stringify(data) }))
  }

  close() {}
}

beforeEach(() => {
  asked = []
  streams = []
  vi.useFakeTimers()
  vi.stubGlobal('EventSource', FakeStream)
  vi.stubGlobal('fetch', async (address: string) => {
    asked.push(new URL(address))
    const videos = videosOf(new URL(address))
    const refused = videos.filter(({ id, ticket: given }) => given !== ticket(id, Number.parseInt(given ?? ''))).map(({ id }) => id)
    if (refused.length > 0) return Response.json({ detail: 'no', refused }, { status: 403 })
    return Response.json({ totals: Object.fromEntries(videos.map(({ id }) => [id, 7])), videos: videos.map(({ id }) => ({ id })), stale: false })
  })
})

afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test('tickets line up with their ids, in URLs that proxies accept', async () => {
  const counter = new LikeCounter('http://likes.example')
  const ids = [...Array(300).keys()].map((i) => `${'x'.repeat(40)}${i % 7 ? '' : ','}${i}`)
  for (const id of ids.slice(2)) counter.setTicket(id, ticket(id))
  counter.setTicket(ids[1]!, '1,2')
  const failed: string[] = []
  const { videos } = await counter.counts(ids, (_, id) => failed.push(id))
  expect([videos.map(({ id }) => id), failed]).toEqual([ids.slice(2), ids.slice(0, 2)])
  expect(Math.max(...asked.map(({ href }) => href.length))).toBeLessThan(7200)
  await expect(counter.counts(ids[0]!)).rejects.toMatchObject({ kind: 'ticket' })
})

test('a refused ticket is not sent again, and gives way to an older one', async () => {
  const counter = new LikeCounter('http://likes.example')
  const failed = vi.fn()
  counter.setTicket('cat', ticket('cat', 1))
  counter.setTicket('cat', '2.wrong')
  counter.setTicket('dog', '2.wrong')
  const seen: Total[] = []
  counter.followTotals(['cat', 'dog'], (total) => seen.push(total), failed, { live: false })
  await vi.advanceTimersByTimeAsync(100)
  counter.setTicket('dog', '2.wrong')
  await vi.advanceTimersByTimeAsync(60_000)
  expect([seen, asked.length]).toEqual([[{ id: 'cat', total: 7, stale: false }], 2])
  expect(failed.mock.calls).toEqual([[expect.objectContaining({ kind: 'ticket' }), 'dog']])
})

test('a ticket that was renewed in time replaces the expired one without an error', async () => {
  const counter = new LikeCounter('http://likes.example')
  const [failed, seen] = [vi.fn(), [] as Total[]]
  counter.setTicket('cat', ticket('cat', 1))
  counter.followTotals('cat', (total) => seen.push(total), failed)
  await vi.advanceTimersByTimeAsync(100)
  counter.setTicket('cat', ticket('cat', 2))
  streams[0]!.send('ticket_expired', { videos: ['cat'] })
  await vi.advanceTimersByTimeAsync(100)
  expect(streams.map(({ url }) => url.searchParams.get('ticket'))).toEqual(['1.cat', '2.cat'])
  expect([seen, failed.mock.calls]).toEqual([[{ id: 'cat', total: 7, stale: false }], []])
})
