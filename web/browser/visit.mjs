// Visits a site with a like button, for scripts/test/one-server.sh:
//
//   node visit.mjs STORAGE ORIGIN HTML STATE [STATE]
//
// STORAGE is a file that keeps the browser's storage between visits. A state is "PRESSED TOTAL", such as "true 3".
// The button must reach the first state. If there is a second, a click must bring the button to it, and the stream of
// counts must bring the new total to another visitor, who cannot poll.
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer } from 'node:http'
import process from 'node:process'
import { chromium } from 'playwright-core'

const [storage, origin, html, first, second] = process.argv.slice(2)
const site = createServer((_, answer) => answer.setHeader('Content-Type', 'text/html').end(`<!doctype html>${html}`))
await once(site.listen(new URL(origin).port, '127.0.0.1'), 'listening')
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking'],
})

async function open(storageState) {
  // The script that calls this one checks the certificate with curl.
  const page = await browser.newPage({ storageState, ignoreHTTPSErrors: true })
  page.setDefaultTimeout(120_000)
  page.on('console', (message) => message.type() === 'error' && console.error(message.text()))
  await page.goto(origin)
  return page
}

function shows(page, state) {
  const [pressed, total] = state.split(' ')
  const button = page.getByRole('button', { pressed: pressed === 'true' })
  return page.locator('like-button', { has: button }).getByText(total, { exact: true }).waitFor()
}

try {
  const guest = await open(existsSync(storage) ? storage : undefined)
  await shows(guest, first)
  if (second) {
    const other = await open()
    await shows(other, `false ${first.split(' ')[1]}`)
    await other.route(/\/(totals|videos\/likes)\?/, (route) => route.abort())
    await guest.getByRole('button').click()
    await shows(guest, second)
    await shows(other, `false ${second.split(' ')[1]}`)
  }
  await guest.context().storageState({ path: storage })
} finally {
  await browser.close()
  site.close()
}
