import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { expect } from 'vitest'
import { axeFindings } from './checks'
import { eventually } from './sight'
import { storiesWith } from './story'

const key = 'counter_read_KEYOFTHISTEST'
const settings = { COUNTER_LISTINGS: 'private', COUNTER_API_KEYS: `owner:${createHash('sha256').update(`\n${key}`).digest('hex')}` }
const story = storiesWith(3, () => ({ api: settings, gateway: settings }))

story('the owner sees the site with a read-only key, which the browser remembers', async ({ here }) => {
  const write = await fetch(`${here.apiUrl}/videos/007/likes`, { method: 'POST', headers: { Authorization: `Bearer ${key}` } })
  expect(write.status).toBe(403)
  await here.like('007', 3)
  await here.like(here.ids[1]!, 2)
  const page = await here.visit({ timezoneId: 'Asia/Kolkata', viewport: { width: 320, height: 700 } }, 'overview')
  await page.getByLabel('Read-only key').fill(key)
  await page.keyboard.press('Enter')
  await eventually(() => page.locator('.site dd b').allInnerTexts()).toEqual(['5']) // a new site has nothing to compare with
  await eventually(() => page.locator('.most-liked li > *').allInnerTexts()).toEqual(['007', '3', 'Faust rocks', '2'])
  expect(await axeFindings(page)).toEqual([])
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320)

  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('As CSV').last().click()])
  expect(readFileSync(await download.path(), 'utf8')).toBe(`\ufeffid,likes,title\r\n"=""007""",3,\r\n${here.ids[1]},2,"Faust rocks"\r\n`)

  const tab = await page.context().newPage()
  await tab.goto(page.url())
  await tab.getByRole('link', { name: '007' }).click()
  expect(tab.url()).toBe(`${here.origin}/v/007${new URL(page.url()).search}`)
  await eventually(() => tab.locator('.video-likes dd').innerText()).toBe('3')
  await tab.getByRole('main').getByRole('link', { name: 'Overview', exact: true }).click()
  await tab.getByRole('button', { name: 'Forget the key' }).click()
  await page.getByLabel('Read-only key').waitFor()
  expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toContain(key)
})

story('a loss shows in the chart, the sum and the file, and long paths can be told apart', { concurrent: false }, async ({ here }) => {
  const paths = [1, 2, 3].map((part) => `/blog/2026/11/building-a-home-server-part-${part}/`)
  for (const [i, path] of paths.entries()) await here.like(encodeURIComponent(path), 30 - i)
  const page = await here.open({ viewport: { width: 390, height: 800 } })
  // The site's sums include the likes of the test above, so this history is made up.
  await page.route('**/likes/history?*', (route) => {
    const { from, to } = Object.fromEntries(new URL(route.request().url()).searchParams) as { from: string; to: string }
    const counts = [{ start: new Date(Date.parse(to) - 86_400_000).toISOString(), end: to, count: 20, unlikes: 300 }]
    return route.fulfill({ json: { from, to, complete_since: from, counts } })
  })
  await page.addInitScript(() => localStorage.setItem('overview-chart', '2')) // 30 days, in every release
  await page.goto(`${here.origin}/overview`)
  await page.getByLabel('Read-only key').fill(key)
  await page.keyboard.press('Enter')
  await eventually(() => page.locator('.site dd b').first().innerText()).toBe('-280')
  expect(await page.locator('.plot-read').innerText()).toMatch(/^Largest loss: -280 likes/)
  const file = await (await fetch((await page.getByText('As CSV').first().getAttribute('href'))!)).text()
  expect(file.trim().split('\r\n').map((row) => row.replace(/^[^,]*,/, ''))).toEqual(['likes,unlikes,net', ...Array(29).fill('0,0,0'), '20,300,-280'])

  const titles = page.locator('.trending-title', { hasText: '/blog/' })
  const cutOff = () => titles.evaluateAll((all) => all.map((e) => e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight))
  await eventually(cutOff).toEqual([false, false, false])
  await page.goto(here.origin)
  await page.getByLabel('Period').selectOption('All time')
  await eventually(cutOff).toEqual([false, false, false])
})
