import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { heart } from '../client/src/heart'
import { LikeCounter, type Likes } from '../client/src/index'

const minute = 60_000
const at = (ms: number) => new Date(ms).toISOString()

/** Returns the three windows that contain an instant. Each window has the given count. */
function windows(count: number, now = Date.now()) {
  const window = (n: number) => {
    const start = Math.floor(now / (n * minute)) * n * minute
    return { count, start: at(start), end: at(start + n * minute) }
  }
  return { '1min': window(1), '5min': window(5), '10min': window(10) }
}

/** A gateway in which every video has the same counts. */
const gateway = { total: 0, running: 0, stale: false, down: false, asked: [] as string[][] }

function idsOf(url: string) {
  const query = new URL(url).searchParams
  return [...(query.get('ids')?.split(',') ?? []), ...query.getAll('id')]
}

class FakeStream extends EventTarget {
  static readonly CLOSED = 2
  static all: FakeStream[] = []
  readyState = 0
  onerror: (() => void) | undefined
  readonly ids: string[]
  readonly url: string

  constructor(url: string) {
    super()
    this.url = url
    this.ids = idsOf(url)
    FakeStream.all.push(this)
  }

  send(event: string, data: object) {
    this.readyState = 1
    this.dispatchEvent(new MessageEvent(event, { data: JSON.stringify(data) }))
  }

  like(id: string, total: number, count: number) {
    this.send('live_counts', { video_uid: id, total, windows: windows(count), as_of: at(Date.now()) })
  }

  fail(readyState: number) {
    this.readyState = readyState
    this.onerror?.()
  }

  close() {
    this.readyState = FakeStream.CLOSED
  }
}

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 11, 21, 10, 0, 30) })
  Object.assign(gateway, { total: 0, running: 0, stale: false, down: false, asked: [] })
  FakeStream.all = []
  vi.stubGlobal('EventSource', FakeStream)
  vi.stubGlobal('fetch', async (url: string) => {
    const ids = idsOf(url)
    gateway.asked.push(ids)
    if (gateway.down) throw new TypeError('fetch failed')
    const byName = Object.entries(windows(gateway.running)).map(([name, running]) => [name, { running, final: null }])
    const videos = ids.map((id) => ({ id, total: gateway.total, windows: Object.fromEntries(byName) }))
    return Response.json({ videos, as_of: at(Date.now()), stale: gateway.stale })
  })
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Follows videos, and returns their newest likes. */
function follow(...ids: string[]) {
  const newest = new Map<string, Likes>()
  const stop = new LikeCounter('http://gateway.example/').follow(ids, (likes) => newest.set(likes.id, likes))
  return { newest, stop }
}

test('a video without likes has the total 0, and changes are pushed over one stream', async () => {
  const { newest, stop } = follow('cat', 'dog')
  await vi.advanceTimersByTimeAsync(100)
  const [stream, ...more] = FakeStream.all
  expect([stream!.ids, more]).toEqual([['cat', 'dog'], []])
  expect(newest.get('dog')).toMatchObject({ total: 0, stale: false })
  stream!.like('cat', 7, 2)
  expect(newest.get('cat')).toMatchObject({ total: 7, windows: { '1min': { count: 2 } } })
  // The gateway sends nothing when the minute ends, so the client must reset the count by itself.
  await vi.advanceTimersByTimeAsync(31_000)
  expect(newest.get('cat')).toMatchObject({ total: 7, windows: { '1min': { count: 0, start: '2026-12-21T10:01:00.000Z' }, '5min': { count: 2 } } })
  expect(gateway.asked, 'nothing is requested while the stream works').toHaveLength(1)
  stop()
  await vi.advanceTimersByTimeAsync(100)
  expect(stream!.readyState).toBe(FakeStream.CLOSED)
})

