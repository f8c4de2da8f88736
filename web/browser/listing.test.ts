import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { axeFindings } from './checks'
import { eventually, ready, total } from './sight'
import { storiesWith } from './story'

// These tests search and sort a list of many videos, and show it as a table.

const test = storiesWith(5000)

const shown = (page: Page) => page.locator('[data-video]').evaluateAll((all) => all.map((e) => e.getAttribute('data-video')))
const search = (page: Page) => page.getByRole('searchbox', { name: 'Search videos' })

test('five thousand videos: typing a title finds the video, and its card shows new likes', async ({ here }) => {
  const page = await here.visit()
  await ready(page)
  expect((await shown(page)).length).toBe(12)
  await search(page).focus()
  await page.keyboard.type('NUMBER 4321')
  await eventually(() => shown(page)).toEqual([here.ids[4320]])
  await here.like(here.ids[4320]!, 2)
  await eventually(() => total(page, here.ids[4320]!)).toBe(2)
  await search(page).fill('nothing has this name')
  await eventually(() => page.locator('.listing').innerText()).toContain('No title or id has these words.')
  await search(page).fill('')
  expect((await shown(page)).length).toBe(12)
})

test('five thousand videos as a table: in pages, and in the order of their likes', async ({ here }) => {
  const [some, most] = [here.ids[4000]!, here.ids[2500]!]
  await Promise.all([here.like(some, 2), here.like(most, 3)])
  const page = await here.visit()
  await ready(page)
  await page.getByRole('radio', { name: 'Table' }).check()
  expect((await shown(page)).length).toBe(50)
  expect(await page.locator('.pager').innerText()).toContain('1–50 of 5,000')
  await page.getByRole('button', { name: 'Next' }).click()
  expect((await shown(page))[0]).toBe(here.ids[50])
  await page.getByRole('columnheader', { name: 'In all' }).getByRole('button').click()
  await eventually(async () => (await shown(page)).slice(0, 3)).toEqual([most, some, here.ids[0]])
  expect(await page.locator('[aria-sort="descending"]').innerText()).toMatch(/In all/)
  await eventually(() => total(page, most)).toBe(3)
  expect(await axeFindings(page, '#videos')).toEqual([])
  await page.reload() // the browser remembers the chosen order
  await eventually(async () => (await shown(page)).slice(0, 2)).toEqual([most, some])
})
