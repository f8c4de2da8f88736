import { expect } from 'vitest'
import { axeFindings, shifts, watchShifts } from './checks'
import { asOf, eventually, ready, running, total } from './sight'
import { storiesWith } from './story'

// These tests cover the page of a single video, at /v/{id}.

const test = storiesWith(30)

test('a title links to the video’s page; going back restores the scroll position of the list', async ({ here }) => {
  const [id, name] = [here.ids[8]!, 'Video number 9']
  const page = await here.visit()
  await ready(page)
  await page.getByRole('link', { name }).scrollIntoViewIfNeeded()
  const place = await page.evaluate(() => scrollY)
  expect(place).toBeGreaterThan(100)
  await page.getByRole('link', { name }).click()
  expect(page.url()).toBe(`${here.origin}/v/${id}`)
  expect(await page.title()).toBe(`${name} · Like counter`)
  expect(await page.getByRole('heading', { level: 1, name }).evaluate((e) => e === document.activeElement)).toBe(true)
  await eventually(() => total(page, id)).toBe(0)
  await here.like(id, 3)
  await eventually(() => total(page, id)).toBe(3)
  await page.getByRole('button', { name: `Like ${name}` }).click()
  await eventually(() => total(page, id)).toBe(4)
  await page.goBack()
  expect(page.url()).toBe(`${here.origin}/`)
  await eventually(() => page.evaluate(() => scrollY)).toBe(place)
  await eventually(() => total(page, id)).toBe(4)
})

test('every id has a page at /v/{id}, even if the id is not in the list of videos', async ({ here }) => {
  const id = 'a/b <ü>"&'
  const page = await here.open()
  await page.goto(`${here.origin}/v/${encodeURIComponent(id)}`)
  await eventually(() => page.getByRole('heading', { level: 1, name: id }).count()).toBe(1)
  await eventually(() => page.locator('[data-total]').textContent()).toBe('0')
  await page.getByRole('button', { name: /^Like/ }).click()
  await eventually(() => page.locator('[data-total]').textContent()).toBe('1')
  // The HTML snippet that the page offers for copying works on another site.
  await page.getByRole('button', { name: 'Copy live count' }).click()
  const copied = () => page.evaluate(() => navigator.clipboard.readText())
  await eventually(copied).toContain('<like-counter')
  const code = await copied()
  const other = await page.context().newPage()
  await other.goto(await here.site(`<!doctype html>${code}`))
  await eventually(() => other.locator('like-counter').evaluate((e) => e.shadowRoot?.textContent)).toBe('1 like')
  // The link back to the list works.
  await page.getByRole('link', { name: 'All videos' }).click()
  await ready(page)
})

test('labels in a link give no alert, but a mistyped date does', async ({ here }) => {
  for (const [query, alerts] of [['from=newsletter&window=popup&tz=-120', 0], ['from=2026-02-30', 1]] as const) {
    const page = await here.visit({}, `v/${here.ids[0]!}?${query}`)
    await page.locator('.plot').waitFor()
    expect(await page.locator('.past').getByRole('alert').count(), query).toBe(alerts)
  }
})

test('the chart shows the likes of past windows, and works with the keyboard', async ({ here }) => {
  const id = here.ids[0]!
  const page = await here.open({ timezoneId: 'Asia/Kolkata' })
  await here.like(id, 1) // several likes could fall into two windows
  await page.goto(`${here.origin}/v/${id}`)
  await eventually(() => total(page, id)).toBe(1)
  await eventually(() => running(page, id, 0)).toBe(0)
  await eventually(() => page.locator('.plot-read').innerText()).toMatch(/^Peak: 1 like on [A-Z][a-z]{2} \d+, [\d:–]+$/)
  const chart = page.getByRole('slider', { name: 'Window' })
  await chart.focus()
  await eventually(async () => {
    await page.keyboard.press('End') // every try presses End: at first, the newest window may still hold the likes
    return chart.getAttribute('aria-valuetext')
  }).toMatch(/^0 likes, .*, not final$/)
  // The chart's data comes from the gateway, so the chart still shows the past likes after a reload.
  await page.reload()
  await eventually(() => page.locator('.plot-read').innerText()).toMatch(/^Peak: 1 like/)
  const saved = async () => (await (await fetch((await page.getByRole('link', { name: 'As CSV' }).getAttribute('href'))!)).text()).trim()
  await eventually(saved).toMatch(/^"start \(Asia\/\w+\)",likes,unlikes,net,total,state\r\n.*,1,0,1,1,final\r.*,running$/s)
  // Days are those of the viewer.
  expect(page.url()).toBe(`${here.origin}/v/${id}`)
  await page.getByRole('button', { name: /^Period/ }).click()
  await page.getByRole('button', { name: 'Last 90 days' }).click()
  expect(page.url()).toMatch(/\?period=90d&tz=Asia\/(Kolkata|Calcutta)$/)
  await eventually(() => page.locator('.plot-read').innerText()).toMatch(/^Peak: 1 like on [A-Z][a-z]{2}, [A-Z][a-z]{2} \d+/)
  expect(await page.locator('.period-bar').innerText()).toMatch(/Asia\/(Kolkata|Calcutta) time/)
  await eventually(saved).toMatch(/\n"[\d-]+ 00:00",1,0,1,1,/)
  expect((await saved()).split('\n'), 'a row for each bar').toHaveLength(1 + 90)
})

test.for([[390, 'dark'], [1440, 'light']] as const)('%d px, %s: the layout does not shift, axe finds no problems, and the page fits the width', async ([width, colorScheme], { here }) => {
  const page = await here.open({ viewport: { width, height: 900 }, colorScheme })
  await here.fresh()
  await watchShifts(page)
  await page.goto(`${here.origin}/v/${here.ids[0]!}`)
  await eventually(() => total(page, here.ids[0]!)).toBe(0)
  await here.like(here.ids[0]!, 2)
  await eventually(() => total(page, here.ids[0]!)).toBe(2)
  const { sum, what } = await shifts(page)
  expect(sum, what).toBeLessThan(0.05)
  await page.locator('.video-likes[aria-busy=false]').waitFor() // the chart is dimmed while it loads
  expect(await axeFindings(page)).toEqual([])
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(width)
})

test.for([[1920, 1080], [390, 844], [844, 390]] as const)('full screen, %d × %d px: the title, the total and the windows are visible', async ([width, height], { here }) => {
  const page = await here.open({ viewport: { width, height } })
  await page.goto(`${here.origin}/v/${here.ids[0]!}`)
  await eventually(() => total(page, here.ids[0]!)).toBe(0)
  await page.getByRole('button', { name: 'Full screen' }).click()
  const sheet = page.locator('.video-sheet:fullscreen')
  for (const part of ['h1', '[data-total]', '.windows']) {
    const box = (await sheet.locator(part).boundingBox())!
    expect([box.x >= 0, box.y >= 0, box.x + box.width <= width, box.y + box.height <= height], part).toEqual([true, true, true, true])
  }
})

test('full-screen mode hides the status lamps, but still shows how old stale counts are', async ({ here }) => {
  const page = await here.visit({}, `v/${here.ids[0]!}`)
  await eventually(() => total(page, here.ids[0]!)).toBe(0)
  await page.getByRole('button', { name: 'Full screen' }).click()
  const shown = () => page.locator('.video-sheet:fullscreen').innerText()
  await here.gateway.stop()
  await eventually(shown).toMatch(asOf)
  await here.gateway.start()
  await eventually(async () => asOf.test(await shown())).toBe(false)
})