test('if a video is unfollowed and followed again, the new listener gets its likes, and no second stream is opened', async () => {
  const counter = new LikeCounter('http://gateway.example')
  const again = vi.fn()
  counter.follow(['cat'], () => undefined)
  const stop = counter.follow(['dog'], () => undefined)
  await vi.advanceTimersByTimeAsync(100)
  stop()
  counter.follow(['dog', 'cat'], again)
  await vi.advanceTimersByTimeAsync(100)
  expect(again.mock.calls.map(([{ id }]) => id as string).sort()).toEqual(['cat', 'dog'])
  expect(FakeStream.all).toHaveLength(1)
})

test('if the stream fails, the client polls for counts; if polling fails too, it marks them as stale', async () => {
  const { newest } = follow('cat')
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.fail(FakeStream.CLOSED) // the stream is refused, so a browser would not reconnect by itself
  gateway.total = 5
  await vi.advanceTimersByTimeAsync(8000)
  expect(newest.get('cat')).toMatchObject({ total: 5, stale: false })
  expect(FakeStream.all, 'the client tries again').toHaveLength(2)
  gateway.down = true
  await vi.advanceTimersByTimeAsync(8000)
  expect(newest.get('cat')).toMatchObject({ total: 5, stale: true })
  gateway.down = false
  FakeStream.all.at(-1)!.send('feed_state', { stale: false, as_of: at(Date.now()) })
  expect(newest.get('cat')!.stale).toBe(false)
})

test('after the computer has slept, the stream is opened again, since its connection may be dead', async () => {
  const { newest } = follow('cat')
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.like('cat', 7, 2)
  gateway.total = 9
  vi.setSystemTime(Date.now() + 10 * minute)
  await vi.advanceTimersByTimeAsync(8000)
  expect(FakeStream.all.map(({ readyState }) => readyState)).toEqual([FakeStream.CLOSED, 0])
  expect(newest.get('cat')!.total).toBe(9)
})

test('in Node.js, which has no event streams, counts are requested', async () => {
  Reflect.deleteProperty(globalThis, 'EventSource')
  const { newest, stop } = follow('cat')
  await vi.advanceTimersByTimeAsync(100)
  gateway.total = 5
  await vi.advanceTimersByTimeAsync(8000)
  expect(newest.get('cat')!.total).toBe(5)
  stop()
  await vi.advanceTimersByTimeAsync(100)
  expect(vi.getTimerCount(), 'no timer keeps the process from exiting').toBe(0)
})

test('a video without likes gets the total 0 even if the first request for its counts failed', async () => {
  gateway.down = true
  const { newest } = follow('cat')
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.send('feed_state', { stale: false, as_of: at(Date.now()) })
  gateway.down = false
  await vi.advanceTimersByTimeAsync(8000)
  expect(newest.get('cat')).toMatchObject({ total: 0, stale: false })
})

test('the answer to a request does not overwrite counts that were pushed during that request', async () => {
  const { newest } = follow('cat')
  const answer = fetch
  vi.stubGlobal('fetch', async (url: string) => {
    const response = await answer(url)
    FakeStream.all[0]!.like('cat', 9, 9)
    return response
  })
  await vi.advanceTimersByTimeAsync(100)
  expect(newest.get('cat')!.total).toBe(9)
})

test('videos that do not fit into the stream are polled, in groups that fit into one request each', async () => {
  const ids = Array.from({ length: 450 }, (_, i) => `video-${i}`)
  const { newest } = follow(...ids)
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.send('feed_state', { stale: false, as_of: at(Date.now()) })
  expect(newest.size).toBe(450)
  gateway.asked = []
  gateway.total = 3
  await vi.advanceTimersByTimeAsync(8000)
  expect(gateway.asked.map((group) => group.length)).toEqual([200, 50])
  expect([newest.get('video-0')!.total, newest.get('video-449')!.total]).toEqual([0, 3])
  const long = Array.from({ length: 30 }, (_, i) => `${i}${'é'.repeat(60)}`)
  gateway.asked = []
  await new LikeCounter('http://gateway.example').counts(long)
  expect(gateway.asked.flat()).toEqual(long)
  expect(gateway.asked.length).toBeGreaterThan(1)
})

