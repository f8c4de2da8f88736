import { createHash } from 'node:crypto'
import { expect } from 'vitest'
import { card, eventually, total } from './sight'
import { storiesWith } from './story'

// The page offers only what the settings allow.

const key = 'counter_KEYOFTHISTEST'
const both = (settings: Record<string, string>) => storiesWith(3, () => ({ api: settings, gateway: settings }))

both({ COUNTER_ANONYMOUS: 'off' })('without anonymous likes, the page offers none', async ({ here }) => {
  for (const path of ['', `v/${here.ids[0]}`, 'generate']) {
    const page = await here.visit({}, path)
    await page.getByText('Read-only', { exact: true }).waitFor()
    await page.getByText(path === 'generate' ? 'COUNTER_ANONYMOUS' : 'Stream processing made simple').first().waitFor()
    expect(await page.getByRole('button', { name: /^(Like|Send)/ }).count()).toBe(0)
    expect(await page.getByRole('link', { name: 'Like generator' }).count()).toBe(0)
  }
})

both({ COUNTER_ANONYMOUS: 'single' })('with single likes, the page does not offer to take one back', async ({ here }) => {
  const page = await here.visit()
  const button = card(page, here.ids[0]!).getByRole('button', { name: /^Like/ })
  await button.click()
  await eventually(() => total(page, here.ids[0]!)).toBe(1)
  expect(await button.isDisabled()).toBe(true)
  await button.click({ force: true })
  expect(await button.getAttribute('aria-pressed')).toBe('true')
})

const keys = `shop:${createHash('sha256').update(key).digest('hex')}`
const defaults = both({ COUNTER_ANONYMOUS: 'auto', COUNTER_LISTINGS: 'auto', COUNTER_API_KEYS: keys })

defaults('by default, a stranger sees the list and likes once, and rankings need a key', async ({ here }) => {
  const page = await here.visit()
  const button = card(page, here.ids[1]!).getByRole('button', { name: /^Like/ })
  await button.click()
  await eventually(() => total(page, here.ids[1]!)).toBe(1)
  expect(await button.isDisabled()).toBe(true)
  expect(await page.locator('.trending').count()).toBe(0)

  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByLabel('Server key').fill(key)
  await page.keyboard.press('Enter')
  await page.locator('.most-liked').waitFor()
  await page.getByRole('link', { name: 'Videos', exact: true }).click()
  await eventually(() => page.locator('.trending').innerText()).toContain('Faust rocks')

  await page.getByRole('button', { name: 'Forget the key' }).click()
  await eventually(() => page.locator('.trending').count()).toBe(0)
})

const guarded = { COUNTER_LISTINGS: 'auto', COUNTER_API_KEYS: keys }
const examples = storiesWith(3, () => ({ api: { ...guarded, COUNTER_VIDEOS_FILE: undefined }, gateway: guarded }))

examples('the search and the period outlast a reload, and no unlisted id outlasts the key', async ({ here }) => {
  await here.like('draft', 50)
  const page = await here.visit({}, 'overview')
  await page.getByLabel('Server key').fill(`Bearer ${key}`)
  await page.keyboard.press('Enter')
  await page.locator('.most-liked').waitFor()
  await page.goto(`${here.origin}/?q=dra`)
  await page.getByLabel('Period').selectOption('All time')
  await page.getByLabel('Search videos').fill('draf')
  await page.reload()
  await eventually(() => total(page, 'draft')).toBe(50)
  expect([await page.getByLabel('Search videos').inputValue(), await page.getByLabel('Period').inputValue()]).toEqual(['draf', '6'])
  await page.getByLabel('Search videos').fill('')
  await page.getByRole('button', { name: 'Forget the key' }).click()
  await eventually(() => page.locator('.card').count()).toBe(3)
  expect(await page.locator('main').innerText()).not.toContain('draft')
})

const hidden = both({ COUNTER_LISTINGS: 'private', COUNTER_API_KEYS: keys })

hidden('a private page opens with a server key, until the key is replaced', async ({ here }) => {
  await here.like(here.ids[1]!, 2)
  const page = await here.visit()
  const enter = async (text: string) => {
    await page.getByLabel('Server key').fill(text)
    await page.keyboard.press('Enter')
  }
  await enter('wrong')
  await eventually(() => page.getByRole('alert').innerText()).toContain('not a server key')
  await enter(key)
  for (let reloads = 0; reloads < 2; reloads++) {
    await eventually(() => total(page, here.ids[1]!)).toBe(2)
    await eventually(() => page.locator('.trending').innerText()).toContain('Faust rocks')
    await page.reload()
  }
  expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toMatch(/counter_KEY|Faust/)

  await here.gateway.stop()
  here.gateway.set('COUNTER_API_KEYS', `shop:${'0'.repeat(64)}`)
  await here.gateway.start()
  await page.reload()
  await page.getByLabel('Server key').waitFor()
})

const ticketed = both({ COUNTER_TICKET_SECRET: 't'.repeat(32), COUNTER_LISTINGS: 'auto', COUNTER_API_KEYS: keys })

ticketed('with tickets, a server key shows and sends likes, also without Socket.IO', async ({ here }) => {
  const page = await here.visit()
  await page.getByLabel('Server key').fill(key)
  await page.keyboard.press('Enter')
  await card(page, here.ids[1]!).getByRole('button', { name: /^Like/ }).click()
  await eventually(() => total(page, here.ids[1]!)).toBe(1)

  await page.route('**/socket.io/**', (route) => route.abort())
  await page.routeWebSocket(/socket\.io/, (socket) => socket.close())
  await page.reload()
  await eventually(() => total(page, here.ids[1]!)).toBe(1)

  await page.goto(`${here.origin}/v/${here.ids[1]}`)
  expect(await page.getByLabel('Live count', { exact: true }).inputValue()).toContain('ticket="TICKET"')
})
