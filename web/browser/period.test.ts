import type { BrowserContextOptions, Page } from 'playwright-core'
import { expect } from 'vitest'
import { gatewayWith, type Like } from '../test/site-gateway'
import { axeFindings } from './checks'
import { eventually } from './sight'
import { storiesWith } from './story'
import type { Place } from './world'

const test = storiesWith(3)

// A test's gateway has no past, so this one is made up. Some likes are near midnight in Berlin.
const like = (id: string, time: string, count: number): Like => ({ id, at: Date.parse(`${time}+01:00`), count })
const likes = [
  ...Array.from({ length: 60 }, (_, i) => like(`old/${i}`, '2019-06-01T12:00', 1)),
  like('料理/餅', '2020-11-30T23:30', 10),
  like('料理/餅', '2020-12-01T00:30', 7),
  like('أخبار/١', '2020-12-16T00:30', 7),
  like('/caf%C3%A9/menu', '2020-12-31T23:30', 1),
]

async function visit(here: Place, period: string, options: BrowserContextOptions = {}): Promise<Page> {
  const page = await here.open(options)
  const get = gatewayWith(likes, Date.now())
  await page.route(/\/(likes\/sum|likes\/history|videos\/trending)\?.*to=/, async (route) => {
    const { pathname, searchParams } = new URL(route.request().url())
    await route.fulfill({ json: await get(pathname.slice(1), Object.fromEntries(searchParams)) })
  })
  await page.goto(`${here.origin}/overview?period=${period}&tz=Europe/Berlin`)
  return page
}

/** Waits for the number, that of the period before, and the ranking's counts. */
const shows = (page: Page, figures: string): Promise<void> =>
  eventually(async () => (await page.locator('.site dd b, .most-liked li b').allInnerTexts()).join(' ')).toBe(figures)

test('one period sets all figures, which are the same in every time zone', async ({ here }) => {
  const texts = new Set<string>()
  for (const timezoneId of ['Europe/Berlin', 'America/Los_Angeles', 'Pacific/Auckland']) {
    const page = await visit(here, '2020-12', { timezoneId })
    await shows(page, '15 10 7 7 1')
    const file = await page.getByText('As CSV').first().getAttribute('href')
    texts.add((await page.locator('.overview section').allInnerTexts()).join() + file)
    await page.locator('.plot-bars').click()
    await shows(page, '7 0 7')
    expect(page.url()).toContain('?period=2020-12-16&tz=Europe/Berlin')
    await page.goBack()
    await shows(page, '15 10 7 7 1')
    await page.getByRole('button', { name: 'Earlier' }).click()
    await shows(page, '10 0 10')
  }
  expect([...texts]).toHaveLength(1)
})

test('the keyboard alone leads from a year to a day, and through the menu', async ({ here }) => {
  const page = await visit(here, '2020', { colorScheme: 'dark', timezoneId: 'Europe/Berlin', viewport: { width: 320, height: 700 } })
  const press = async (...keys: string[]): Promise<void> => {
    for (const key of keys) await page.keyboard.press(key)
  }
  await shows(page, '25 17 7 1') // the site began in the middle of 2019
  await page.getByRole('heading', { level: 1 }).focus()
  await press('Tab', 'Tab', 'Tab', 'Tab', 'ArrowLeft', 'Enter')
  await shows(page, '10 0 10')
  await press('Enter')
  await eventually(() => page.url()).toContain('period=2020-11-30&')
  await press('Shift+Tab', 'Enter')
  await shows(page, '7 10 7')
  await press('Shift+Tab', 'Shift+Tab', 'Enter')
  expect(await axeFindings(page)).toEqual([])
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320)
  await press('ArrowDown', 'Escape')
  expect(await page.locator(':focus').getAttribute('aria-expanded')).toBe('false')
  await press('ArrowDown', 'ArrowDown', 'ArrowDown', 'Enter')
  await eventually(() => page.url()).toContain('period=24h&')
})

test('equal counts share a place, and a section in any script filters only the ranking', async ({ here }) => {
  const page = await visit(here, '2020-12')
  await shows(page, '15 10 7 7 1')
  expect(await page.locator('.most-liked li').evaluateAll((all) => all.map((li) => li.getAttribute('value')))).toEqual(['1', '1', '3'])
  for (const [name, title] of [['料理/', '料理/餅'], ['أخبار/', 'أخبار/١'], ['/café/', '/café/menu']] as const) {
    await page.getByRole('button', { name }).click()
    await eventually(() => page.locator('.most-liked li a').allInnerTexts()).toEqual([title])
  }
  await page.reload()
  await shows(page, '15 10 1')
})

test('a ranked video opens on the same period, Back returns to the same place, and a wrong address says what is wrong', async ({ here }) => {
  const page = await visit(here, '2019')
  const link = page.getByRole('link', { name: 'old/50' })
  await link.scrollIntoViewIfNeeded()
  const place = await link.boundingBox()
  await link.click()
  await page.getByRole('heading', { name: 'old/50' }).waitFor()
  const ofVideo = (likes: string): Promise<void> => eventually(() => page.locator('.video-likes dd').innerText()).toBe(likes)
  await ofVideo('1')
  expect(page.url()).toBe(`${here.origin}/v/old%2F50?period=2019&tz=Europe/Berlin`)
  await page.getByRole('button', { name: 'Later' }).press('Enter')
  await ofVideo('0')
  expect(await page.getByRole('main').getByRole('link', { name: 'Overview' }).count(), 'the way back stays').toBe(1)
  await page.goBack()
  await ofVideo('1')
  expect(await page.locator(':focus').getAttribute('aria-label')).toBe('Later')
  await page.goBack()
  await eventually(() => link.boundingBox()).toEqual(place)

  await page.goto(`${here.origin}/overview?from=2020-12-01&to=2021-01-01&tz=Europe/Berlin`)
  await shows(page, '15 10 7 7 1')
  await page.goto(`${here.origin}/overview?period=2020-13&tz=Mars/Olympus`)
  await page.getByRole('button', { name: 'Use my time zone' }).click()
  await page.getByRole('alert').getByText('is not a period').waitFor()
})
