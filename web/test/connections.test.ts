import { afterEach, beforeEach, expect, test, vi } from 'vitest'

const open = new Set<FakeStream>()
const stops: (() => void)[] = []
let protocol: string
let client: typeof import('../client/src/index')

class FakeStream extends EventTarget {
  constructor(readonly url: string) {
    super()
    open.add(this)
  }

  close(): void {
    open.delete(this)
  }
}

function runIn(place: 'page' | 'first frame' | 'second frame'): void {
  const window = {}
  const top = { page: window, 'first frame': [window], 'second frame': [{}, window] }[place]
  vi.stubGlobal('window', Object.assign(window, { top }))
}

beforeEach(async () => {
  vi.resetModules() // the client remembers protocols
  client = await import('../client/src/index')
  vi.useFakeTimers()
  runIn('page')
  protocol = 'http/1.1'
  let report: ((list: object) => void) | undefined
  vi.stubGlobal('EventSource', FakeStream)
  vi.stubGlobal('PerformanceObserver', class {
    constructor(readonly callback: typeof report) {}
    observe(): void {
      report = this.callback
    }
  })
  vi.stubGlobal('fetch', async (name: string) => {
    setTimeout(() => report?.({ getEntries: () => [{ name, initiatorType: 'fetch', nextHopProtocol: protocol }] }), 200)
    return Response.json({ totals: { cat: 1 }, now: { videos: [] }, last: { videos: [] }, stale: false })
  })
})

afterEach(async () => {
  stopAll()
  await vi.advanceTimersByTimeAsync(100)
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

function stopAll(): void {
  for (const stop of stops.splice(0)) stop()
}

/** Follows a ranking for each r, and a total for each t. */
function follow(gateway: string, kinds: string): void {
  for (const kind of kinds) {
    const counter = new client.LikeCounter(gateway)
    stops.push(kind === 'r' ? counter.followTrending({ window: '10min' }, () => {}) : counter.followTotals('cat', () => {}))
  }
}

async function streamsAfter(milliseconds: number): Promise<string> {
  await vi.advanceTimersByTimeAsync(milliseconds)
  return [...open].map(({ url }) => (url.includes('trending') ? 'r' : 't')).sort().join('')
}

test.each([
  ['page', 'http', '', 'rrrrrtt', 'rrrt'],
  ['page', 'http', '', 'trrr', 'rrrt'],
  ['page', 'https', 'http/1.1', 'rrrrrtt', 'rrrt'],
  ['page', 'https', 'h2', 'rrrrrtt', 'rrrrrtt'],
  ['page', 'https', 'h3', 'ttttttt', 'ttttttt'],
  ['page', 'https', '', 'rrrrrtt', 'rrrrrtt'],
  ['first frame', 'http', '', 'rrtt', 'rt'],
  ['first frame', 'http', '', 'tr', 'rt'],
  ['first frame', 'https', 'h2', 'rrtt', 'rrtt'],
  ['second frame', 'https', 'h2', 'rt', ''],
] as const)('a %s with %s and the protocol "%s" follows %s, and streams "%s"', async (place, scheme, shown, followed, streamed) => {
  runIn(place)
  protocol = shown
  follow(`${scheme}://likes.example`, followed)
  expect(await streamsAfter(500)).toBe(streamed)
  protocol = '' // as after a failed request
  expect(await streamsAfter(20_000)).toBe(streamed)
})

test('each gateway has its own limit', async () => {
  follow('http://one.example', 'ttttt')
  follow('http://two.example', 'rrrrr')
  expect(await streamsAfter(500)).toBe('rrrtttt')
})

test('there is no limit outside a browser', async () => {
  vi.stubGlobal('window', undefined)
  follow('http://likes.example', 'rrrrrtt')
  expect(await streamsAfter(500)).toBe('rrrrrtt')
})

test('a reader that stops before the protocol is known gets no stream', async () => {
  protocol = 'h2'
  follow('https://likes.example', 'rrrrr')
  expect(await streamsAfter(100)).toBe('rrr')
  stopAll()
  expect(await streamsAfter(500)).toBe('')
})
