import { describe, expect } from 'vitest'
import { asOf, card, cell, earlyInWindows, eventually, finished, generator, lamps, ledger, paste, plan, ready, running, send, sentAll, total } from './sight'
import { storiesWith } from './story'
import { pane } from './world'

// Each test is named after a mistake of the project's original page, and checks that the present page avoids it.

const test = storiesWith(8)
const only = (row: number[]) => [row, ...Array.from({ length: 7 }, () => Array(10).fill(0))]

describe('mistakes of the original page that must not return', () => {
  // This test runs first and alone. Without the API, the page shows only the six most liked videos, so the videos
  // of other tests could push this test's video off the page.
  test('the page is blank when the API is down', { concurrent: false }, async ({ here }) => {
    const first = here.ids[0]!
    const page = await here.open()
    await page.route(`${here.apiUrl}/**`, (route) => route.abort('connectionrefused'))
    await page.goto(here.origin)
    await eventually(() => lamps(page)).toContain('No API, retrying')
    expect(await page.locator('main').innerText()).toContain('Likes, counted as they arrive')
    // The page shows other people's likes, although it cannot get the videos' titles from the API.
    await eventually(async () => {
      await here.like(first, 1) // every try sends a like, because each window starts with an empty ranking
      return page.locator('.card').count()
    }).toBeGreaterThan(0)
    await eventually(() => total(page, first)).toBeGreaterThan(0)
  })

  test('the socket gives up after one failed try, and the page does not show the failure', async ({ here }) => {
    const page = await here.open()
    let tries = 0
    let shown = false
    await page.route(/\/videos\/likes/, (route) => route.abort()) // only the socket can bring counts
    await page.route(/\/videos\/trending/, (route) => (shown ? route.continue() : route.abort())) // "Live" needs the ranking too
    await page.routeWebSocket(/socket\.io/, (socket) => {
      tries++
      if (tries <= 3 || !shown) void socket.close()
      else socket.connectToServer()
    })
    await page.goto(here.origin)
    await eventually(() => lamps(page)).toContain('Not live, reconnecting')
    shown = true
    await ready(page)
    expect(tries).toBeGreaterThan(3)
  })

  test('after a reconnect, the page does not watch its videos again', async ({ here }) => {
    const first = here.ids[0]!
    const page = await here.visit()
    await ready(page)
    const before = (await total(page, first)) ?? 0
    await page.evaluate(() => dispatchEvent(new Event('offline')))
    await eventually(() => lamps(page)).toMatch(asOf)
    await ready(page)
    await here.like(first, 1)
    await eventually(() => total(page, first)).toBe(before + 1)
  })

  test('the addresses of the API and the gateway are compiled into the page', async ({ here }) => {
    // The page works on unusual ports, and under the name localhost as well as 127.0.0.1.
    const page = await here.open()
    const asked = new Set<string>()
    page.on('request', (request) => asked.add(new URL(request.url()).origin))
    const origin = here.origin.replace('127.0.0.1', 'localhost')
    const answers = await fetch(`${origin}/config.json`).then((r) => r.ok, () => false)
    const there = answers ? origin : here.origin
    await page.goto(there)
    await ready(page)
    const api = new URL(here.apiUrl)
    api.hostname = new URL(there).hostname
    expect([...asked].filter((o) => o.startsWith('http') && !o.startsWith('blob'))).toEqual(
      expect.arrayContaining([there, api.origin]),
    )
    expect([...asked].every((o) => [there, api.origin, 'null'].includes(o)), [...asked].join(' ')).toBe(true)
  })

  test('running counts never fall to zero after the likes have stopped', async ({ here }) => {
    const second = here.ids[1]!
    const page = await here.visit()
    await ready(page)
    await earlyInWindows()
    await here.like(second, 3)
    await eventually(() => running(page, second, 2)).toBe(3)
    for (const row of [0, 1, 2]) await eventually(() => running(page, second, row)).toBe(0)
  })

  test('the button stops showing "Wait" too early, so a second click sends the plan twice', async ({ here }) => {
    const first = here.ids[0]!
    const page = await here.visit()
    await ready(page)
    const sender = await generator(page)
    const before = (await total(page, first)) ?? 0
    await plan(sender, only([5, 5, 5, 5, 5, 5, 5, 5, 5, 5]))
    const minute = () => card(page, first).locator('[data-row="0"] p.bounds').innerText()
    const loaded = await minute()
    await eventually(async () => (await minute()) !== loaded).toBe(true) // click long after the page has loaded
    await send(sender).dblclick()
    expect(await send(sender).innerText()).toBe('Wait')
    expect(await send(sender).isDisabled()).toBe(true)
    await eventually(() => ledger(sender, 'sent')).toBeGreaterThan(10)
    expect(await send(sender).innerText(), 'the button shows "Wait" for as long as the plan runs').toBe('Wait')
    await sentAll(sender, 50)
    expect(await send(sender).innerText()).toBe('Send likes')
    await eventually(() => total(page, first)).toBe(before + 50)
  })

  test('edits to a running plan are silently ignored', async ({ here }) => {
    const first = here.ids[0]!
    const page = await here.visit()
    await ready(page)
    const sender = await generator(page)
    const before = (await total(page, first)) ?? 0
    await plan(sender, only([2, 2, 2, 2, 2, 2, 2, 2, 2, 100]))
    await send(sender).click()
    await eventually(() => sender.getByRole('button', { name: 'Stop', disabled: false }).count()).toBe(1)
    await cell(sender, 0, 9).fill('7')
    await sender.keyboard.press('Enter')
    expect(await sender.locator('.plan-note').innerText()).toBe('The running plan now has 7 for window 10 of “\u2068Stream processing made simple\u2069”.')
    await eventually(() => cell(sender, 0, 0).isEditable()).toBe(false) // the cell's window has ended
    await sentAll(sender, 25)
    await eventually(() => total(page, first)).toBe(before + 25)
  })

  test('a cell of the plan stores `abc` as NaN, and accepts −5 and 100001', async ({ here }) => {
    const page = await here.visit({}, 'generate')
    await ready(page)
    const value = await cell(page, 0, 0).inputValue()
    for (const [typed, word] of [['abc', 'Whole numbers only'], ['-5', 'Not below 0'], ['100001', 'At most 100,000'], ['1.5', 'Whole numbers only']] as const) {
      await cell(page, 0, 0).fill(typed)
      expect(await page.locator('.word').innerText()).toContain(word)
      expect(await cell(page, 0, 0).getAttribute('aria-invalid')).toBe('true')
      await page.keyboard.press('Tab')
      expect(await cell(page, 0, 0).inputValue(), typed).toBe(value)
      // The message appears next to the cell.
      expect(await page.locator('.plan-minute:has([data-cell="0.0"]) .word').innerText()).toContain(`was not saved: the cell keeps the value ${value}. ${word}`)
    }
    expect(await page.locator('.plan').innerText()).not.toContain('NaN')
    // The whole message is visible, even on a narrow screen.
    await page.setViewportSize({ width: 390, height: 844 })
    for (const minute of [0, 1, 2, 3, 4, 5, 9]) {
      await cell(page, 2, minute).fill('abc')
      const word = await page.locator(`.plan-minute:has([data-cell="2.${minute}"]) .word`).boundingBox()
      expect(word!.x, `minute ${minute + 1}`).toBeGreaterThanOrEqual(0)
      expect(word!.x + word!.width, `minute ${minute + 1}`).toBeLessThanOrEqual(390)
      await page.keyboard.press('Escape')
    }
    await page.setViewportSize({ width: 1600, height: 1000 })
    await cell(page, 0, 0).fill('abc')
    await page.keyboard.press('Tab')
    expect(await page.locator('.word').count()).toBe(1)
    // The next edit, in any cell, removes the message.
    await cell(page, 1, 3).fill('12')
    await page.keyboard.press('Tab')
    expect(await page.locator('.word').count()).toBe(0)
  })

  test('the likes of a minute are sent at one instant, instead of being spread over the minute', async ({ here }) => {
    const page = await here.open()
    await page.clock.install()
    await page.goto(`${here.origin}/generate`)
    await ready(page)
    let sent = 0
    let now = 0
    let most = 0
    await page.route(`${here.apiUrl}/videos/*/likes`, async (route) => {
      sent++
      most = Math.max(most, ++now)
      const response = await route.fetch()
      now--
      await route.fulfill({ response })
    })
    await plan(page, only([40, 16, 0, 0, 0, 0, 0, 0, 0, 0]))
    // The test itself advances the page's clock, an eighth of a pane at a time, so that the result does not
    // depend on the speed of the machine.
    await page.clock.pauseAt(Date.now() + 10_000)
    await send(page).click()
    await page.clock.runFor(100) // before it sends, the page waits to see whether another tab also starts a plan
    await eventually(() => page.getByRole('button', { name: 'Stop', disabled: false }).count()).toBe(1)
    for (const each of [5, 2]) {
      for (let eighth = 1; eighth <= 8; eighth++) {
        const want = sent + each
        await page.clock.runFor(pane / 8)
        await eventually(() => sent).toBe(want)
      }
    }
    await eventually(() => now).toBe(0)
    expect(most, 'requests at a time').toBeLessThanOrEqual(6)
  })

  test('failures are reported only in the console', async ({ here }) => {
    const first = here.ids[0]!
    const page = await here.visit()
    await ready(page)
    const sender = await generator(page)
    await page.context().route('**/likes', (route) =>
      route.fulfill({ status: 503, headers: { 'retry-after': '1', 'access-control-allow-origin': '*' }, contentType: 'application/problem+json', body: '{"detail":"Kafka is asleep"}' }),
    )
    await card(page, first).getByRole('button', { name: /^Like/ }).click()
    await eventually(() => card(page, first).innerText()).toContain('Not confirmed yet: Kafka is asleep.')
    await plan(sender, only([5, 5, 5, 5, 5, 5, 5, 5, 5, 5]))
    await send(sender).click()
    await eventually(() => sender.locator('.failures').innerText()).toMatch(/failed tr(y|ies)[^]*Kafka is asleep/)
    await sender.getByRole('button', { name: 'Stop' }).click()
    await eventually(() => sender.locator('.run-state').innerText()).toContain('Stopped')
    await page.context().unroute('**/likes')
    await eventually(() => card(page, first).locator('.like-failed').count()).toBe(0)
  })

  test('the page is unusable at a width of 390 px, by keyboard, or with eight videos', async ({ here }) => {
    const page = await here.visit({ viewport: { width: 390, height: 844 }, hasTouch: true })
    await ready(page)
    await eventually(() => page.locator('.card').count()).toBe(8)
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390)
    const small = () => page.locator('button:visible:not(.link), .plan-minute input').evaluateAll((all) =>
      all.map((e) => e.getBoundingClientRect()).filter((r) => r.height < 24 || r.width < 24).length,
    )
    expect(await small(), 'targets below 24 px').toBe(0)
    // The Tab key reaches the skip link first, and then the other controls.
    await page.keyboard.press('Tab')
    expect(await page.evaluate(() => document.activeElement?.textContent)).toBe('Skip to the videos')
    await page.keyboard.press('Enter')
    const less = page.getByRole('button', { name: 'Show one video less' })
    await eventually(async () => {
      await page.keyboard.press('Tab')
      return less.evaluate((e) => e === document.activeElement)
    }).toBe(true)
    await page.keyboard.press('Enter')
    await eventually(() => page.locator('.card').count()).toBe(7)
    for (let i = 0; i < 6; i++) await less.press('Enter')
    expect(await page.locator('.card').count()).toBe(1)
    expect(await less.isDisabled(), 'the last video cannot be hidden').toBe(true)
    await page.getByRole('button', { name: 'all', exact: true }).press('Enter')
    expect(await page.locator('.card').count(), 'the button "all" shows all eight videos').toBe(8)
    await page.getByRole('link', { name: 'Like generator' }).press('Enter')
    await eventually(() => cell(page, 7, 9).count()).toBe(1)
    expect(await small(), 'targets below 24 px').toBe(0)
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390)
    await cell(page, 7, 9).focus()
    await page.keyboard.type('3')
    await page.keyboard.press('Shift+Enter')
    expect(await cell(page, 7, 9).inputValue()).toBe('3')
    await paste(page, '8')
    expect(await cell(page, 6, 9).inputValue()).toBe('8')
  })

  test('tumbling windows are labelled as if they were sliding windows', async ({ here }) => {
    const first = here.ids[0]!
    const page = await here.visit()
    await ready(page)
    expect(await page.locator('.now').innerText()).toContain('They tumble')
    const window = card(page, first).locator('[data-row="1"]')
    expect(await window.locator('h4').innerText()).toBe('10 s')
    // A card shows when a window ends. The test's windows are short, so these times include seconds.
    // The top of the page also shows when it begins, and how much time is left in it.
    await eventually(() => page.locator('.lane[data-row="1"]').innerText()).toMatch(/\d+ s left/)
    expect(await window.innerText()).toMatch(/to \d\d:\d\d:\d0/)
    expect(await page.locator('.lane[data-row="1"]').innerText()).toMatch(/\d\d:\d\d:\d0–(\d\d:)?\d0/)
    expect(await page.locator('body').innerText()).not.toMatch(/last (1|5|10) min/i)
    expect(await finished(page, first, 1)).not.toBeUndefined()
  })
})
