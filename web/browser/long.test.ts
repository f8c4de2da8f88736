import { expect } from 'vitest'
import { cell, eventually, plan, ready, send, total } from './sight'
import { storiesWith } from './story'

// In these tests, the list has more videos than the gateway lets one page watch.

const rooms = 10
const videos = 30
const test = storiesWith(videos, () => ({ api: {}, gateway: { COUNTER_GATEWAY_ROOMS: String(rooms) } }))

test('a long list is split into pages of as many videos as the gateway allows, and the pager names that limit', async ({ here }) => {
  const page = await here.visit()
  await ready(page)
  const pager = page.locator('.pager')
  await eventually(() => page.locator('.card').count()).toBe(rooms)
  expect(await page.locator('.shown').innerText()).toMatch(/10 per page/)
  expect(await pager.innerText()).toContain('A page can receive the counts of only 10 videos at a time.')
  expect(await page.getByRole('button', { name: 'Show one video more' }).isDisabled()).toBe(true)
  const seen: (string | null)[] = []
  for (const range of ['1–10', '11–20', '21–30']) {
    await eventually(() => pager.locator('b').innerText()).toBe(range)
    seen.push(...(await page.locator('.card').evaluateAll((cards) => cards.map((c) => c.getAttribute('data-video')))))
    if (range !== '21–30') await pager.getByRole('button', { name: 'Next' }).click()
  }
  expect(seen).toEqual(here.ids)
  // Counts arrive even for the last video of the list.
  await here.like(here.ids[29]!, 2)
  await eventually(() => total(page, here.ids[29]!)).toBe(2)
  // When the user chooses to see fewer videos at a time, the page stays at this part of the list.
  await page.getByRole('button', { name: 'Show one video less' }).click()
  await eventually(() => pager.innerText()).toMatch(/2\d–\d+ of 30/)
})

test('a long plan scrolls inside its box, and the ledger shows no counted total if the page cannot watch all videos', async ({ here }) => {
  const page = await here.visit({ viewport: { width: 390, height: 844 } })
  await ready(page)
  await page.getByRole('link', { name: 'Like generator' }).click()
  const box = await page.locator('.plan').boundingBox()
  expect(box!.height).toBeLessThan(844)
  await plan(page, Array.from({ length: videos }, () => [1, 0, 0, 0, 0, 0, 0, 0, 0, 0]))
  // An invalid value in the last row causes an error message. This message is visible, above the sums.
  await cell(page, videos - 1, 9).fill('abc')
  const [around, word, sums] = await Promise.all(['.plan', '.word', '.plan-sums'].map((part) => page.locator(part).boundingBox()))
  expect(word!.y).toBeGreaterThan(around!.y)
  expect(word!.y + word!.height).toBeLessThanOrEqual(sums!.y + sums!.height)
  await page.keyboard.press('Escape')
  await send(page).click()
  await eventually(() => page.locator('[data-sum="sent"]').innerText()).toBe('30')
  expect(await page.locator('[data-sum="counted"]').innerText()).toBe('–')
  expect(await page.locator('.ledger').innerText()).toContain('the counts of only 10 videos at a time, but the plan has 30. So the counted likes are not added up')
})

test('the last page may be shorter, so that Previous returns to the page before it', async ({ here }) => {
  const page = await here.visit()
  await ready(page)
  await page.getByRole('button', { name: 'Show one video less' }).click()
  for (const [name, range] of [['Next', '10–18'], ['Next', '19–27'], ['Next', '28–30'], ['Previous', '19–27']] as const) {
    await page.getByRole('button', { name }).click()
    await eventually(() => page.locator('.pager b').innerText()).toBe(range)
  }
})

test('a search finds a liked id that the list lacks, and its link keeps the chosen period', async ({ here }) => {
  await here.like('unlisted', 3)
  await eventually(async () => (await fetch(`${here.origin}/videos/unlisted/likes`)).text()).toContain('"total":3')
  const page = await here.visit({ timezoneId: 'Europe/Berlin' })
  await page.getByRole('searchbox').fill('unlisted')
  await eventually(() => total(page, 'unlisted')).toBe(3)
  await page.locator('#videos').getByRole('link', { name: 'unlisted' }).click()
  const link = () => page.getByRole('textbox', { name: 'Link' }).inputValue()
  await page.getByRole('button', { name: /^Period/ }).click()
  expect(await link()).toBe(`${here.origin}/v/unlisted`)
  await page.locator('.period-panel').getByRole('button', { name: 'All time' }).click()
  await eventually(link).toBe(`${here.origin}/v/unlisted?period=all&tz=Europe/Berlin`)
})

test.for(['overview', 'generate', 'docs'])('/%s opens with a final slash too, also behind a proxy', async (path, { here }) => {
  const root = await here.proxy('/likes')
  const answer = await fetch(`${root}/${path}/?period=1d`)
  expect([answer.status, answer.url]).toEqual([200, `${root}/${path}?period=1d`])
})
