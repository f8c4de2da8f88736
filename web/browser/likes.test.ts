import { expect } from 'vitest'
import { card, cell, earlyInWindows, eventually, finished, generator, ledger, paste, plan, ready, running, send, sentAll, settled, total } from './sight'
import { storiesWith } from './story'

const test = storiesWith(3)

test('a press of the heart is one like, a second press takes the like back, and all browsers see each change', async ({ here }) => {
  const first = here.ids[0]!
  const [one, two] = [await here.visit(), await here.visit({ viewport: { width: 390, height: 844 } })]
  await Promise.all([ready(one), ready(two)])
  const before = (await total(one, first))!
  await card(one, first).getByRole('button', { name: 'Like Stream processing made simple' }).click()
  await card(two, first).getByRole('button', { name: 'Like Stream processing made simple' }).press('Enter')
  for (const page of [one, two]) await eventually(() => total(page, first)).toBe(before + 2)
  // A page that opens later gets the same total at once.
  const three = await here.visit()
  await eventually(() => total(three, first)).toBe(before + 2)
  // The browser remembers its like.
  await one.reload()
  const heart = card(one, first).getByRole('button', { name: 'Like Stream processing made simple', pressed: true })
  await heart.click()
  for (const page of [one, two, three]) await eventually(() => total(page, first)).toBe(before + 1)
  expect(await card(one, first).getByRole('button', { pressed: false }).innerText()).toContain('Like')
})

test('likes sent by the generator are counted exactly, and two browsers show the same totals', async ({ here }) => {
  const [one, two] = [await here.visit(), await here.visit()]
  await Promise.all([ready(one), ready(two)])
  const sender = await generator(one)
  await plan(sender, [
    [9, 0, 14, 3, 1, 0, 0, 25, 2, 7],
    [1, 1, 1, 1, 1, 1, 1, 1, 1, 1],
    [0, 0, 0, 0, 0, 0, 0, 0, 0, 0],
  ])
  await send(sender).click()
  await sentAll(sender, 71)
  for (const page of [one, two]) {
    for (const [i, likes] of [61, 10, 0].entries()) await eventually(() => total(page, here.ids[i]!)).toBe(likes)
  }
  await eventually(() => ledger(sender, 'counted')).toBe(71)
  expect(await ledger(sender, 'planned')).toBe(71)
  expect(await sender.locator('.ledger').innerText()).toContain('Every like that was sent is counted, once.')
  // For each window length, the counts add up to the 71 likes. The total does not change afterward.
  for (const name of ['2 s', '10 s', '20 s']) {
    await sender.locator('.ledger').getByRole('radio', { name }).check()
    expect(await settled(sender), name).toEqual([71, 71, 71])
  }
  expect(await ledger(sender, 'counted')).toBe(71)
})

test('a running count falls to zero when its window ends, and the finished window shows the likes', async ({ here }) => {
  const third = here.ids[2]!
  const page = await here.visit()
  await ready(page)
  await earlyInWindows()
  await here.like(third, 5)
  for (const row of [1, 2]) await eventually(() => running(page, third, row)).toBe(5)
  for (const row of [0, 1, 2]) await eventually(() => running(page, third, row)).toBe(0)
  await eventually(() => finished(page, third, 2)).toBe(5)
})

test('a generator that is reloaded in the middle of a plan sends nothing twice, and continues when the user resumes it', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.visit()
  await ready(page)
  const sender = await generator(page)
  await plan(sender, [Array(10).fill(20), Array(10).fill(0), Array(10).fill(0)])
  await send(sender).click()
  await eventually(() => total(page, first)).toBeGreaterThan(30)
  await sender.reload()
  await ready(sender)
  const state = sender.locator('.run-state')
  await eventually(() => state.innerText()).toMatch(/Stopped in window \d+ · \d+ of 200 likes sent/)
  expect(await cell(sender, 0, 0).inputValue(), 'the plan is kept').toBe('20')
  await sender.getByRole('button', { name: 'Continue' }).click()
  await sentAll(sender, 200)
  await eventually(() => total(page, first)).toBe(200)
  await eventually(() => ledger(sender, 'counted')).toBe(200)
  await sender.locator('.ledger').getByRole('radio', { name: '20 s' }).check() // shorter windows may have closed meanwhile
  expect(await settled(sender)).toEqual([200, 200, 200])
  expect(await total(page, first), 'the total stays').toBe(200)
})

