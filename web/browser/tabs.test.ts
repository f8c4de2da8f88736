import { expect } from 'vitest'
import { cell, eventually, generator, ledger, plan, ready, send, sentAll, total } from './sight'
import { storiesWith } from './story'

// These tests use two tabs of one browser. The tabs share the browser's storage.

const test = storiesWith(3)
const quiet = Array(10).fill(0)

test('a plan runs in one tab: the other waits, and sends once the first has gone', async ({ here }) => {
  const first = here.ids[0]!
  const list = await here.visit()
  await ready(list)
  const [one, two] = [await generator(list), await generator(list)]
  for (const page of [one, two]) {
    await page.bringToFront()
    await plan(page, [Array(10).fill(3), quiet, quiet])
  }
  await one.bringToFront()
  await send(one).click()
  await eventually(() => ledger(one, 'sent')).toBeGreaterThan(2)
  await eventually(() => send(two).innerText()).toBe('Wait')
  expect(await send(two).isDisabled()).toBe(true)
  await eventually(() => two.locator('.run-state').innerText()).toMatch(/Another tab sends its plan · \d+ of 30 likes sent/)
  // The tab that is sending crashes.
  const crash = await one.context().newCDPSession(one)
  void crash.send('Page.crash').catch(() => undefined)
  await eventually(() => send(two).innerText()).toBe('Send likes')
  const before = (await total(list, first))!
  await send(two).click()
  await sentAll(two, 30)
  await eventually(() => total(list, first)).toBe(before + 30)
})

test('a copy of a tab that is sending a plan does not send it, too', async ({ here }) => {
  const one = await here.visit({}, 'generate')
  await ready(one)
  await plan(one, [Array(10).fill(4), quiet, quiet])
  await send(one).click()
  await eventually(() => ledger(one, 'sent')).toBeGreaterThan(5)
  const kept = await one.evaluate(() => ({ ...sessionStorage }))
  expect(kept['run'], 'a run is kept').toBeDefined()
  const two = await one.context().newPage()
  await two.addInitScript((kept) => { if (!sessionStorage.length) Object.assign(sessionStorage, kept) }, kept)
  await two.goto(one.url())
  await eventually(() => two.locator('.run-state').innerText()).toContain('Another tab sends its plan')
  await sentAll(one, 40)
  await eventually(() => two.locator('.run-state').innerText()).toContain('The plan has 40 likes')
  expect(await two.getByRole('button', { name: 'Continue' }).count()).toBe(0)
  expect(await cell(two, 0, 0).inputValue(), 'the numbers are its own').toBe('4')
})

test('how many videos are shown is the same in all tabs', async ({ here }) => {
  const one = await here.visit()
  const two = await one.context().newPage()
  await two.goto(here.origin)
  await Promise.all([ready(one), ready(two)])
  await one.getByRole('button', { name: 'Show one video less' }).click()
  await eventually(() => two.locator('.card').count()).toBe(2)
})
