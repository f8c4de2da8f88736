import { readFileSync } from 'node:fs'
import { expect } from 'vitest'
import { card, cell, eventually, plan, ready, send, total } from './sight'
import { storiesWith } from './story'

// Each test causes a problem, follows the remedy in the error message, and checks the counts.

const test = storiesWith(3)
const elsewhere = storiesWith(3, ({ api }) => ({
  api: { COUNTER_API_ORIGINS: undefined },
  gateway: { COUNTER_PAGE_API: `http://api.example:${api}/dev` },
}))
const quiet = Array(10).fill(0)

elsewhere('once its origin is added to COUNTER_API_ORIGINS, the page can send likes', async ({ here }) => {
  const page = await here.visit()
  const remedy = /add (\S+) to COUNTER_API_ORIGINS where the API runs/
  await eventually(() => page.locator('.trouble').innerText()).toMatch(remedy)
  const origin = remedy.exec(await page.locator('.trouble').innerText())![1]!
  await here.api.stop()
  here.api.set('COUNTER_API_ORIGINS', origin)
  await here.api.start()
  await ready(page)
  await card(page, here.ids[0]!).getByRole('button', { name: /^Like/ }).click()
  await eventually(() => total(page, here.ids[0]!)).toBe(1)
})

test('a number that is typed into an empty cell is sent', async ({ here }) => {
  const page = await here.visit({}, 'generate')
  await ready(page)
  await plan(page, [quiet, quiet, quiet])
  await cell(page, 0, 0).fill('')
  await eventually(() => page.locator('.word').innerText()).toContain('Type a number')
  await page.keyboard.type('4')
  await page.keyboard.press('Tab')
  await send(page).click()
  await page.getByRole('link', { name: 'All videos' }).click()
  await eventually(() => total(page, here.ids[0]!)).toBe(4)
})

test('the client from the npm package gets counts in a browser', async ({ here }) => {
  const answer = await fetch(`${here.origin}/socket.io/socket.io.js`)
  const [, file, name] = /take (\S+) of the npm package ([\w.-]+), version 4/.exec(await answer.text())!
  expect(answer.status).toBe(404)
  const client = readFileSync(new URL(`../node_modules/${name}/${file}`, import.meta.url), 'utf8')
  const site = await here.site(`<output></output><script src="/app.js"></script><script>
    const socket = io('${here.origin}')
    socket.on('connect', () => socket.emit('register_room', { rooms: ['${here.ids[0]}'] }))
    socket.on('live_counts', (counts) => (document.querySelector('output').textContent = counts.total))
  </script>`, client)
  const page = await here.open()
  await page.goto(site)
  await here.like(here.ids[0]!, 3)
  await eventually(() => page.locator('output').textContent()).toBe('3')
})

test('after a click on "Try now", a failed like is counted once', async ({ here }) => {
  const page = await here.visit()
  await ready(page)
  // The API stays unreachable until "Try now" is pressed. Otherwise an automatic retry could succeed first, and
  // the button would disappear.
  await page.evaluate(() => addEventListener('click', (e) => (e.target as Element).closest('.trouble') && (window.name = 'pressed'), true))
  await page.route(`${here.apiUrl}/**`, async (route) =>
    (await page.evaluate(() => window.name)) === 'pressed' ? route.continue() : route.abort('connectionrefused'),
  )
  await card(page, here.ids[0]!).getByRole('button', { name: /^Like/ }).click()
  await page.getByRole('button', { name: /: try now$/ }).click()
  await ready(page)
  await eventually(() => total(page, here.ids[0]!)).toBe(1)
})
