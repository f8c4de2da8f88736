import { createHash, createHmac } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { freePorts, Program } from './program'
import { eventually, lamps, total } from './sight'
import { launch, patience } from './world'

// No view shows old figures as live, and each recovers by itself.

const key = 'counter_KEYOFTHISTEST'
const secret = 'a secret that is long enough for both'
const snippet = /^```html\n([^]*?)^```/m.exec(readFileSync(new URL('../../README.md', import.meta.url), 'utf8'))![1]!

function ticket(id: string, life = 3600): string {
  const expiry = Math.ceil(Date.now() / 1000) + life
  return `${expiry}.${createHmac('sha256', secret).update(`${expiry}.${id}`).digest('base64url')}`
}

test('each view goes through a 401, a 503, an outage, an empty server, an expired ticket and a forgotten key', { timeout: 10 * patience }, async () => {
  const [kafka, api, gateway, admin, sitePort] = (await freePorts(5)) as [number, number, number, number, number]
  const dir = mkdtempSync(join(tmpdir(), 'like-counter-'))
  const origin = `http://127.0.0.1:${gateway}`
  const standalone = new Program('standalone', admin, {
    COUNTER_DATA_DIR: join(dir, 'first'), COUNTER_KAFKA_ADDR: `127.0.0.1:${kafka}`, COUNTER_API_ADDR: `127.0.0.1:${api}`,
    COUNTER_GATEWAY_ADDR: `127.0.0.1:${gateway}`, COUNTER_PAGE_API: `http://127.0.0.1:${api}`, COUNTER_API_ORIGINS: '*',
    COUNTER_PANE: '2s', COUNTER_ANONYMOUS: 'single', COUNTER_GUESTS: 'on', COUNTER_TOKEN_SECRET: secret,
    COUNTER_TICKET_SECRET: secret, COUNTER_API_KEYS: `shop:${createHash('sha256').update(key).digest('hex')}`,
  })
  const site = createServer((_, answer) => answer.setHeader('content-type', 'text/html')
    .end(snippet.replace('https://likes.example.com', origin).replace('video="cat"', `video="cat" ticket="${ticket('cat')}"`))).listen(sitePort, '127.0.0.1')
  const [browser] = await Promise.all([launch(), once(site, 'listening')])
  onTestFinished(async () => {
    await browser.close()
    await standalone.stop()
    site.close().closeAllConnections()
    rmSync(dir, { recursive: true, force: true })
  })
  const open = async (url: string): Promise<Page> => {
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
    page.setDefaultTimeout(patience)
    await page.goto(url)
    return page
  }

  // A first visit during an outage gets its button afterwards.
  const visitor = await open(`http://127.0.0.1:${sitePort}/`)
  const button = () => visitor.locator('like-button').evaluate((e) =>
    [e.shadowRoot?.querySelector('[part=count]')?.textContent, ...['pressed', 'pending', 'stale', 'needs-ticket'].filter((name) => e.hasAttribute(name))].join(' '))
  await standalone.start()
  await eventually(button).toBe('0')
  await visitor.getByRole('button', { name: 'Like' }).click()
  await eventually(button).toBe('1 pressed')

  const enter = async (path: string): Promise<Page> => {
    const page = await open(`${origin}/${path}`)
    await page.getByLabel('Server key').fill(`Authorization: Bearer ${key}`)
    await page.keyboard.press('Enter')
    return page
  }
  const [list, video, overview] = [await enter(''), await enter('v/cat/'), await enter('overview?period=24h')]
  const views = [list, video, overview]
  const figures = async () => [
    await list.locator('.trending li b').allInnerTexts(), await video.locator('.video-likes dd').innerText(),
    await overview.locator('.site dd b').first().innerText(), await total(video, 'cat'),
  ].join()
  const allSay = (words: RegExp) => Promise.all(views.map((page) => eventually(() => lamps(page)).toMatch(words)))
  await list.getByLabel('Period').selectOption('All time')
  await eventually(figures).toBe('1,1,1,1')

  for (const status of [401, 503]) {
    const refused = /\/(trending|history|sum)\?/
    for (const page of views) await page.route(refused, (route) => route.fulfill({ status, json: { detail: `status ${status}` } }))
    await allSay(/^Partly out of date/)
    for (const page of views) expect(await page.locator('.trouble').innerText()).toContain(`status ${status}`)
    expect(await list.locator('.ranks-period').innerText()).toContain('not updated since')
    mkdirSync('../dist/screens', { recursive: true })
    await list.screenshot({ path: '../dist/screens/failing.png' })
    for (const page of views) await page.unrouteAll({ behavior: 'wait' })
    await allSay(/^Live/)
  }

  await standalone.stop()
  await allSay(/^Counts as of/)
  await eventually(button).toBe('1 pressed stale')
  standalone.set('COUNTER_DATA_DIR', join(dir, 'empty'))
  await standalone.start()
  await allSay(/^Live/)
  await eventually(figures).toBe(',0,0,0')
  await eventually(() => list.locator('[data-video="cat"]').count()).toBe(0)
  await eventually(button).toBe('0')

  await visitor.locator('like-button').evaluate((e, brief) => Object.assign(e, { video: 'dog', ticket: brief }), ticket('dog', 4))
  await eventually(button).toContain('needs-ticket')
  await visitor.locator('like-button').evaluate((e, next) => Object.assign(e, { ticket: next }), ticket('dog'))
  await eventually(button).toBe('0')
  await visitor.getByRole('button', { name: 'Like' }).click()
  await eventually(() => total(list, 'dog')).toBe(1)

  await list.getByRole('button', { name: 'Forget the key' }).click()
  await list.getByLabel('Server key').waitFor()
  // The other two notice by themselves that their key is revoked.
  await standalone.stop()
  standalone.set('COUNTER_API_KEYS', `shop:${'0'.repeat(64)}`)
  await standalone.start()
  for (const page of views) await page.getByLabel('Server key').waitFor()
})