/** Follows totals at a gateway whose /totals gives `answer`. */
function followTotals(answer: () => Response, live = true) {
  const [others, urls, totals] = [fetch, [] as string[], new Map<string, number>()]
  vi.stubGlobal('fetch', async (url: string) => (urls.push(url), url.includes('/totals') ? answer() : others(url)))
  new LikeCounter('http://gateway.example').followTotals(['cat', '__proto__'], ({ id, total }) => totals.set(id, total), () => undefined, { live })
  return { urls, totals }
}

const seven = () => new Response('{"totals":{"cat":7,"__proto__":1},"as_of":null,"stale":false}')

test('without live, totals take one request with sorted ids, and leave no stream or timer', async () => {
  const { urls, totals } = followTotals(seven, false)
  await vi.advanceTimersByTimeAsync(minute)
  expect([urls, [...totals], FakeStream.all, vi.getTimerCount()])
    .toEqual([['http://gateway.example/totals?ids=__proto__,cat'], [['cat', 7], ['__proto__', 1]], [], 0])
})

test('a total that may come from a cache does not replace one that was just pushed', async () => {
  const { urls, totals } = followTotals(seven)
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.send('totals', { totals: { cat: 8 }, stale: false })
  FakeStream.all[0]!.fail(0)
  await vi.advanceTimersByTimeAsync(2000)
  expect([urls.length, totals.get('cat')]).toEqual([2, 8])
  await vi.advanceTimersByTimeAsync(15_000)
  expect(totals.get('cat')).toBe(7)
})

test('a video that is followed again gets no cached total, which its stream would not correct', async () => {
  vi.stubGlobal('fetch', async (url: string) => Response.json({ totals: { cat: url.includes('after=') ? 8 : 7 }, stale: false }))
  const [counter, again] = [new LikeCounter('http://gateway.example'), vi.fn()]
  const stop = counter.followTotals('cat', () => undefined)
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.send('totals', { totals: { cat: 8 }, stale: false })
  stop()
  counter.followTotals('cat', again)
  await vi.advanceTimersByTimeAsync(100)
  expect(again.mock.calls).toEqual([[{ id: 'cat', total: 8, stale: false }]])
})

test.for([() => new Response('', { status: 404 }), () => new Response('<html>'), () => expect.fail('CORS')])('without /totals, the full counts serve: %#', async (answer) => {
  gateway.total = 5
  const { totals } = followTotals(answer)
  await vi.advanceTimersByTimeAsync(100)
  expect(totals.get('cat')).toBe(5)
  FakeStream.all[0]!.fail(FakeStream.CLOSED)
  await vi.advanceTimersByTimeAsync(8000)
  FakeStream.all[1]!.like('cat', 6, 1)
  expect([new URL(FakeStream.all[1]!.url).pathname, totals.get('cat')]).toEqual(['/videos/likes/stream', 6])
})

test.for([['1', 14], ['200', 3]] as const)('a client that is refused with Retry-After %s backs off, and comes back', async ([wait, most]) => {
  let refused = true
  const { urls, totals } = followTotals(() => (refused ? new Response('', { status: 429, headers: { 'retry-after': wait } }) : seven()))
  for (let second = 0; second < 600; second++) {
    await vi.advanceTimersByTimeAsync(1000)
    if (FakeStream.all.at(-1)!.readyState === 0) FakeStream.all.at(-1)!.fail(FakeStream.CLOSED)
  }
  expect(urls.length).toBeLessThanOrEqual(most)
  expect(FakeStream.all.length).toBeLessThanOrEqual(14)
  refused = false
  await vi.advanceTimersByTimeAsync(4 * minute)
  expect([totals.get('cat'), FakeStream.all.at(-1)!.readyState]).toEqual([7, 0])
})

