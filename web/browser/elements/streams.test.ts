import type { ServerResponse } from 'node:http'
import { expect, test } from 'vitest'
import { eventually } from '../sight'
import { answering, inBrowsers, site } from './site'

// A stream ends with its page, and a button works without one.

const clients = 10

/** Does what Workbox's NetworkFirst does for other origins: it takes each GET, and stores a copy of the whole answer. */
const networkFirst = `
  addEventListener('activate', (event) => event.waitUntil(clients.claim()))
  addEventListener('fetch', (event) => {
    const { request } = event
    if (request.method !== 'GET' || new URL(request.url).origin === origin) return
    event.respondWith(fetch(request).then((answer) => {
      const copy = answer.clone()
      event.waitUntil(caches.open('cross-origin').then((cache) => cache.put(request, copy)))
      return answer
    }))
  })`

/** Shortens the pauses between a page's polls. */
const hurried = `<script>{
  const later = setTimeout
  window.setTimeout = (run, wait, ...rest) => later(run, wait >= 5000 && wait <= 7500 ? 200 : wait, ...rest)
}</script>`

async function installWorker(): Promise<void> {
  site.worker = networkFirst
  await site.visit('')
  await site.tab.run(`navigator.serviceWorker.register('/worker.js').then(() => 0)`)
  await site.until('!!navigator.serviceWorker.controller', true)
}

/** Returns a set that always has the answers of the streams that are open at the proxy. */
function openStreams(): Set<ServerResponse> {
  const open = new Set<ServerResponse>()
  site.fault = (request, answer) => {
    if (!request.includes('/stream')) return
    open.add(answer)
    answer.on('close', () => open.delete(answer))
  }
  return open
}

const streamRequests = () => site.requests.filter((request) => request.includes('/stream'))

/** Checks that a page shows a total, that its click counts, and that it then shows the likes of others. */
async function worksWithoutStream(): Promise<void> {
  await site.like('ann')
  await site.open('user', hurried + site.button)
  await site.shows('1')
  await site.click()
  await site.counts(2)
  await site.like('bob')
  await site.like('cy')
  await site.shows('♥4')
  expect(await site.tab.run(`all('[stale], [error]').length`)).toBe(0)
  expect(streamRequests()).not.toEqual([])
}

/** Returns a script that follows ten rankings. `ranked` has the total of the site's video in each, and `stops` ends them. */
const tenRankings = (): string => `<script type="module">
  import { LikeCounter } from '${site.gateway}/like-counter.js'
  window.ranked = Array(10).fill(null)
  window.stops = ranked.map((_, nth) => new LikeCounter('${site.gateway}').followTrending({ window: '10min', limit: 50 + nth }, ({ now, last }) => {
    ranked[nth] = [...now.videos, ...last.videos].find(({ id }) => id === '${site.id}')?.total ?? 0
  }))
</script>`

inBrowsers({ main: false, settings: { COUNTER_GATEWAY_CLIENTS: String(clients) } }, () => {
  test('ten live rankings and a button work on one page over HTTP/1.1', async () => {
    const open = openStreams()
    const streamed = () => [...open].map(({ req }) => /totals|limit=\d+/.exec(req.url!)![0]).sort()
    await site.visit(site.button + tenRankings())
    await site.until('window.ranked', Array(10).fill(0))
    await site.signIn() // the button comes last, and with another copy of the client
    await site.shows('0')
    await site.click()
    await site.shows('♥1')
    await site.until('ranked', Array(10).fill(1))
    await eventually(streamed).toEqual(['limit=50', 'limit=51', 'limit=52', 'totals'])
    await site.tab.run('stops.slice(0, 9).forEach((stop) => stop())')
    await eventually(streamed).toEqual(['limit=59', 'totals'])
  })

  test('ten counters on a page and ten rankings in its frame leave a connection free', async () => {
    const open = openStreams()
    await site.visit(`<iframe srcdoc="${(hurried + tenRankings()).replaceAll('"', '&quot;')}"></iframe>${hurried}<script type="module">
      import { LikeCounter } from '${site.gateway}/like-counter.js'
      window.totals = Array(10).fill(null)
      totals.forEach((_, nth) => new LikeCounter('${site.gateway}').follow('${site.id}', ({ total }) => (totals[nth] = total)))
    </script>`)
    await site.until('[window.totals, frames[0].ranked].flat()', Array(20).fill(0))
    await site.like('ann')
    await site.until('[totals, frames[0].ranked].flat()', Array(20).fill(1))
    await eventually(() => open.size).toBe(5)
  })

  test("under a site's service worker, each stream ends with its page", async () => {
    await installWorker()
    const open = openStreams()
    for (let page = 1; page <= 7; page++) { // a browser has six connections to a server
      await site.open('user')
      await eventually(() => [streamRequests().length, open.size]).toEqual([page, 1])
    }
    await site.click()
    await site.counts(1)
    await site.visit('')
    await eventually(() => open.size).toBe(0)
  })

  test('under a service worker, counts arrive over the stream, and a broken stream is replaced', async () => {
    await installWorker()
    const open = openStreams()
    await site.open('guest', hurried + site.button)
    const watch = site.fault!
    site.fault = (request, answer) => answering(/^GET \/totals\?/, 503)(request, answer) || watch(request, answer)
    await site.like('ann')
    await site.shows('1')
    for (const answer of open) answer.destroy()
    await site.like('bob')
    await site.shows('2')
  })

  test('a stream from before the service worker does not reconnect through it', async () => {
    const open = openStreams()
    site.worker = networkFirst
    await site.open('guest', hurried + site.button)
    await site.tab.run(`navigator.serviceWorker.register('/worker.js').then(() => 0)`)
    await site.until('!!navigator.serviceWorker.controller', true)
    await eventually(() => [...open].some(({ headersSent }) => headersSent)).toBe(true)
    for (const answer of open) answer.destroy()
    await eventually(() => [streamRequests().length, open.size]).toEqual([2, 1])
    await site.visit('')
    await eventually(() => open.size).toBe(0)
  })

  test('under a service worker, a button works with a gateway or CDN that takes only GET', async () => {
    await installWorker()
    site.fault = answering(/^POST .*\/stream/, 405)
    await worksWithoutStream()
    expect(streamRequests().filter((request) => request.startsWith('GET'))).toEqual([])
  })

  test('a button works while the gateway has too many clients', async ({ onTestFinished }) => {
    const crowd: Response[] = []
    onTestFinished(async () => void (await Promise.all(crowd.map(({ body }) => body!.cancel()))))
    await eventually(async () => {
      crowd.push(await fetch(`${site.gateway}/totals/stream?ids=other`))
      return [crowd.filter(({ ok }) => ok).length, crowd.at(-1)!.status]
    }).toEqual([clients, 503])
    site.requests.length = 0
    await worksWithoutStream()
  })

  test('a button works while its address has too many clients', async () => {
    site.fault = answering(/\/stream/, 429)
    await worksWithoutStream()
  })
})
