import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { cell, eventually, paste, ready } from './sight'
import { storiesWith } from './story'
import { countWork, tasks, type Work } from './tasks'
import type { Place } from './world'

const test = storiesWith(200)
const atOnce = 16

/** Sends the given number of likes to every video, as fast as the API accepts them. */
async function likeAll(here: Place, each: number): Promise<void> {
  const left = Array.from({ length: each }, () => here.ids).flat()
  const next = async () => {
    for (let id = left.pop(); id !== undefined; id = left.pop()) await here.like(id, 1)
  }
  await Promise.all(Array.from({ length: atOnce }, next))
}

/** Opens a page that shows all videos. */
async function visitAll(here: Place): Promise<Page> {
  const page = await here.open()
  await page.addInitScript(countWork)
  await page.addInitScript(() => localStorage.setItem('shown', '200'))
  await page.goto(here.origin)
  await ready(page)
  await eventually(() => page.locator('.card [data-total]').count()).toBe(200)
  return page
}

test.sequential('two hundred videos, all of them liked at once: each is counted, and the page redraws only a few videos at a time', async ({ here }) => {
  const page = await visitAll(here)
  const near = await page.locator('.card').evaluateAll(
    (cards) => cards.filter((card) => card.getBoundingClientRect().top < 1.25 * innerHeight).length,
  )
  await page.evaluate(() => {
    const { work } = globalThis as unknown as { work: Work }
    Object.assign(work, { commits: 0, most: 0, since: performance.now() })
  })
  const cpu = await tasks(page, () => likeAll(here, 6))
  const work = await page.evaluate(() => {
    const { work } = globalThis as unknown as { work: Work }
    return { ...work, seconds: (performance.now() - work.since) / 1000 }
  })
  // In each second, the page redraws ten times for the counts, five times for the clock, and a few times for
  // everything else. The clock ticks so often because the test's windows are short.
  expect(work.commits / work.seconds, 'redraws per second').toBeLessThan(25)
  expect(work.most, 'videos drawn at a time').toBeLessThanOrEqual(near + 20)
  expect(work.most, 'at least one video was drawn').toBeGreaterThan(0)
  expect(cpu.length).toBeGreaterThan(100)
  expect(cpu[0], `ms of CPU, the longest tasks: ${cpu.slice(0, 9).map(Math.round).join(' ')}`).toBeLessThan(300)
  await eventually(async () => new Set(await page.locator('[data-total]').allTextContents())).toEqual(new Set(['6']))
})

test.sequential('two hundred videos: scrolling through them never freezes the page', async ({ here }) => {
  const page = await visitAll(here)
  const liking = likeAll(here, 5)
  const cpu = await tasks(page, () =>
    page.evaluate(async () => {
      for (let y = 0; y < document.body.scrollHeight; y += innerHeight / 2) {
        scrollTo(0, y)
        await Promise.race([new Promise(requestAnimationFrame), new Promise((done) => setTimeout(done, 200))])
      }
    }),
  )
  await liking
  expect(cpu[0], `ms of CPU, the longest tasks: ${cpu.slice(0, 9).map(Math.round).join(' ')}`).toBeLessThan(300)
})

test.sequential('two hundred rows of a plan are pasted at once', async ({ here }) => {
  const page = await here.visit({}, 'generate')
  await eventually(() => page.locator('.plan-row').count()).toBe(202)
  await cell(page, 0, 0).focus()
  await paste(page, Array.from({ length: 200 }, (_, i) => Array(10).fill(i).join('\t')).join('\n'))
  const sums = page.locator('.plan-sums')
  await eventually(() => sums.locator('.plan-all').textContent()).toBe('199,000')
  expect(await cell(page, 199, 9).inputValue()).toBe('199')
})
