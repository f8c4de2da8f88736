import { expect } from 'vitest'
import { LikeCounter } from '../client/src/index'
import { axeFindings } from './checks'
import { browsers } from './elements/browsers'
import { eventually } from './sight'
import { storiesWith } from './story'

// The tests share a broker, so each has a section of its own.
const test = storiesWith(3)
const day = (ahead: number) => new Date(Date.now() + ahead * 86_400_000).toISOString().slice(0, 10)
const names = process.env['BROWSERS'] === 'chromium' ? ['chromium'] : Object.keys(browsers)

test('an owner picks a period and a section, and shares the address', async ({ here }) => {
  await here.like('recipes%2Fpie', 2)
  await here.like('recipes-old', 3)
  const page = await here.visit({ timezoneId: 'Europe/Berlin' }, 'overview')
  const ranked = (tab = page) => tab.locator('.most-liked li > *').allInnerTexts()
  const note = () => page.locator('.most-liked .past-note').innerText()
  const menu = page.getByRole('button', { name: /^Period/ })
  const pick = async (name: string | RegExp): Promise<void> => {
    await menu.click()
    await page.locator('.period-panel').getByRole('button', { name, exact: true }).click()
  }
  await eventually(ranked).toContain('recipes-old')

  const year = day(-740).slice(0, 4)
  await pick(year)
  await eventually(() => page.url()).toContain(`?period=${year}&`)
  await page.getByText('No likes are known in this time.').waitFor()
  await eventually(() => page.locator('.site dd b').allInnerTexts()).toEqual(['0'])
  await pick(/^Mar/)
  await eventually(() => page.url()).toMatch(/period=\d{4}-03&/)

  await menu.click()
  await page.getByLabel('First day').fill(day(1))
  await page.getByLabel('Last day').fill(day(-1))
  await page.getByRole('button', { name: 'Show' }).click()
  await page.getByRole('button', { name: 'recipes/' }).click()
  await eventually(ranked).toEqual(['recipes/pie', '2'])
  await page.getByRole('heading', { name: 'Likes in recipes/' }).waitFor()
  await eventually(() => page.locator('.site dd b').allInnerTexts()).toEqual(['2'])
  await page.goBack()
  await eventually(ranked).toContain('recipes-old')
  await page.getByLabel('Section').fill(' Recipes ')
  await page.keyboard.press('Enter')
  await eventually(ranked).toEqual(['recipes/pie', '2'])

  const address = page.url()
  const phone = await here.open({ timezoneId: 'America/Lima', viewport: { width: 320, height: 700 } })
  await phone.goto(address)
  await eventually(() => ranked(phone)).toEqual(['recipes/pie', '2'])
  expect(await phone.locator('.period-bar').innerText()).toContain('Europe/Berlin')
  await eventually(() => phone.locator('.site dd b').allInnerTexts()).toEqual(['2'])
  expect((await phone.locator('.site dd b').boundingBox())!.y).toBeLessThan(700)
  expect(await phone.evaluate(() => document.documentElement.scrollWidth)).toBe(320)
  expect(await axeFindings(phone)).toEqual([])

  // The selection outlasts a look at a video, and the browser's history brings it back.
  await page.getByRole('link', { name: 'recipes/pie' }).click()
  await page.getByRole('main').getByRole('link', { name: 'Overview' }).click()
  await eventually(() => page.url()).toBe(address)
  await pick('All time')
  await eventually(note).toMatch(/^Totals.*recipes\//)
  await page.evaluate(() => history.go(-3))
  await eventually(note).toMatch(/–.*recipes\//)
  expect(page.url()).toBe(address)
})

test('the client reads and follows a ranking of dates in a section', async ({ here }) => {
  const query = { from: day(-1), to: day(2), tz: '+05:30', prefix: 'news:' }
  const page = await here.open()
  await page.goto(await here.site(`<script type="module">
    import { LikeCounter } from '${here.origin}/like-counter.js'
    window.fetch = () => new Promise(() => {}) // only the stream can bring the ranking
    new LikeCounter('${here.origin}').followTrending(${JSON.stringify(query)}, ({ now }) => {
      document.title = now.videos.map(({ id, count }) => id + ' ' + count)
    })
  </script>`))
  await here.like('newsletter', 3)
  await here.like('news:7', 2)
  await eventually(() => page.title()).toBe('news:7 2')
  const counter = new LikeCounter(here.origin)
  expect((await counter.trending(query)).now.videos).toMatchObject([{ id: 'news:7', count: 2 }])
  expect((await counter.sum('news:7', query)).likes).toBe(2)
  await expect(counter.trending({ ...query, prefix: 'news' })).rejects.toThrow('prefix')
})

test.for(names)('%s: a shared ranking opens, and the keyboard changes it', { concurrent: false }, async (name, { here }) => {
  await here.like(`${name}%2Fpie`, 2)
  await here.like('elsewhere', 1)
  const tab = await browsers[name as keyof typeof browsers]()
  const ranked = () => tab.evaluate(`[...document.querySelectorAll('.most-liked li > *')].map((e) => e.textContent)`)
  const focus = (field: string) => tab.evaluate(`document.querySelector('[name=${field}]').focus()`)
  try {
    await tab.goto(`${here.origin}/overview?period=${day(-1)}..${day(1)}&tz=+05:30`)
    await eventually(ranked).toContain('elsewhere')
    await focus('section')
    await tab.type(`${name}\n`)
    await eventually(ranked).toEqual([`${name}/pie`, '2'])

    await tab.goto(`${here.origin}/overview?period=2020-02&tz=UTC`)
    await eventually(() => tab.evaluate(`document.querySelector('.most-liked')?.innerText`)).toContain('February 2020')
    await focus('period')
    await tab.type('\t\n\n') // twice the arrow to the left
    await eventually(() => tab.evaluate('location.search')).toContain('period=2019-12&')
    await focus('period')
    await tab.type('\n\t\t\n') // the menu's second entry
    await eventually(() => tab.evaluate('location.search')).toContain('period=24h&')
  } finally {
    await tab.close()
  }
})
