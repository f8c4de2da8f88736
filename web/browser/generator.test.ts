import { expect } from 'vitest'
import { shifts, watchShifts } from './checks'
import { eventually, plan, ready, send, sentAll, total } from './sight'
import { storiesWith } from './story'

// These tests cover the like generator, the page at /generate.

const test = storiesWith(3)
const inProduction = storiesWith(3, () => ({ api: {}, gateway: { MODE: 'prod' } }))
const quiet = Array(10).fill(0)

test('the video list links to the generator, and shows the generated likes while they are sent', async ({ here }) => {
  const page = await here.visit()
  await ready(page)
  expect(await page.locator('.plan, .run').count(), 'the list itself has no generator').toBe(0)
  await page.getByRole('link', { name: 'Like generator' }).click()
  expect(page.url()).toBe(`${here.origin}/generate`)
  expect(await page.title()).toBe('Like generator · Like counter')
  expect(await page.getByRole('heading', { level: 1 }).evaluate((e) => e === document.activeElement)).toBe(true)
  await plan(page, [Array(10).fill(3), quiet, quiet])
  await send(page).click()
  await eventually(() => page.getByRole('button', { name: 'Stop', disabled: false }).count()).toBe(1)
  await page.getByRole('link', { name: 'All videos' }).click()
  await eventually(() => total(page, here.ids[0]!)).toBe(30)
  await page.goBack()
  await sentAll(page, 30)
})

test('if the script of the generator does not load, a message appears, and the rest of the page works', async ({ here }) => {
  const page = await here.visit()
  await ready(page)
  // The script is missing, as it would be after an upgrade of the gateway.
  await page.route('**/assets/generator*.js', (route) => route.abort())
  await page.getByRole('link', { name: 'Like generator' }).click()
  await eventually(() => page.getByText('The like generator has not loaded').count()).toBe(1)
  await page.getByRole('link', { name: 'All videos' }).click()
  await ready(page)
  await page.goBack()
  await page.unroute('**/assets/generator*.js')
  await page.getByRole('link', { name: 'Load the page again' }).click()
  await ready(page)
  await plan(page, [[3, ...quiet.slice(1)], quiet, quiet])
  await send(page).click()
  await page.getByRole('link', { name: 'All videos' }).click()
  await eventually(() => total(page, here.ids[0]!)).toBe(3)
})

test.for([390, 1440])('%d px: the layout does not shift on a first visit to /generate', async (width, { here }) => {
  const page = await here.open({ viewport: { width, height: 900 } })
  await here.fresh()
  await watchShifts(page)
  await page.goto(`${here.origin}/generate`)
  await ready(page)
  await page.waitForTimeout(500)
  const { sum, what } = await shifts(page)
  expect(sum, what).toBeLessThan(0.05)
})

inProduction('with MODE=prod there is no generator: no link, no address, and no script', async ({ here }) => {
  const page = await here.open()
  const scripts: string[] = []
  page.on('response', (answer) => answer.url().endsWith('.js') && scripts.push(answer.url()))
  await page.goto(here.origin)
  await ready(page)
  expect(await page.locator('body').innerText()).not.toMatch(/generator/i)
  expect(scripts).toHaveLength(1)
  expect((await page.goto(`${here.origin}/generate`))!.status()).toBe(404)
})

test('no button changes its meaning under the pointer, and a cleared plan comes back after a reload', async ({ here }) => {
  const page = await here.visit({}, 'generate')
  await ready(page)
  await plan(page, [Array(10).fill(3), quiet, quiet])
  const places = () => page.locator('.run-buttons button').evaluateAll((all) => all.map((e) => `${e.textContent.replace('Wait', 'Send likes')} ${e.getBoundingClientRect().x}`))
  const [before, state] = [await places(), () => page.locator('.run-state').innerText()]
  await send(page).click()
  await page.getByRole('button', { name: 'Stop' }).dblclick()
  await eventually(state).toContain('Stopped')
  expect(await places()).toEqual(before)
  await page.getByRole('button', { name: 'Continue' }).click()
  await page.getByRole('button', { name: 'Stop', disabled: false }).press('Enter')
  await eventually(state).toContain('Stopped')
  expect(await page.locator(':focus').innerText()).toBe('Stop')
  await page.getByRole('button', { name: 'Clear', exact: true }).dblclick()
  await page.reload()
  await eventually(state).toContain('The plan has 0 likes')
  await page.getByRole('button', { name: 'Bring the cleared plan back' }).click()
  await eventually(state).toContain('The plan has 30 likes')
})

test.for([390, 820, 1440])('%d px: each cell shows its whole number, and has its minute in sight', async (width, { here }) => {
  const page = await here.visit({ viewport: { width, height: 900 } }, 'generate')
  await ready(page)
  await plan(page, [Array(10).fill(100_000), Array(10).fill(99_999), quiet])
  expect(await page.locator('[data-cell], .plan-sums > *').evaluateAll((all) => all.filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.outerHTML))).toEqual([])
  const label = await page.locator('[data-name][data-m="6"]').first().evaluate((e) => getComputedStyle(e, '::before').content)
  expect(label.includes('7')).toBe(!(await page.locator('.plan-names').isVisible()))
})
