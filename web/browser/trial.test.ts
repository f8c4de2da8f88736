// The page of `make run`, with its defaults but for shorter windows.

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test, type TestContext } from 'vitest'
import { Clone } from './demo'
import { card, cell, eventually, lamps, ledger, paste, ready, send, sentAll, settled, total } from './sight'
import { launch, patience, shortPanes } from './world'

let browser: Browser
beforeAll(async () => void (browser = await launch()))
afterAll(() => browser?.close())

async function start(onTestFinished: TestContext['onTestFinished']) {
  const clone = new Clone(onTestFinished)
  const run = await clone.make('run', shortPanes)
  await run.ready()
  const page = await browser.newPage({ permissions: ['clipboard-read', 'clipboard-write'] })
  onTestFinished(() => page.close())
  page.setDefaultTimeout(patience)
  const addresses = { COUNTER_API_ADDR: run.api, COUNTER_GATEWAY_ADDR: new URL(run.origin).host }
  const restart = (settings = {}) => clone.make('run', { ...shortPanes, ...addresses, ...settings })
  const like = (id: string) => eventually(async () => (await fetch(`http://${run.api}/videos/${id}/likes`, { method: 'POST', headers: { 'Idempotency-Key': id } })).status).toBe(200)
  return { clone, run, page, restart, like }
}

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const totals = async (page: Page) => (await page.locator('.card [data-total]').allTextContents()).map(Number)

test('a user sends a plan, stops, plans again, and sees exactly those likes counted', { concurrent: false }, async ({ onTestFinished }) => {
  const { run, page } = await start(onTestFinished)
  await page.goto(run.origin)
  await ready(page)
  await page.getByRole('link', { name: 'Like generator' }).click()
  await press(page, 'Clear')
  await cell(page, 0, 0).fill('4')
  await send(page).click()
  await eventually(() => cell(page, 0, 0).isEditable()).toBe(false)
  await eventually(() => ledger(page, 'sent')).toBe(4)
  await press(page, 'Stop')
  await eventually(() => ledger(page, 'counted')).toBe(4)
  await page.reload()
  await cell(page, 0, 0).focus()
  await paste(page, '1,000\n2,000\n')
  await eventually(() => page.locator('.plan-sums .plan-all').innerText()).toBe('3,000')
  await paste(page, '2\t\t3\n\t6\n')
  await send(page).click()
  await sentAll(page, 11)
  for (const name of ['2 s', '10 s', '20 s']) {
    await page.locator('.ledger').getByRole('radio', { name }).check()
    expect(await settled(page), name).toEqual([11, 11, 11])
  }
  await page.getByRole('link', { name: 'All videos' }).click()
  await eventually(() => totals(page)).toEqual([9, 6, 0])
})

test('a liked id keeps its card once it has left "Most liked"', { concurrent: false }, async ({ onTestFinished }) => {
  const { run, page, like } = await start(onTestFinished)
  await like('cat')
  const ranked = async () => (await fetch(`${run.origin}/videos/trending?window=10min`)).text()
  await eventually(ranked).toContain('cat')
  await eventually(async () => (await ranked()).includes('cat')).toBe(false)
  await like('dog')
  await eventually(ranked).toContain('dog')
  await page.goto(run.origin)
  await eventually(() => total(page, 'cat')).toBe(1)
})

test('an open page follows a server that returns empty, and then private', { concurrent: false }, async ({ onTestFinished }) => {
  const { clone, run, page, restart } = await start(onTestFinished)
  await page.goto(run.origin)
  await ready(page)
  const first = card(page, (await page.locator('.card').first().getAttribute('data-video'))!)
  await first.getByRole('button').click()
  await eventually(() => first.locator('[data-row="2"] [data-finished]').innerText()).toMatch(/^1/)
  await run.stop()
  await eventually(() => lamps(page)).toContain('No API')
  rmSync(join(clone.dir, 'data'), { recursive: true })
  const empty = await restart()
  await eventually(() => totals(page)).toEqual([0, 0, 0])
  expect(await first.locator('[data-finished]').allInnerTexts()).not.toContainEqual(expect.stringMatching(/^1/))
  await eventually(() => first.getByRole('button').getAttribute('aria-pressed')).toBe('false')

  await empty.stop()
  await restart({ COUNTER_LISTINGS: 'private', COUNTER_API_KEYS: `owner:${'0'.repeat(64)}` })
  await page.getByLabel('Read-only key').waitFor()
  await eventually(() => page.evaluate(() => localStorage.getItem('videos'))).toBe(null)
})