test('if the answers of the API are lost, the likes are sent again, and counted once', async ({ here }) => {
  const first = here.ids[0]!
  const page = await here.visit()
  await ready(page)
  const sender = await generator(page)
  let lost = 0
  await sender.route(`${here.apiUrl}/videos/*/likes`, async (route) => {
    if (lost === 3) return route.continue()
    lost++
    await route.fetch() // the like is counted,
    await route.abort('connectionreset') // but the page gets no answer
  })
  await plan(sender, [Array(10).fill(2), Array(10).fill(0), Array(10).fill(0)])
  await send(sender).click()
  await sentAll(sender, 20)
  expect(await sender.locator('.failures').innerText()).toContain('3 failed tries. A like that is sent again counts once.')
  await eventually(() => sender.locator('.ledger').innerText()).toContain('Every like that was sent is counted, once.')
  expect(await settled(sender)).toEqual([20, 20, 20])
  await eventually(() => total(page, first)).toBe(20)
})

test('the focus can move on from a cell that Escape has restored', async ({ here }) => {
  const page = await here.visit({}, 'generate')
  await ready(page)
  await cell(page, 0, 0).focus()
  await page.keyboard.type('99')
  // Escape is pressed and the focus moves within one frame. This happens to fast typists, and on slow machines.
  await page.evaluate(async () => {
    document.activeElement!.dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape', bubbles: true }))
    document.querySelector<HTMLInputElement>('[data-cell="0.1"]')!.focus()
    const frame = () => new Promise(requestAnimationFrame)
    for (let i = 0; i < 3; i++) await frame()
  })
  await page.keyboard.type('12')
  await page.keyboard.press('Tab')
  expect(await cell(page, 0, 1).inputValue()).toBe('12')
})

test('the plan can be edited by keyboard alone', async ({ here }) => {
  const page = await here.visit({}, 'generate')
  await ready(page)
  const at = (row: number, minute: number) => expect(cell(page, row, minute).evaluate((e) => e === document.activeElement))
  const row = page.locator('.plan-row').nth(1)
  await cell(page, 0, 0).focus()
  await page.keyboard.type('7')
  const others = (await Promise.all([1, 2, 3, 4].map((m) => cell(page, 0, m).inputValue()))).map(Number)
  expect(await row.locator('.plan-half').first().textContent(), 'the sum changes while a number is typed').toBe(String(7 + others.reduce((a, b) => a + b)))
  await page.keyboard.press('Enter')
  await at(1, 0).resolves.toBe(true)
  await page.keyboard.press('ArrowUp')
  expect(await cell(page, 0, 0).inputValue()).toBe('7')
  await page.keyboard.type('99')
  await page.keyboard.press('Escape')
  expect(await cell(page, 0, 0).inputValue(), 'Escape restores').toBe('7')
  await page.keyboard.press('Tab')
  await at(0, 1).resolves.toBe(true)
  await page.keyboard.type('12')
  await page.keyboard.press('Tab')
  expect(await cell(page, 0, 1).inputValue(), 'Tab saves').toBe('12')
  await page.keyboard.press('ArrowRight')
  await at(0, 3).resolves.toBe(true)
  await page.keyboard.press('ArrowDown')
  await at(1, 3).resolves.toBe(true)
  await paste(page, '1\t2\t3')
  expect(await Promise.all([3, 4, 5].map((m) => cell(page, 1, m).inputValue()))).toEqual(['1', '2', '3'])
  const kept = await cell(page, 1, 6).inputValue()
  await cell(page, 1, 5).focus()
  await paste(page, '4\tmany')
  expect(await cell(page, 1, 5).inputValue(), 'if one of the values is invalid, nothing is pasted').toBe('3')
  expect(await cell(page, 1, 6).inputValue()).toBe(kept)
  expect(await page.locator('.plan-minute:has([data-cell="1.5"]) .word').innerText()).toContain('“many”')
})
