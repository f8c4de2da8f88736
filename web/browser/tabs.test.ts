import { expect } from 'vitest'
import { cell, eventually, generator, ledger, plan, ready, send, sentAll, total } from './sight'
import { storiesWith } from './story'

// These tests use two tabs of one browser. The tabs share the browser's storage.

const test = storiesWith(3)
const quiet = Array(10).fill(0)

test('while one tab sends a plan, a second tab must wait; after the first tab has crashed, the second tab can send', async ({ here }) => {
  const list = await here.visit()
  await ready(list)
  const [one, two] = [await generator(list), await generator(list)]
  // Each tab likes its own video, since nobody knows how many likes the first tab sends before it crashes.
  await two.bringToFront()
  await plan(two, [quiet, Array(10).fill(3), quiet])
  await one.bringToFront()
  await plan(one, [Array(10).fill(3), quiet, quiet])
  await send(one).click()
  await eventually(() => ledger(one, 'sent')).toBeGreaterThan(2)
  await eventually(() => send(two).innerText()).toBe('Wait')
  expect(await send(two).isDisabled()).toBe(true)
  await eventually(() => two.locator('.run-state').innerText()).toMatch(/Another tab is sending a plan · \d+ of 30 likes sent/)
  // The tab that is sending crashes.
  const crash = await one.context().newCDPSession(one)
  void crash.send('Page.crash').catch(() => undefined)
  await eventually(() => send(two).innerText()).toBe('Send likes')
  await send(two).click()
  await sentAll(two, 30)
  await eventually(() => total(list, here.ids[1]!)).toBe(30)
})

test('if a tab is duplicated while it sends a plan, the duplicate does not send the plan again', async ({ here }) => {
  const one = await here.visit({}, 'generate')
  await ready(one)
  await plan(one, [Array(10).fill(4), quiet, quiet])
  await send(one).click()
  await eventually(() => ledger(one, 'sent')).toBeGreaterThan(5)
  const kept = await one.evaluate(() => ({ ...sessionStorage }))
  expect(kept['run'], 'the run is saved in sessionStorage').toBeDefined()
  const two = await one.context().newPage()
  await two.addInitScript((kept) => { if (!sessionStorage.length) Object.assign(sessionStorage, kept) }, kept)
  await two.goto(one.url())
  await eventually(() => two.locator('.run-state').innerText()).toContain('Another tab is sending a plan')
  await sentAll(one, 40)
  await eventually(() => two.locator('.run-state').innerText()).toContain('The plan has 40 likes')
  expect(await two.getByRole('button', { name: 'Continue', disabled: false }).count()).toBe(0)
  expect(await cell(two, 0, 0).inputValue(), 'the duplicate keeps the numbers of the plan').toBe('4')
})

test('all tabs show the same number of videos', async ({ here }) => {
  const one = await here.visit()
  const two = await one.context().newPage()
  await two.goto(here.origin)
  await Promise.all([ready(one), ready(two)])
  await one.getByRole('button', { name: 'Show one video less' }).click()
  await eventually(() => two.locator('.card').count()).toBe(2)
})
