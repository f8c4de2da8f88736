import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { bundle } from './bundle'
import { axeFindings } from './checks'
import { freePorts, Program } from './program'
import { card, eventually, ready, total } from './sight'
import { launch, patience } from './world'

// These tests run `standalone` as a trial, in which this machine may name any viewer.

const shots = new URL('../../dist/screens/', import.meta.url).pathname
const dir = mkdtempSync(join(tmpdir(), 'like-counter-'))
let browser: Browser
let standalone: Program
let origin: string

beforeAll(async () => {
  mkdirSync(shots, { recursive: true })
  const [kafka, api, gateway, admin] = await freePorts(4)
  origin = `http://127.0.0.1:${gateway}`
  standalone = new Program('standalone', admin!, {
    COUNTER_TRIAL: 'on',
    COUNTER_DATA_DIR: dir,
    COUNTER_KAFKA_ADDR: `127.0.0.1:${kafka}`,
    COUNTER_API_ADDR: `127.0.0.1:${api}`,
    COUNTER_GATEWAY_ADDR: `127.0.0.1:${gateway}`,
  })
  await standalone.start()
  browser = await launch()
})

afterAll(async () => {
  await browser?.close()
  await standalone?.stop()
  rmSync(dir, { recursive: true, force: true })
})

async function open(options: BrowserContextOptions = {}): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, reducedMotion: 'reduce', ...options })
  context.setDefaultTimeout(patience)
  return context.newPage()
}

/** Opens the page, and returns the id of a video. */
async function visit(page: Page, nth: number): Promise<string> {
  await page.goto(origin)
  await ready(page)
  return (await page.locator('.card').nth(nth).getAttribute('data-video'))!
}

const pressed = (page: Page, id: string) => card(page, id).locator('like-button:not([pending]) button').getAttribute('aria-pressed')

test('the page likes once per browser, remembers that, and passes axe', { concurrent: false }, async () => {
  const page = await open()
  const id = await visit(page, 0)
  const name = `Like ${await card(page, id).locator('h3').innerText()}`
  await card(page, id).getByRole('button', { name, exact: true, pressed: false }).press('Space')
  await eventually(() => pressed(page, id)).toBe('true')
  await eventually(() => total(page, id)).toBe(1)
  await visit(page, 0)
  await eventually(() => pressed(page, id)).toBe('true')
  expect(await axeFindings(page)).toEqual([])
  await page.screenshot({ path: `${shots}button-page.png` })

  await page.goto(`${origin}/v/${id}`)
  await page.getByRole('button', { name, exact: true, pressed: true }).click()
  await eventually(() => total(page, id)).toBe(0)
  await page.context().close()
})

test('on a dark phone without storage, the page likes, and shows a failure', { concurrent: false }, async () => {
  const page = await open({ viewport: { width: 390, height: 844 }, colorScheme: 'dark' })
  await page.addInitScript(() => Object.defineProperty(window, 'localStorage', { get: () => { throw new Error('blocked') } }))
  const id = await visit(page, 1)
  await card(page, id).getByRole('button').click()
  await eventually(() => total(page, id)).toBe(1)
  await page.route('**/viewers/*/likes/*', (route) => route.fulfill({ status: 403, json: {}, headers: { 'access-control-allow-origin': '*' } }))
  await eventually(async () => {
    await card(page, id).getByRole('button').click() // again, if a slow machine has missed the message
    await pressed(page, id)
    return card(page, id).getByRole('status').innerText()
  }).toBe('Not saved. Try again.')
  expect([await pressed(page, id), await axeFindings(page)]).toEqual(['true', []])
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390)
  await page.screenshot({ path: `${shots}button-page-phone.png` })
  await page.context().close()
})

test('in React, the hook and a translated element share a viewer, who lists and erases likes', { concurrent: false }, async () => {
  const app = `
    import { createElement as h, StrictMode } from 'react'
    import { createRoot } from 'react-dom/client'
    import { Viewer } from '../client/src/button'
    import { useLikeButton } from '../client/src/react'
    const viewer = (window.viewer = new Viewer({ name: 'zoë/1' }))
    function Own() {
      const { liked, total, toggle } = useLikeButton(viewer, 42)
      return h('button', { id: 'own', onClick: toggle }, liked + ' ' + total)
    }
    createRoot(document.body).render(h(StrictMode, null, h(Own), h('like-button', { video: 42, viewer, label: 'Mag ich' })))`
  const page = await open()
  await page.goto(`${origin}/licences.txt`) // any document of the gateway's origin
  await page.evaluate(`(() => { ${await bundle(app)} })()`)
  const own = () => page.locator('#own').innerText()
  await eventually(own).toBe('false 0')
  await page.locator('#own').click()
  await page.locator('like-button:not([pending])').getByRole('button', { name: 'Mag ich', pressed: true }).waitFor()
  await eventually(own).toBe('true 1')
  await eventually(() => page.evaluate('viewer.list()')).toEqual(expect.objectContaining({ likes: [{ id: '42', at: expect.any(String) }] }))
  await page.evaluate('viewer.erase()')
  await eventually(own).toBe('false 0')
  await eventually(() => page.evaluate('viewer.check(42)')).toEqual([])
  await page.context().close()
})
