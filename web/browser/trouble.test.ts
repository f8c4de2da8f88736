import { expect } from 'vitest'
import { asOf, card, eventually, generator, lamps, ledger, plan, ready, send, sentAll, settled, total } from './sight'
import { storiesWith } from './story'
import { pane } from './world'

const test = storiesWith(3)
const quiet = Array(10).fill(0)

// This test runs first and alone, because it expects an empty page. Without the API, the page lists the most liked
// videos, and would therefore show the videos of other tests.
test('while the API is down, the page loads and shows failed likes; when the API returns, these likes are sent again', { concurrent: false }, async ({ here }) => {
  const first = here.ids[0]!
  await here.api.stop()
  const page = await here.open()
  const noise: string[] = []
  page.on('pageerror', (error) => noise.push(error.message))
  await page.goto(here.origin)
  await eventually(() => lamps(page)).toMatch(/Live\s+No API, retrying/)
  expect(await page.getByRole('heading', { level: 1 }).isVisible()).toBe(true)
  expect(await page.locator('.empty').innerText()).toContain('The page keeps trying')
  await here.api.start()
  await ready(page)
  await eventually(() => page.locator('.card').count()).toBe(3)

  // The API stops again, after the list has loaded.
  await here.api.stop()
  const before = (await total(page, first))!
  await card(page, first).getByRole('button', { name: /^Like/ }).click()
  await eventually(() => card(page, first).locator('.like-failed').innerText()).toContain(`Not confirmed yet: the API at ${here.apiUrl} does not answer;`)
  expect(await lamps(page)).toContain('No API, retrying')
  await page.reload()
  await eventually(() => page.locator('.card').count()).toBe(3)
  await here.api.start()
  await ready(page)
  // The like that failed before the reload is sent again without another click.
  await eventually(() => total(page, first)).toBe(before + 1)
  await eventually(() => card(page, first).locator('.like-failed').count()).toBe(0)
  expect(noise).toEqual([])
})

test('the API is unreachable for part of a plan: the failures are shown, and all likes are sent in the end', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.visit()
  await ready(page)
  const sender = await generator(page)
  await plan(sender, [Array(10).fill(10), quiet, quiet])
  await send(sender).click()
  await eventually(() => ledger(sender, 'sent')).toBeGreaterThan(5)
  // The following line blocks new requests, but does not interrupt those that are under way. So a like that fails
  // has certainly not reached the API.
  await sender.route(`${here.apiUrl}/**`, (route) => route.abort('connectionrefused'))
  await eventually(() => sender.locator('.failures').innerText()).toMatch(/failed tr(y|ies)[^]*does not answer[^]*Try now/)
  const failed = async () => Number.parseInt(await sender.locator('.failures').innerText(), 10)
  const before = await failed()
  await sender.locator('.failures').getByRole('button', { name: 'Try now' }).click()
  await eventually(failed).toBeGreaterThan(before)
  await sender.unroute(`${here.apiUrl}/**`)
  await sentAll(sender, 100)
  await eventually(() => total(page, first)).toBe(100)
  await eventually(() => ledger(sender, 'counted')).toBe(100)
})

test('the gateway restarts: the page marks its counts as stale, reconnects by itself and catches up', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.visit()
  await ready(page)
  const before = (await total(page, first))!
  await here.gateway.stop()
  await eventually(() => lamps(page)).toMatch(asOf)
  await here.like(first, 3)
  await card(page, first).getByRole('button', { name: /^Like/ }).click() // liking works even while no counts arrive
  await here.gateway.start()
  await ready(page)
  await eventually(() => total(page, first)).toBe(before + 4)
  await here.like(first, 2)
  await eventually(() => total(page, first)).toBe(before + 6)
  // The page also recovers when the gateway is killed.
  await here.gateway.stop('SIGKILL')
  await eventually(() => lamps(page)).toMatch(asOf)
  await here.gateway.start()
  await ready(page)
  await here.like(first, 1)
  await eventually(() => total(page, first)).toBe(before + 7)
})

test('if the gateway hangs for several windows, the page later gets the final count of each window', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.visit()
  await ready(page)
  const sender = await generator(page)
  await plan(sender, [Array(10).fill(4), quiet, quiet])
  await send(sender).click()
  // The gateway hangs for three panes, so some windows end while the page receives nothing.
  await eventually(() => total(page, first)).toBeGreaterThan(8)
  here.gateway.freeze()
  await page.waitForTimeout(3 * pane)
  here.gateway.thaw()
  await sentAll(sender, 40)
  expect(await settled(sender)).toEqual([40, 40, 40])
})

