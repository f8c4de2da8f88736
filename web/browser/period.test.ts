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
  like('leap', '2023-02-28T12:00', 4),
  like('leap', '2024-02-28T12:00', 2),
  like('leap', '2024-02-29T12:00', 3),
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
  const moveTo = async (control: string, key: string): Promise<void> => {
    await eventually(() => page.locator('[aria-busy=true]').count()).toBe(0) // the suggested sections lie on the way
    const focused = page.locator(`${control}:focus`)
    for (let i = 0; i < 15 && (await focused.count()) === 0; i++) await press(key)
    expect(await focused.count(), control).toBe(1)
  }
  await shows(page, '25 17 7 1') // the site began in the middle of 2019
  await page.getByRole('heading', { level: 1 }).focus()
  await moveTo('.plot-bars input', 'Tab')
  await press('ArrowLeft', 'Enter')
  await shows(page, '10 0 10')
  await press('Enter')
  await eventually(() => page.url()).toContain('period=2020-11-30&')
  await moveTo('[aria-label=Later]', 'Shift+Tab')
  await press('Enter')
  await shows(page, '7 10 7')
  await press('Shift+Tab', 'Shift+Tab', 'Enter')
  expect(await axeFindings(page)).toEqual([])
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320)
  await press('ArrowDown', 'Escape')
  expect(await page.locator(':focus').getAttribute('aria-expanded')).toBe('false')
  await press('ArrowDown', 'ArrowDown', 'ArrowDown', 'Enter')
  await eventually(() => page.url()).toContain('period=24h&')
})

test('equal counts share a place, and a section in any script can be chosen', async ({ here }) => {
  const page = await visit(here, '2020-12')
  await shows(page, '15 10 7 7 1')
  expect(await page.locator('.most-liked li').evaluateAll((all) => all.map((li) => li.getAttribute('value')))).toEqual(['1', '1', '3'])
  for (const [name, title] of [['料理/', '料理/餅'], ['أخبار/', 'أخبار/١'], ['/café/', '/café/menu']] as const) {
    await page.getByRole('button', { name }).click()
    await eventually(() => page.locator('.most-liked li a').allInnerTexts()).toEqual([title])
  }
  await page.reload()
  await shows(page, '1 0 1')
})

/** Returns the name of each CSV file, followed by its rows that have likes. */
async function files(page: Page): Promise<string[][]> {
  const links = await page.locator('a[download]').evaluateAll((all: HTMLAnchorElement[]) => all.map(({ download, href }) => ({ download, href })))
  return links.map(({ download, href }) => [download, ...decodeURIComponent(href).split('\r\n').filter((row) => /,[1-9]/.test(row))])
}

test('a section filters every figure in one spelling, and never gets those of the site', async ({ here }) => {
  const page = await visit(here, '2020-12')
  await shows(page, '15 10 7 7 1')
  const seen = await page.evaluateHandle(() => {
    const states = new Set<string>()
    const look = (): void => void states.add([...document.querySelectorAll('h1, .site dd b, .most-liked li b')].map((e) => e.textContent).join(' '))
    new MutationObserver(look).observe(document.body, { subtree: true, childList: true, characterData: true })
    return states
  })
  let fails = true
  await page.route(/\/likes\/.*prefix=/, (route) => (fails ? route.abort() : route.fallback()))
  await page.getByLabel('Section').fill('Café')
  await page.keyboard.press('Enter')
  await page.getByRole('alert').waitFor()
  const ranking = ['most-liked-2020-12-café.csv', '/caf%C3%A9/menu,1,']
  expect(await files(page)).toEqual([ranking])
  expect(await page.locator('.plot').count()).toBe(0)

  fails = false
  await shows(page, '1 0 1')
  expect(await files(page)).toEqual([['likes-per-day-2020-12-café.csv', '"2020-12-31 00:00",1,0,1'], ranking])
  expect(await page.locator('.plot-read').innerText()).toContain('1 like on Thu, Dec 31')
  const states = await seen.evaluate((all) => [...all])
  expect(states.filter((state) => state !== 'Likes on your site 15 10 7 7 1')).toEqual(
    ['Likes in Café –', 'Likes in /café/ – 1', 'Likes in /café/ 1 1', 'Likes in /café/ 1 0 1'])
  await page.getByRole('button', { name: '料理/' }).click()
  await shows(page, '7 10 7')
})

test('a section’s number is requested before its chart, and does not wait for it', async ({ here }) => {
  const page = await visit(here, '2020-12')
  await shows(page, '15 10 7 7 1')
  const asked: string[] = []
  let busy = true
  await page.route(/\/likes\/.*prefix=/, (route) => {
    const { pathname } = new URL(route.request().url())
    asked.push(pathname)
    return busy && pathname === '/likes/history' ? route.fulfill({ status: 503, json: { detail: 'busy' } }) : route.fallback()
  })
  await page.getByRole('button', { name: '料理/' }).click()
  await page.getByRole('alert').getByText('busy').waitFor()
  await shows(page, '7 7')
  await page.getByRole('button', { name: 'Earlier' }).click()
  await shows(page, '10 10')
  expect(asked.slice(0, 2)).toEqual(['/likes/sum', '/likes/history'])
  busy = false
  await shows(page, '10 0 10')
})

test('the year before stands beside a period, and the address keeps that choice', async ({ here }) => {
  const page = await visit(here, '2024-02', { viewport: { width: 320, height: 700 } })
  await shows(page, '5 0 5')
  await page.getByLabel('Compare with').selectOption('The year before')
  await shows(page, '5 4 5')
  expect(page.url()).toContain('?period=2024-02&compare=year&')
  await page.reload()
  await shows(page, '5 4 5')
  expect((await page.locator('.plot-compared').getAttribute('d'))!.match(/M/g)).toHaveLength(1)
  const bar = page.getByRole('slider')
  expect(await bar.getAttribute('aria-valuetext')).toBe('3 likes, on Thu, Feb 29')
  await bar.press('ArrowLeft')
  await eventually(() => bar.getAttribute('aria-valuetext')).toBe('2 likes, on Wed, Feb 28; compared with 4 on Tue, Feb 28, 2023')
  expect(await axeFindings(page)).toEqual([])
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320)
  await bar.press('Enter')
  await shows(page, '2 4 2')

  await page.goto(`${here.origin}/overview?period=2020-02&compare=year`)
  await page.getByText('Not on record').waitFor()
  expect(await page.locator('.change, .plot-compared').count()).toBe(0)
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
