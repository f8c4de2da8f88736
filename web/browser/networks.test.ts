import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { asOf, eventually, finished, lamps, ready, total } from './sight'
import { storiesWith } from './story'

// These tests imitate networks and proxies that block some of the connections that the page uses.

const test = storiesWith(3)

/** Refuses Socket.IO, over WebSocket and over polling, for as long as `refused` returns true. */
async function refuseSocketIO(page: Page, refused = () => true): Promise<void> {
  await page.routeWebSocket(/socket\.io/, (socket) => void (refused() ? socket.close() : socket.connectToServer()))
  await page.route(/socket\.io/, (route) => (refused() ? route.fulfill({ status: 403 }) : route.continue()))
}

/** Records each text that the status lamps show from now on. Call the returned function to read the texts. */
async function watchLamps(page: Page): Promise<() => Promise<string[]>> {
  const seen = await page.locator('.connections').evaluateHandle((lamps) => {
    const texts = [lamps.textContent]
    new MutationObserver(() => texts.push(lamps.textContent)).observe(lamps, { subtree: true, characterData: true, childList: true })
    return texts
  })
  return () => seen.jsonValue()
}

test('without Socket.IO, counts come as server-sent events; a gateway that hangs is noticed', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.open()
  await refuseSocketIO(page)
  await page.goto(here.origin)
  await ready(page)
  await page.route(/videos\/likes\?/, (route) => route.abort()) // now counts can arrive only through the stream
  await here.like(first, 2)
  await eventually(() => total(page, first)).toBe(2)
  await page.unroute(/videos\/likes\?/)
  here.gateway.freeze()
  await eventually(() => lamps(page)).toMatch(asOf)
  here.gateway.thaw()
  await ready(page)
})

test('a stream that dies without a sign is noticed, and replaced', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.open()
  await refuseSocketIO(page)
  await page.addInitScript(() => {
    // After the event "cut", the open streams drop all their events. They still look open.
    window.EventSource = class extends EventSource {
      constructor(url: string | URL) {
        super(url)
        const events = ['feed_state', 'live_counts', 'live_aggregations_1', 'live_aggregations_5', 'live_aggregations_10']
        let cut = false
        window.addEventListener('cut', () => (cut = true))
        for (const event of events) this.addEventListener(event, (e) => cut && e.stopImmediatePropagation())
      }
    }
  })
  await page.goto(here.origin)
  await ready(page)
  await here.like(first, 1)
  await eventually(() => total(page, first)).toBe(1)
  const shown = await watchLamps(page)
  await page.evaluate(() => dispatchEvent(new Event('cut')))
  await here.like(first, 2)
  await eventually(() => total(page, first)).toBe(3)
  await ready(page)
  expect((await shown()).join()).toContain('Updated every 2 s')
  await page.route(/videos\/likes\?/, (route) => route.abort()) // now counts can arrive only through the stream
  await here.like(first, 1)
  await eventually(() => total(page, first)).toBe(4)
})

test('without Socket.IO and streams, the page polls for counts until Socket.IO works again', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.open()
  let refused = true
  await refuseSocketIO(page, () => refused)
  await page.route(/\/stream\?/, (route) => route.fulfill({ status: 403 }))
  await page.goto(here.origin)
  await eventually(() => lamps(page)).toMatch(/^Updated every 2 s\s+Accepting likes$/)
  await here.like(first, 1)
  await eventually(() => total(page, first)).toBe(1)
  await eventually(() => finished(page, first, 1)).toBe(1)
  refused = false
  await ready(page)
  await page.route(/videos\/likes\?/, (route) => route.abort())
  await here.like(first, 1)
  await eventually(() => total(page, first)).toBe(2)
})

test('after the computer has slept, the socket looks open but is dead: the page notices, and gets the likes that it missed', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.open()
  let dead = false
  await page.routeWebSocket(/socket\.io/, (socket) => {
    const server = socket.connectToServer()
    // Pings ('2') still get through, so that Socket.IO itself does not notice that the socket is dead.
    server.onMessage((message) => (dead && message !== '2') || socket.send(message))
  })
  // The page must become live through this socket. If the socket were slow to open, the page would use HTTP instead.
  await page.route(/socket\.io|\/videos\/likes/, (route) => (dead ? route.continue() : route.abort()))
  await page.goto(here.origin)
  await ready(page)
  const shown = await watchLamps(page)
  dead = true
  await here.like(first, 3)
  await page.clock.setSystemTime(Date.now() + 600_000)
  await eventually(() => total(page, first)).toBe(3)
  await ready(page)
  expect((await shown()).join()).toMatch(asOf)
})

test('the page of a video that gets no likes stays live', async ({ here }) => {
  const page = await here.open()
  let answers = 0
  page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => (answers += Number(/^43\d+\[\{"stale"/.test(String(payload))))))
  await page.route(/\/videos\/(likes|trending)/, (route) => route.abort()) // the page cannot fall back on polling
  await page.goto(`${here.origin}/v/${here.ids[0]!}`)
  await eventually(() => total(page, here.ids[0]!)).toBe(0)
  // The page regularly asks the gateway whether the counts are stale. The page must take each answer as a sign
  // that the connection works. Otherwise it would give up on the connection before the fourth answer.
  await eventually(() => answers).toBeGreaterThan(3)
  await eventually(() => lamps(page)).toMatch(/^Live\s/)
})

test('behind a proxy with a path prefix and no WebSockets, all views, <like-counter> and /docs work', async ({ here }) => {
  const first = here.ids[0]!
  const root = await here.proxy('/staff/likes')
  const page = await here.open()
  const outside: string[] = []
  page.on('request', (request) => [root, here.apiUrl].some((at) => request.url().startsWith(at)) || outside.push(request.url()))
  await page.goto(`${root}/`)
  await ready(page)
  await here.like(first, 2)
  await eventually(() => total(page, first)).toBe(2)
  await page.goto(`${root}/v/${first}`)
  await eventually(() => total(page, first)).toBe(2)
  await here.like(first, 1)
  await eventually(() => page.locator('like-counter').evaluate((e) => e.shadowRoot?.textContent)).toBe('3 likes')
  await eventually(() => page.locator('.share output').innerText()).toBe('3 likes')
  expect(await page.getByRole('textbox', { name: 'Live count' }).inputValue()).toContain(`src="${root}/like-counter.js"`)
  await page.getByRole('link', { name: 'all requests, events and topics' }).click()
  await eventually(() => page.locator('body').innerText()).toContain(`curl '${root}/videos/cat/likes'`)
  // The reference has the page's fonts and logo, and leads back.
  await eventually(() => page.evaluate(() => [...document.fonts].map(({ status }) => status))).toEqual(['loaded', 'loaded'])
  await eventually(() => page.locator('header img').evaluate((logo: HTMLImageElement) => logo.naturalWidth)).toBeGreaterThan(0)
  expect(await page.getByRole('link', { name: 'All videos' }).evaluate((link: HTMLAnchorElement) => link.href)).toBe(`${root}/`)
  await page.goto(`${root}/generate`)
  await ready(page)
  expect(outside).toEqual([])
})
