import { expect } from 'vitest'
import { card, eventually, lamps, ready, total } from './sight'
import { storiesWith } from './story'

// These tests open the page under different host names of one machine. COUNTER_API_ORIGINS is not set.

// In these tests, the programs listen on all addresses, as they do by default.
const test = storiesWith(3, ({ api, gateway }) => ({
  api: { COUNTER_API_ORIGINS: undefined, COUNTER_API_ADDR: `:${api}` },
  gateway: { COUNTER_GATEWAY_ADDR: `:${gateway}` },
}))

// In these tests, the API and the page have different host names.
const elsewhere = storiesWith(3, ({ api }) => ({
  api: { COUNTER_API_ORIGINS: undefined },
  gateway: { COUNTER_PAGE_API: `http://api.example:${api}/dev` },
}))

test.for(['127.0.0.1', '[::1]', 'counter.example'])('opened under the host name %s, the page receives counts and can send likes', async (host, { here }) => {
  const page = await here.open()
  await page.goto(here.origin.replace('127.0.0.1', host))
  await ready(page)
  await card(page, here.ids[0]!).getByRole('button', { name: /^Like/ }).click()
  await eventually(() => total(page, here.ids[0]!)).toBe(1)
})

elsewhere('if the API does not allow the origin of the page, the page names the setting to change', async ({ here }) => {
  const page = await here.visit()
  await eventually(() => lamps(page)).toMatch(/Live\s+Likes blocked/)
  const api = here.apiUrl.replace('127.0.0.1', 'api.example')
  const why = `API at ${api} answers, but does not allow pages from ${here.origin}: add ${here.origin} to COUNTER_API_ORIGINS where the API runs`
  expect(await page.locator('.trouble').innerText()).toContain(why)
  expect(await page.locator('.empty').innerText()).toContain(why)
  // If the API is not running, the page reports that the API does not answer, instead of naming the setting.
  await here.api.stop()
  await eventually(() => page.locator('.trouble').innerText()).toContain(`API at ${api} does not answer`)
})