test('while the gateway hangs, the page shows how old its counts are and stops its countdowns; afterward it resumes', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.visit()
  await ready(page)
  await here.like(first, 2)
  await eventually(() => total(page, first)).toBe(2)
  here.gateway.freeze()
  await eventually(() => lamps(page)).toMatch(asOf)
  // At first the page reports that the gateway does not answer, and later that it has no connection.
  expect(await page.locator('.trouble').innerText()).toMatch(/The gateway does not answer|No connection to the gateway/)
  // An answer that the gateway sent before it froze may still change the time on the page. Wait for that answer.
  await page.waitForTimeout(pane)
  const top = page.locator('.now')
  const stands = await top.innerText()
  expect(stands, 'there is no countdown').not.toContain('left')
  expect(await page.locator('.window .state').allTextContents(), 'no window is labelled as closing').not.toContain('closing')
  await page.waitForTimeout(pane)
  expect(await lamps(page)).toMatch(asOf)
  expect(await top.innerText(), 'windows stand still').toBe(stands)
  expect(await total(page, first)).toBe(2)
  here.gateway.thaw()
  await ready(page)
  await eventually(() => top.innerText()).toContain('left') // the gateway may report stale counts once more
  await here.like(first, 1)
  await eventually(() => total(page, first)).toBe(3)
})

test.for([
  ['kafka', 'Kafka does not answer'],
  ['processors', 'the processors are down or lag behind'],
  ['something new', 'counts are out of date'],
] as const)('while the gateway reports stale counts with the reason "%s", the page shows their time and explains the reason', async ([reason, why], { here }) => {
  const page = await here.open()
  let sendState = (_: object) => {}
  await page.routeWebSocket(/socket\.io/, (socket) => {
    // The gateway's own reports would replace those of the test.
    socket.connectToServer().onMessage((message) => String(message).startsWith('42["feed_state"') || socket.send(message))
    sendState = (state) => socket.send(`42${JSON.stringify(['feed_state', state])}`)
  })
  await page.goto(here.origin)
  await ready(page)
  const at = new Date()
  at.setHours(12, 47, 2, 123)
  sendState({ stale: true, as_of: at.toISOString(), reason })
  await eventually(() => lamps(page)).toMatch(/Counts as of \d\d:\d\d:\d\d\s+Accepting likes/)
  expect(await page.locator('.trouble').innerText()).toContain(why)
  expect(await page.locator('.now').innerText()).not.toContain('left')
  sendState({ stale: false, as_of: new Date().toISOString() })
  await ready(page)
  await eventually(() => page.locator('.trouble').count()).toBe(0)
})

// This test runs alone, because it stops the Kafka broker that all tests of this file share.
test('while Kafka is down, the page shows how old its counts are; after the restart, counting continues from the old total', { concurrent: false }, async ({ here, world }) => {
  const first = here.ids[0]!
  const page = await here.visit()
  await ready(page)
  await here.like(first, 1)
  await eventually(() => total(page, first)).toBe(1)
  await world.kafka.stop()
  await eventually(() => lamps(page)).toMatch(asOf)
  // The processor stops before the broker does, so the page may first name the processors as the reason.
  await eventually(() => page.locator('.trouble').first().innerText()).toContain('Kafka does not answer')
  expect(await page.locator('.now').innerText()).not.toContain('left')
  expect(await total(page, first)).toBe(1)
  await page.reload() // a page that is loaded while Kafka is down also shows the stale counts
  await eventually(() => lamps(page)).toMatch(asOf)
  await eventually(() => total(page, first)).toBe(1)
  await world.kafka.start()
  await eventually(() => lamps(page)).toMatch(/^Live/)
  await card(page, first).getByRole('button', { name: /^Like/ }).click()
  await eventually(() => total(page, first)).toBe(2)
})

test('on a slow network, nothing is counted twice; while offline, the page marks its counts as stale', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.open()
  const network = await page.context().newCDPSession(page)
  await network.send('Network.emulateNetworkConditions', {
    offline: false, latency: 400, downloadThroughput: 50_000, uploadThroughput: 20_000,
  })
  await page.goto(here.origin, { timeout: 60_000 })
  await ready(page)
  await page.getByRole('link', { name: 'Like generator' }).click()
  await plan(page, [[4, 4, 4, 4, 4, 4, 4, 4, 4, 4], quiet, quiet])
  await send(page).click()
  await sentAll(page, 40)
  await page.getByRole('link', { name: 'All videos' }).click()
  await eventually(() => total(page, first)).toBe(40)
  await network.send('Network.emulateNetworkConditions', { offline: true, latency: 0, downloadThroughput: 0, uploadThroughput: 0 })
  await eventually(() => lamps(page)).toMatch(asOf)
  await network.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: -1 })
  await ready(page)
})

test('the page explains failures in plain words, instead of quoting a library or the browser', async ({ here }) => {
  const page = await here.open()
  await page.routeWebSocket(/socket\.io/, (socket) => void socket.close())
  await page.route(/socket\.io|\/videos\/(likes|trending)|\/history/, (route) => route.abort())
  await page.goto(`${here.origin}/v/${here.ids[0]!}`)
  const why = () => page.locator('.trouble span').first().innerText()
  await eventually(why).toBe('No connection to the gateway: it is not running, or the network does not reach it.')
  await eventually(() => page.locator('main').innerText()).toContain('These counts cannot be read: the gateway does not answer.')
  await page.context().setOffline(true)
  await eventually(why).toBe('No connection to the gateway: this device is offline.')
})
