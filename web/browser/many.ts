import type { Page } from 'playwright-core'
import { eventually, ready } from './sight'
import { countWork, type Work } from './tasks'
import type { Place } from './world'

const atOnce = 16

/** Sends the given number of likes to every video, as fast as the API accepts them. */
export async function likeAll(here: Place, each: number): Promise<void> {
  const left = Array.from({ length: each }, () => here.ids).flat()
  const next = async () => {
    for (let id = left.pop(); id !== undefined; id = left.pop()) await here.like(id, 1)
  }
  await Promise.all(Array.from({ length: atOnce }, next))
}

/** Opens a page that shows all videos. */
export async function visitAll(here: Place): Promise<Page> {
  const page = await here.open()
  await page.addInitScript(countWork)
  await page.addInitScript(() => localStorage.setItem('shown', '200'))
  await page.goto(here.origin)
  await ready(page)
  await eventually(() => page.locator('.card [data-total]').count()).toBe(200)
  return page
}

/** Returns how much a page of `visitAll` draws during an action, and how many seconds the action takes. */
export async function workDuring(page: Page, action: () => Promise<unknown>): Promise<Work & { seconds: number }> {
  await page.evaluate(() => {
    const { work } = globalThis as unknown as { work: Work }
    Object.assign(work, { commits: 0, most: 0, since: performance.now() })
  })
  await action()
  return page.evaluate(() => {
    const { work } = globalThis as unknown as { work: Work }
    return { ...work, seconds: (performance.now() - work.since) / 1000 }
  })
}
