import { readFileSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { bundle } from './bundle'
import { eventually } from './sight'
import { storiesWith } from './story'
import type { Place } from './world'

// These tests use the client library (web/client) in pages whose origin differs from the gateway's.

const test = storiesWith(2)

const example = readFileSync(new URL('../client/example.html', import.meta.url), 'utf8')

/** Opens the example page, after filling in the gateway's address and the video ids of the given Place. */
async function visitExample(page: Page, here: Place): Promise<void> {
  let shown = 0
  const html = example.replaceAll('http://localhost:8000', here.origin).replace(/video="[^"]+"/g, () => `video="${here.ids[shown++]}"`)
  await page.goto(await here.site(html))
}

const shown = (page: Page, id: string) => page.locator(`like-counter[video="${id}"]`).first().evaluate((e) => e.shadowRoot?.textContent)

test('the example page: its elements show new likes, and the most liked video is listed', async ({ here }) => {
  const [first, second] = here.ids as [string, string]
  await here.like(first, 1)
  const page = await here.open()
  await visitExample(page, here)
  await eventually(() => shown(page, first)).toBe('1 like')
  await eventually(() => shown(page, second)).toBe('0 likes')
  await here.like(second, 2)
  await eventually(() => shown(page, second)).toBe('2 likes')
  await eventually(async () => {
    await here.like(second, 1) // every try sends a like, because each window starts with an empty ranking
    return page.locator('#most').innerText()
  }).toContain(second)
})

test('two gateways on one page: each element uses the gateway whose script precedes the element', async ({ here }) => {
  const [first, second] = here.ids as [string, string]
  const page = await here.open()
  const asked = new Set<string>()
  page.on('request', (request) => {
    const { origin, pathname, searchParams } = new URL(request.url())
    if (pathname === '/totals') asked.add(`${origin} ${searchParams.get('ids')}`)
  })
  const noise: string[] = []
  page.on('pageerror', (error) => noise.push(error.message))
  const other = here.origin.replace('127.0.0.1', 'other.example')
  const own = '<script type="module" src="/my-like-counter.js"></script>' // not a gateway's script, despite the similar name
  const code = (gateway: string, id: string) =>
    `<script type="module" src="${gateway}/like-counter.js"></script>${own}<like-counter video="${id}"></like-counter>`
  await page.goto(await here.site(`<!doctype html>${code(here.origin, first)}${code(other, second)}`))
  for (const id of here.ids) await eventually(() => shown(page, id)).toBe('0 likes')
  expect([...asked].sort()).toEqual([`${here.origin} ${first}`, `${other} ${second}`])
  expect(noise).toEqual([])
})

test('if the event stream is blocked, the elements still show new likes', async ({ here }) => {
  const page = await here.open()
  await page.route('**/totals/stream?*', (route) => route.abort())
  await visitExample(page, here)
  await eventually(() => shown(page, here.ids[0]!)).toBe('0 likes')
  await here.like(here.ids[0]!, 3)
  await eventually(() => shown(page, here.ids[0]!)).toBe('3 likes')
  // When the gateway stops, the elements mark their counts as stale.
  await here.gateway.stop()
  await eventually(() => page.locator('like-counter[stale]').count()).toBeGreaterThan(0)
})

const app = (gateway: string, ids: readonly string[]) => `
  import { createElement } from 'react'
  import { createRoot } from 'react-dom/client'
  import { LikeCounter } from '../client/src/index'
  import { LikeCounterContext, useLikes, useTrending } from '../client/src/react'
  const counter = new LikeCounter('${gateway}')
  const Sum = () => useLikes(${JSON.stringify(ids)}).map((likes) => likes?.total ?? '?').join(' + ')
  const Most = () => {
    const { now, last } = useTrending({ window: '10min', limit: 100 }) ?? { now: { videos: [] }, last: { videos: [] } }
    return [...now.videos, ...last.videos].some(({ id }) => id === '${ids[1]}') ? ', trending' : ''
  }
  const root = createRoot(document.body)
  root.render(createElement(LikeCounterContext.Provider, { value: counter }, createElement(Sum), createElement(Most)))`

test('a page in React draws the likes of several videos, and the most liked ones', async ({ here }) => {
  const page = await here.open()
  await page.goto(await here.site('<!doctype html><body></body><script type="module" src="/app.js"></script>', await bundle(app(here.origin, here.ids))))
  await eventually(() => page.locator('body').innerText()).toBe('0 + 0')
  await here.like(here.ids[1]!, 2)
  await eventually(() => page.locator('body').innerText()).toBe('0 + 2, trending')
})

test("the manual's rankings show one like for a heart that was switched off and on ten times", async ({ here }) => {
  const page = await here.open()
  // With real clicks, a window could end between them.
  const now = { videos: [{ id: 'cat', count: 11, unlikes: 10, total: 5 }] }
  await page.route('**/trending/stream?*', (route) => route.abort())
  await page.route('**/trending?*', (route) => route.fulfill({ json: { now, last: { videos: [] }, stale: false } }))
  await visitExample(page, here)
  await eventually(() => page.locator('#most b').innerText()).toBe('1')

  const manual = readFileSync(new URL('../client/README.md', import.meta.url), 'utf8')
  const hooks = /```jsx\n([^`]+)```/.exec(manual)![1]!
    .replace('https://likes.example', here.origin)
    .replace("'like-counter'", "'../client/src/index'")
    .replace("'like-counter/react'", "'../client/src/react'")
  const script = await bundle(`${hooks}
    import { createRoot } from 'react-dom/client'
    createRoot(document.body).render(<App />)`)
  await page.goto(await here.site('<!doctype html><body></body><script type="module" src="/app.js"></script>', script))
  await eventually(() => page.locator('li').innerText()).toBe('cat: 1')
})

test('a page in React hears of an invalid date, and gets no ranking', async ({ here }) => {
  const page = await here.open()
  const messages: string[] = []
  page.on('console', (message) => messages.push(message.text()))
  const script = await bundle(app(here.origin, here.ids).replace('limit: 100', "from: new Date('2026-13-01')"))
  await here.like(here.ids[1]!, 2)
  await page.goto(await here.site('<!doctype html><body></body><script type="module" src="/app.js"></script>', script))
  await eventually(() => messages.join()).toContain('from: expected')
  await eventually(() => page.locator('body').innerText()).toBe('0 + 2')
})
