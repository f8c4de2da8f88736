import type { Locator, Page } from 'playwright-core'
import { expect } from 'vitest'
import { shifts, watchShifts } from './checks'
import { card, eventually, ready, total } from './sight'
import { storiesWith } from './story'
import type { Place } from './world'

// These tests show the page on various devices, with right-to-left titles, and over slow networks.

const test = storiesWith(5)

/** Puts the given titles into the API's list of videos, and delays the list by `after` milliseconds. */
async function list(page: Page, here: Place, { titles = [] as string[], after = 0 }): Promise<void> {
  await page.route(`${here.apiUrl}/videos/metadata`, async (route) => {
    const response = await route.fetch()
    const videos = (await response.json()) as { title: string }[]
    await new Promise((done) => setTimeout(done, after))
    await route.fulfill({ response, json: videos.map((v, i) => ({ ...v, title: titles[i] ?? v.title })) })
  })
}

test.for([[390, 844], [1440, 900]] as const)('%d px: nothing moves on a first visit, though the list comes late', async ([width, height], { here }) => {
  const page = await here.open({ viewport: { width, height } })
  await here.fresh()
  await watchShifts(page)
  await list(page, here, { after: 1500 })
  await page.goto(here.origin)
  await ready(page)
  await here.like(here.ids[0]!, 3)
  await eventually(() => page.locator('.trending li').count()).toBeGreaterThan(0)
  await page.waitForTimeout(1000)
  const { sum, what } = await shifts(page)
  expect(sum, what).toBeLessThan(0.05)
})

test('in a high-contrast theme, the time windows, the selected option and the status lamps stay visible', async ({ here }) => {
  const page = await here.visit({ forcedColors: 'active' })
  await ready(page)
  const ground = (selector: string) => page.locator(selector).first().evaluate((e) => getComputedStyle(e).backgroundColor)
  // One look at all parts, since an open window soon is a finished one.
  let seen: string[] = []
  const look = (selectors: string[]) => selectors.flatMap((s) => document.querySelector(s) ?? []).map((e) => getComputedStyle(e).backgroundColor)
  await eventually(async () => (seen = await page.evaluate(look, ['body', '.track [data-is="now"] i', '.track [data-is="over"] i', '.lamp i'])).length).toBe(4)
  const [canvas, open, finished, lamp] = seen
  expect([open, finished, lamp]).not.toContain(canvas)
  expect(finished, 'finished and open windows have different colors').not.toBe(open)
  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByRole('button', { name: /^Period: Last/ }).click()
  expect(await ground('.period-panel [aria-current=true]')).not.toBe(await ground('.period-panel [aria-current=false]'))
  await page.evaluate(() => localStorage.setItem('view', '"table"')) // so short a list has radio buttons only as a table
  await page.goto(here.origin)
  expect(await ground('.choice input:checked + span')).not.toBe(await ground('.choice input:not(:checked) + span'))
})

test('a long right-to-left title is cut off at its end; a title that overrides the text direction reverses no other text', async ({ here }) => {
  const long = '(חלק 1) מדריך – מונה מבוזר צור עם קפקא ועוד מילים רבות מאוד שאין להן מקום בשורה אחת של הטבלה הזאת כלל'
  const page = await here.open()
  await list(page, here, { titles: [long, 'photo\u202egpj.exe'] })
  await page.goto(here.origin)
  await ready(page)
  const ranked = page.locator('.trending-title', { hasText: long.slice(0, 20) })
  await eventually(async () => {
    await here.like(here.ids[0]!, 5) // every try sends likes, because each window starts with an empty ranking
    return ranked.count()
  }).toBe(1)
  expect(await card(page, here.ids[1]!).locator('h3').textContent()).toBe('photogpj.exe')
  // Even if the title is cut off, its first character is inside the box. The ranking may change during a look.
  const begins = (title: Locator) =>
    eventually(() => title.evaluate((e) => {
      const text = document.createTreeWalker(e, NodeFilter.SHOW_TEXT).nextNode()!
      const range = document.createRange()
      range.setStart(text, 0)
      range.setEnd(text, 1)
      const [first, box] = [range.getBoundingClientRect(), e.getBoundingClientRect()]
      return { direction: getComputedStyle(e).direction, inside: first.left >= box.left - 1 && first.right <= box.right + 1 }
    })).toEqual({ direction: 'rtl', inside: true })
  await begins(card(page, here.ids[0]!).locator('h3'))
  await begins(ranked)
  await page.getByRole('link', { name: 'Like generator' }).click()
  const row = page.locator('.plan-row .plan-title').nth(1)
  await begins(row)
  expect(await row.evaluate((e) => e.scrollWidth > e.clientWidth), 'the title is too long for its row').toBe(true)
})

test('in a wide browser window, the header has the same left and right edges as the content', async ({ here }) => {
  const page = await here.visit({ viewport: { width: 2560, height: 1200 } })
  await ready(page)
  const [name, lamps, content] = await Promise.all(['.name', '.connections', '.beside'].map((s) => page.locator(s).boundingBox()))
  expect(Math.abs(name!.x - content!.x)).toBeLessThan(1)
  expect(Math.abs(lamps!.x + lamps!.width - content!.x - content!.width)).toBeLessThan(1)
})

test('on a network without WebSockets, the counts are still live', async ({ here }) => {
  const page = await here.open()
  await page.addInitScript(() => {
    // Every WebSocket fails, as it would behind a proxy that refuses the HTTP upgrade.
    globalThis.WebSocket = class extends EventTarget {
      onerror?: (event: Event) => void
      constructor() {
        super()
        setTimeout(() => this.onerror?.(new Event('error')))
      }
      close() {}
    } as unknown as typeof WebSocket
  })
  await page.goto(here.origin)
  await ready(page)
  await here.like(here.ids[0]!, 2)
  await eventually(() => total(page, here.ids[0]!)).toBe(2)
})

test('the Content Security Policy allows only files from the gateway’s origin, and the page never violates it', async ({ here }) => {
  const page = await here.open()
  await page.addInitScript(() => {
    const seen = globalThis as unknown as { refused: string[] }
    seen.refused = []
    document.addEventListener('securitypolicyviolation', (e) => seen.refused.push(`${e.violatedDirective} ${e.blockedURI}`))
  })
  const workers: string[] = []
  page.on('worker', (worker) => workers.push(worker.url()))
  const answer = await page.goto(here.origin)
  const policy = answer!.headers()['content-security-policy']
  for (const part of ["default-src 'none'", "script-src 'self';", "style-src 'self';", "worker-src 'self';", "img-src 'self' http: https:;"]) expect(policy).toContain(part)
  await ready(page)
  await card(page, here.ids[0]!).getByRole('button', { name: /^Like/ }).click()
  await eventually(() => total(page, here.ids[0]!)).toBe(1)
  await page.getByRole('link', { name: 'Like generator' }).click()
  await eventually(() => workers.length).toBe(1)
  expect(await page.evaluate(() => (globalThis as unknown as { refused: string[] }).refused)).toEqual([])
  expect(workers.map((url) => new URL(url).origin), 'the origin of the generator’s timer worker').toEqual([here.origin])
  expect(await page.locator('.bar i').evaluate((e) => getComputedStyle(e).transform), 'a style that a script sets takes effect').toMatch(/^matrix\(0,/)
})

test('the page shows its heading even if its script has not run', async ({ here }) => {
  const page = await here.visit({ javaScriptEnabled: false })
  expect(await page.getByRole('heading', { level: 1 }).innerText()).toBe('Likes, counted as they arrive')
  expect(await page.locator('main').innerText()).toContain('needs JavaScript')
})
