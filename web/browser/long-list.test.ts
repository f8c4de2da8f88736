import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { axeFindings } from './checks'
import { eventually, ready } from './sight'
import { storiesWith } from './story'
import type { Entry } from './world'

const far: Entry = {
  unique_identifier: '/films/a,b',
  title: `נדיר ${'סרטון ארוך מאוד על הים '.repeat(8).trim()}`,
  thumbnail: '/icon.svg?thumbnail',
  link: 'https://www.films.example/a',
}
const test = storiesWith(
  Array.from({ length: 10_500 }, (_, i): Entry =>
    i === 10_400 ? far : { unique_identifier: `v${i + 1}`, title: `Video ${i + 1}`, thumbnail: '/missing.png' }),
)

const shown = (page: Page) => page.locator('[data-video]').evaluateAll((all) => all.map((e) => e.getAttribute('data-video')))

test('a list longer than one answer: a video near its end is found, ranked and shown with its title', async ({ here }) => {
  await here.like(encodeURIComponent(far.unique_identifier), 2)
  const page = await here.visit({ viewport: { width: 390, height: 844 } })
  await ready(page)
  await eventually(() => page.locator('.pager').innerText()).toContain('1–12 of 10,500')
  await page.locator('[data-video="v1"]').scrollIntoViewIfNeeded()
  await page.locator('[data-video="v1"] svg.picture').waitFor() // replaces the missing thumbnail

  await page.getByRole('spinbutton', { name: 'Go to video number' }).fill('10300')
  await page.keyboard.press('Enter')
  await eventually(async () => (await shown(page))[0]).toBe('v10300')

  await page.getByRole('searchbox').fill('נדיר')
  await eventually(() => shown(page)).toEqual([far.unique_identifier])
  await eventually(() => page.locator('.card [data-total]').textContent()).toBe('2')
  expect(await page.getByRole('link', { name: 'Watch on films.example' }).getAttribute('href')).toBe(far.link)
  expect(await axeFindings(page, '#videos')).toEqual([])

  await page.getByRole('searchbox').fill('')
  await here.like(encodeURIComponent(far.unique_identifier), 1) // the ranking has only recent likes
  await page.locator('.trending').getByRole('link', { name: far.title }).click()
  // Let the thumbnail load first, so that the next request for it is not one that the reload cuts off.
  await eventually(() => page.locator('.video-sheet img').evaluate((img: HTMLImageElement) => img.naturalWidth)).toBeGreaterThan(0)
  const thumbnail = page.waitForRequest(`${here.origin}${far.thumbnail}`)
  await page.route('**/icon.svg?thumbnail', (route) => route.continue()) // a route turns off the browser's cache
  await page.reload()
  expect(await (await thumbnail).headerValue('referer')).toBeNull()
  const title = page.getByRole('heading', { level: 1, name: far.title })
  const cut = (await title.boundingBox())!.height
  await page.getByRole('button', { name: 'Whole title' }).click()
  expect((await title.boundingBox())!.height).toBeGreaterThan(cut)
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'As CSV' }).click()])
  expect(download.suggestedFilename()).toMatch(/films.*\.csv$/)
})