const feed = (from: number, to: number) => Array.from({ length: to - from }, (_, i) => `video-${from + i}`)

test('a feed that grows gets its counts at once, and changes its stream rarely, and never for the same videos', async () => {
  const counter = new LikeCounter('http://gateway.example')
  const known = new Set<string>()
  for (let n = 0; n < 500; n += 20) {
    counter.follow(feed(n, n + 20), ({ id }) => known.add(id))
    await vi.advanceTimersByTimeAsync(500)
    FakeStream.all.at(-1)!.send('heartbeat', { every: 25_000 })
    expect(known.size).toBe(n + 20)
  }
  expect(FakeStream.all.map(({ ids }) => ids)).toEqual([feed(0, 20), feed(0, 40), feed(0, 200)])
})

test('the stream moves to the preferred videos and their neighbors, and stays while it has them', async () => {
  const counter = new LikeCounter('http://gateway.example')
  counter.follow(feed(0, 500), () => undefined)
  await vi.advanceTimersByTimeAsync(100)
  const leave = counter.prefer('video-300')
  await vi.advanceTimersByTimeAsync(200)
  expect(FakeStream.all.map(({ ids }) => [...ids].sort())).toEqual([feed(0, 200).sort(), feed(200, 400)])
  leave()
  counter.prefer('video-390')
  counter.prefer('not followed')
  await vi.advanceTimersByTimeAsync(10_000)
  expect(FakeStream.all).toHaveLength(2)
  counter.prefer('video-0')
  await vi.advanceTimersByTimeAsync(200)
  expect(FakeStream.all[2]!.ids.slice(0, 2)).toEqual(['video-0', 'video-390'])
})

test('videos outside the stream are polled even if the stream keeps changing', async () => {
  const counter = new LikeCounter('http://gateway.example')
  const totals = new Map<string, number>()
  counter.follow(feed(0, 2000), ({ id, total }) => totals.set(id, total))
  await vi.advanceTimersByTimeAsync(100)
  gateway.total = 3
  for (let n = 300; n < 1500; n += 100) {
    const leave = counter.prefer(`video-${n}`)
    await vi.advanceTimersByTimeAsync(1000)
    leave()
  }
  expect([FakeStream.all.length, totals.get('video-1999')]).toEqual([4, 3])
})

test('an id that is not valid fails alone, once, with its reason', async () => {
  const bad = [['é'.repeat(65), /130 bytes/], ['', /empty/], ['..', /no URL/], ['cat\r', /control/], ['\ud83d', /surrogate/],
    [2 ** 53, /too large/], [1.5, /not whole/], [undefined, /neither/], [{}, /neither/]] as const
  const [changed, failed] = [vi.fn(), vi.fn()]
  const good = ['é'.repeat(64), '/blog/😺/', 0]
  new LikeCounter('http://gateway.example').follow([...bad.map(([id]) => id as string), ...good], changed, failed)
  await vi.advanceTimersByTimeAsync(20_000)
  expect(changed.mock.calls.map(([{ id }]) => id as string)).toEqual(good.map(String))
  expect(FakeStream.all[0]!.ids).toEqual(good.map(String))
  expect(failed.mock.calls.map(([error, id]) => [id, error.message])).toEqual(
    bad.map(([id, reason]) => [String(id), expect.stringMatching(reason)]))
})

test('if the first counts cannot be read, the reason is reported once, and the client keeps asking', async () => {
  const [changed, failed] = [vi.fn(), vi.fn()]
  gateway.down = true
  new LikeCounter('http://gateway.example').follow('cat', changed, failed)
  await vi.advanceTimersByTimeAsync(20_000)
  expect(failed.mock.calls).toEqual([[new TypeError('fetch failed'), 'cat']])
  gateway.down = false
  await vi.advanceTimersByTimeAsync(minute)
  expect(changed).toHaveBeenCalledWith(expect.objectContaining({ id: 'cat', stale: false }))
})

