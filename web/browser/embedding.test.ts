import { createServer, request, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Page } from 'playwright-core'
import { afterAll, expect } from 'vitest'
import { eventually } from './sight'
import { storiesWith } from './story'

// These tests put <like-counter> into difficult surroundings: strict pages, frames and a broken network.

const test = storiesWith(2)

const stops: (() => void)[] = []
afterAll(() => stops.forEach((stop) => stop()))

/** Starts a server, and returns its origin. */
async function serve(answer: RequestListener): Promise<string> {
  const server = createServer(answer)
  stops.push(() => server.close().closeAllConnections())
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const script = (gateway: string) => `<script type="module" src="${gateway}/like-counter.js"></script>`
const shown = (page: Page) => page.locator('like-counter').evaluateAll((all) => all.map((e) => e.shadowRoot?.textContent))

test('on a strict page, ids that are paths or have commas are counted, and a bad id fails alone', async ({ here }) => {
  const ids = ['/blog/文章/?a=1&b=%2F#c+d', `${here.ids[0]},${here.ids[1]}`, `/${'文'.repeat(43)}/`, here.ids[0]!]
  const html = ids.map((id) => `<like-counter video="${id.replace('&', '&amp;')}"></like-counter>`).join('')
  const site = await serve((_, answer) => {
    answer.writeHead(200, {
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': `default-src 'none'; script-src ${here.origin}; connect-src ${here.origin}; ` +
        "require-trusted-types-for 'script'; trusted-types 'none'",
      'cross-origin-embedder-policy': 'require-corp',
      'cross-origin-opener-policy': 'same-origin',
    })
    answer.end(`<!doctype html>${script(here.origin)}${html}`)
  })
  const page = await here.open()
  const logged: string[] = []
  page.on('console', (message) => logged.push(message.text()))
  page.on('pageerror', (error) => logged.push(error.message))
  await page.goto(site)
  await eventually(() => shown(page)).toEqual(['0 likes', '0 likes', '–', '0 likes'])
  await here.like(encodeURIComponent(ids[0]!), 1)
  await here.like(encodeURIComponent(ids[1]!), 2)
  await eventually(() => shown(page)).toEqual(['1 like', '2 likes', '–', '0 likes'])
  expect(await page.locator('like-counter[error]').getAttribute('error')).toMatch(/131 bytes.*128/)
  expect(logged).toEqual([expect.stringMatching(/131 bytes/)])
  expect(await page.locator('svg path').first().evaluate((e) => getComputedStyle(e).fill)).toBe('rgb(214, 51, 108)')
})

test('eight frames of an insecure page all update, and leave a connection free', async ({ here }) => {
  const gateway = here.origin.replace('127.0.0.1', 'likes.example')
  const frame = await here.site(`<!doctype html>${script(gateway)}<like-counter video="${here.ids[0]}"></like-counter>`)
  const frames = Array.from({ length: 8 }, (_, i) => `<iframe src="${frame}" ${i > 5 ? 'sandbox="allow-scripts"' : ''}></iframe>`)
  const page = await here.open()
  const streaming = new Set<unknown>()
  page.on('request', (asked) => asked.url().includes('/stream') && streaming.add(asked.frame()))
  await page.goto((await here.site(frames.join('').replaceAll('127.0.0.1', 'blog.example'))).replace('127.0.0.1', 'blog.example'))
  const counts = () => Promise.all(page.mainFrame().childFrames().map((each) => each.locator('[part=count]').textContent()))
  await eventually(counts).toEqual(Array(8).fill('0'))
  await here.like(here.ids[0]!, 3)
  await eventually(counts).toEqual(Array(8).fill('3'))
  expect(streaming.size).toBe(1)
  expect(await page.evaluate(async (url) => (await fetch(url)).status, `${gateway}/videos/likes?ids=cat`)).toBe(200)
})

test('a stream that dies silently is marked as stale and opened again', async ({ here }) => {
  // The relay sends heartbeats of its own, since the gateway's are too far apart for a test.
  const streams: (() => void)[] = [] // each function silences one stream
  let down = false
  const relay = await serve((asked, answer) => {
    if (down) return void answer.destroy()
    const passed = request(here.origin + asked.url, { headers: asked.headers }, (got) => {
      got.pipe(answer.writeHead(got.statusCode!, got.headers))
      if (!asked.url!.includes('heartbeat=1')) return
      const beat = () => answer.write('event: heartbeat\ndata: {"every":1000}\n\n')
      const beats = setInterval(beat, 200)
      answer.on('close', () => clearInterval(beats))
      streams.push(() => {
        clearInterval(beats)
        got.unpipe(answer)
        beat()
      })
    })
    passed.on('error', () => answer.destroy()).end()
    answer.on('close', () => passed.destroy())
  })
  const page = await here.open()
  await page.goto(await here.site(`<!doctype html>${script(relay)}<like-counter video="${here.ids[0]}"></like-counter>`))
  await here.like(here.ids[0]!, 1)
  await eventually(() => shown(page)).toEqual(['1 like'])
  await eventually(() => streams.length).toBeGreaterThan(0)
  down = true
  for (const silence of streams.splice(0)) silence()
  await here.like(here.ids[0]!, 2)
  await eventually(() => page.locator('like-counter[stale]').count()).toBe(1)
  down = false
  await eventually(() => streams.length).toBeGreaterThan(0)
  await eventually(() => shown(page)).toEqual(['3 likes'])
  await eventually(() => page.locator('like-counter[stale]').count()).toBe(0)
})
