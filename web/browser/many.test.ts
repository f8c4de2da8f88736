import { expect } from 'vitest'
import { likeAll, visitAll, workDuring } from './many'
import { cell, eventually, paste } from './sight'
import { storiesWith } from './story'

const test = storiesWith(200)

test('two hundred videos, all of them liked at once: each is counted, and the page redraws only a few videos at a time', { concurrent: false }, async ({ here }) => {
  const page = await visitAll(here)
  const near = await page.locator('.card').evaluateAll(
    (cards) => cards.filter((card) => card.getBoundingClientRect().top < 1.25 * innerHeight).length,
  )
  const work = await workDuring(page, () => likeAll(here, 6))
  expect(work.most, 'videos drawn at a time').toBeLessThanOrEqual(near + 20)
  expect(work.most, 'at least one video was drawn').toBeGreaterThan(0)
  await eventually(async () => new Set(await page.locator('[data-total]').allTextContents())).toEqual(new Set(['6']))
})

test('two hundred rows of a plan are pasted at once', { concurrent: false }, async ({ here }) => {
  const page = await here.visit({}, 'generate')
  await eventually(() => page.locator('.plan-row').count()).toBe(202)
  await cell(page, 0, 0).focus()
  await paste(page, Array.from({ length: 200 }, (_, i) => Array(10).fill(i).join('\t')).join('\n'))
  const sums = page.locator('.plan-sums')
  await eventually(() => sums.locator('.plan-all').textContent()).toBe('199,000')
  expect(await cell(page, 199, 9).inputValue()).toBe('199')
})