test('counts takes one id or many, and its videos never slip out of line unnoticed', async () => {
  const counter = new LikeCounter('http://gateway.example')
  const counted = async (...given: Parameters<LikeCounter['counts']>) => (await counter.counts(...given)).videos.map(({ id }) => id)
  expect(await counted('cat')).toEqual(['cat'])
  expect(await counted(['a,b', 7, 'cat', 7])).toEqual(['a,b', '7', 'cat', '7'])
  await expect(counted(['..', 'cat'])).rejects.toThrow('video "..": no URL')
  await expect(counter.history('..')).rejects.toThrow('no URL')
  const failed = vi.fn()
  expect(await counted(['..', 'cat'], failed)).toEqual(['cat'])
  const answer = fetch
  vi.stubGlobal('fetch', () => answer('http://gateway.example/?ids=dog,cat')) // one video too many, and one too few
  expect(await counted(['cat', 'a,b'], failed)).toEqual(['cat'])
  expect(failed.mock.calls.map(([, id]) => id as string)).toEqual(['..', 'a,b'])
})

test('periods and time zones reach the gateway', async () => {
  const urls: string[] = []
  vi.stubGlobal('fetch', async (url: string) => (urls.push(url), Response.json({})))
  const counter = new LikeCounter()
  await counter.history('a/b', { window: '1d', tz: '+05:30' })
  await counter.sum('a/b', { from: new Date(0) })
  await counter.trending({ window: '7d', tz: 'Asia/Tokyo' })
  expect(urls).toEqual([
    '/videos/a%2Fb/likes/history?window=1d&tz=%2B05%3A30',
    '/videos/a%2Fb/likes/sum?from=1970-01-01T00%3A00%3A00.000Z',
    '/videos/trending?window=7d&tz=Asia%2FTokyo&of=both',
  ])
})

test.each(["'", ',', '文'])('long ids full of %s are sent in URLs that proxies allow', async (character) => {
  const [answer, urls] = [fetch, [] as string[]]
  vi.stubGlobal('fetch', (url: string) => (urls.push(new URL(url).href), answer(url)))
  const ids = Array.from({ length: 200 }, (_, i) => `${i}${character.repeat(40)}`)
  const { videos } = await new LikeCounter('http://gateway.example').counts(ids)
  expect(videos.map(({ id }) => id)).toEqual(ids)
  expect(Math.max(...urls.map((url) => url.length))).toBeLessThan(7100)
})

test('a stream that misses its heartbeats is marked as stale and replaced', async () => {
  const seen: [number, boolean][] = []
  new LikeCounter('http://gateway.example').follow('cat', ({ total, stale }) => seen.push([total, stale]))
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.like('cat', 7, 0)
  for (let i = 0; i < 10; i++) {
    FakeStream.all[0]!.send('heartbeat', { every: 15_000 })
    await vi.advanceTimersByTimeAsync(15_000)
  }
  expect(FakeStream.all, 'a quiet stream with heartbeats is kept').toHaveLength(1)
  gateway.total = 9
  await vi.advanceTimersByTimeAsync(23_000)
  expect(seen).toContainEqual([7, true])
  expect(seen.at(-1)).toEqual([9, false])
  expect(FakeStream.all.map(({ readyState }) => readyState)).toEqual([FakeStream.CLOSED, 0])
  await vi.advanceTimersByTimeAsync(38_000)
  expect(FakeStream.all, 'a stream that never connects is replaced too').toHaveLength(3)
})

test('the quiet stream of a gateway without heartbeats is kept', async () => {
  const { newest } = follow('cat')
  await vi.advanceTimersByTimeAsync(100)
  FakeStream.all[0]!.like('cat', 7, 0)
  await vi.advanceTimersByTimeAsync(10 * minute)
  expect([FakeStream.all.length, newest.get('cat')!.stale]).toEqual([1, false])
})

test('the gateway’s badge has the same heart as the page and the element', () => {
  const badge = readFileSync(new URL('../../gateway/internal/response/badge.go', import.meta.url), 'utf8')
  const [, path] = /const heart = "([^]*?)"\n\n/.exec(badge)!
  expect(path!.replace(/" \+\s*"/g, '')).toBe(heart)
})

/** Compiles programs that use the package in dir/package: first without any framework, then with the three. */
function checkTypes(dir: string) {
  const installed = (name: string) => new URL(`../node_modules/${name}`, import.meta.url).pathname
  const compile = (source: string, ...flags: string[]) => {
    writeFileSync(join(dir, 'app.tsx'), `import 'like-counter/element'\nimport { Viewer } from 'like-counter/button'\n${source}`)
    const args = [installed('typescript/bin/tsc'), '--noEmit', '--strict', '--jsx', 'react-jsx', ...flags, 'app.tsx']
    expect(spawnSync(process.execPath, args, { cwd: dir, encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 })
  }
  mkdirSync(join(dir, 'node_modules'))
  renameSync(join(dir, 'package'), join(dir, 'node_modules/like-counter'))
  compile("document.createElement('like-counter').video = 7; document.createElement('like-button').viewer = new Viewer()")
  for (const name of ['@types', 'vue', 'svelte']) symlinkSync(installed(name), join(dir, 'node_modules', name))
  compile(`
    import type { SvelteHTMLElements } from 'svelte/elements'
    import type { GlobalComponents } from 'vue'
    const react = <like-counter key="a" className="b" video={7} onerror={(event) => event.message} />
    const svelte: SvelteHTMLElements['like-counter'] = { class: 'b', video: 7, onerror: (event) => event.message }
    const vue: InstanceType<GlobalComponents['like-counter']>['$props'] = { video: 7, onError: (event) => event.message }
    const button = <like-button video={7} viewer={new Viewer()} label="Mag ich" onsignedout={(event) => event.preventDefault()} />
    const svelteButton: SvelteHTMLElements['like-button'] = { video: 7, count: 'off', onsignedout: (event) => event.type }
    const vueButton: InstanceType<GlobalComponents['like-button']>['$props'] = { video: 7, onSignedout: (event) => event.type }
    // @ts-expect-error
    const wrongButton = <like-button viewer="ann" />
    // @ts-expect-error
    const wrong = <like-counter video={{}} />`, '--skipLibCheck')
}

test('the package that npm would publish works in Node, and has types for frameworks', { timeout: 120_000 }, async () => {
  vi.useRealTimers()
  const dir = mkdtempSync(join(tmpdir(), 'like-counter-'))
  const client = new URL('../client', import.meta.url).pathname
  const server = createServer((request, response) => {
    response.writeHead(request.url!.includes('cat') ? 200 : 400)
    response.end(JSON.stringify({ id: 'cat', detail: 'no such window', counts: [{ count: 12 }] }))
  })
  try {
    await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
    execFileSync('npm', ['pack', '--silent', '--pack-destination', dir], { cwd: client })
    execFileSync('sh', ['-c', 'tar xzf *.tgz'], { cwd: dir })
    const published = (await import(/* @vite-ignore */ join(dir, 'package/dist/index.js'))) as typeof import('../client/src/index')
    vi.unstubAllGlobals()
    const counter = new published.LikeCounter(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
    expect((await counter.history('cat', { window: '10min' })).counts[0]!.count).toBe(12)
    await expect(counter.history('dog')).rejects.toThrow('like counter: no such window')
    await import(/* @vite-ignore */ join(dir, 'package/dist/element.js')) // a server can import this without a DOM
    await import(/* @vite-ignore */ join(dir, 'package/dist/button.js'))
    checkTypes(dir)
  } finally {
    server.close()
    rmSync(dir, { recursive: true })
  }
})
