import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { freePorts } from './program'
import { eventually } from './sight'
import { launch, patience } from './world'

// These tests start the script of `make run`, on other ports, and put the README's three lines on a page.

const root = new URL('../..', import.meta.url).pathname
const lines = /^```html\n([^]*?)^```/m.exec(readFileSync(join(root, 'README.md'), 'utf8'))![1]!

let browser: Browser
beforeAll(async () => void (browser = await launch()))
afterAll(() => browser?.close())

async function makeRun(settings: Record<string, string> = {}) {
  const [kafka, apiPort, gatewayPort, admin] = await freePorts(4)
  const [api, gateway] = [`http://localhost:${apiPort}/dev`, `http://localhost:${gatewayPort}`]
  const data = mkdtempSync(join(tmpdir(), 'like-counter-'))
  const env = {
    PATH: process.env['PATH'], COUNTER_DATA_DIR: data, COUNTER_KAFKA_ADDR: `127.0.0.1:${kafka}`,
    COUNTER_API_ADDR: `127.0.0.1:${apiPort}`, COUNTER_GATEWAY_ADDR: `127.0.0.1:${gatewayPort}`,
    COUNTER_ADMIN_ADDR: `127.0.0.1:${admin}`, ...settings,
  }
  let output = ''
  let stop: () => Promise<unknown>
  const start = async () => {
    const program = spawn(join(root, 'scripts/run/run.sh'), { env })
    for (const stream of [program.stdout, program.stderr]) stream.on('data', (text) => (output += text))
    const closed = once(program, 'close')
    stop = () => (program.kill(), closed)
    await eventually(() => status('GET', `http://127.0.0.1:${admin}/readyz`)).toBe(200)
  }
  let html = lines.replace('https://likes.example.com', gateway)
  const site = createServer((_, response) => {
    response.setHeader('content-type', 'text/html')
    response.end(`<!doctype html>${html}`)
  })
  onTestFinished(async ({ task }) => {
    for (const context of browser.contexts()) await context.close()
    site.close()
    await stop()
    if (task.result?.errors?.length) console.error(output)
    rmSync(data, { recursive: true, force: true })
  })
  await Promise.all([once(site.listen(0, '127.0.0.1'), 'listening'), start()])
  return {
    api,
    gateway,
    restart: () => stop().then(start),
    total: async () => ((await (await fetch(`${gateway}/videos/cat/likes`)).json()) as { total: number }).total,
    /** Saves the site's page as a file, and returns its address. */
    save() {
      writeFileSync(join(data, 'page.html'), `<!doctype html>${html}`)
      return `file://${data}/page.html`
    },
    async visit(host: string, content = html) {
      html = content
      const page = await browser.newPage()
      page.setDefaultTimeout(patience)
      await page.goto(`http://${host}:${(site.address() as AddressInfo).port}`)
      return page
    },
  }
}

async function status(method: string, url: string, headers: Record<string, string> = {}): Promise<number> {
  const answer = await fetch(url, { method, headers })
  await answer.arrayBuffer()
  return answer.status
}

const button = (page: Page, pressed: boolean) => page.locator('like-button').getByRole('button', { pressed })

test.for([
  ['localhost', {}],
  ['127.0.0.1', {}],
  ['localhost', { COUNTER_GUESTS: 'on' }],
] as const)('on %s with %o, a click likes, a reload remembers, and a second click takes back', { concurrent: false }, async ([host, settings]) => {
  const run = await makeRun(settings)
  const page = await run.visit(host)
  await button(page, false).click()
  await eventually(run.total).toBe(1)
  await page.reload()
  await button(page, true).waitFor()

  await run.restart() // with another secret
  await page.reload()
  await button(page, true).click()
  await eventually(run.total).toBe(0)
  await button(page, false).waitFor()
})

test('the button that the page of a video shares can like', { concurrent: false }, async () => {
  const run = await makeRun()
  const video = await browser.newPage()
  await video.goto(`${run.gateway}/v/cat`)
  const page = await run.visit('localhost', await video.getByRole('textbox', { name: 'Button' }).inputValue())
  await button(page, false).click()
  await eventually(run.total).toBe(1)
})

test('a page that is opened as a file is told to use a server, and not to change a setting', { concurrent: false }, async () => {
  const run = await makeRun()
  const page = await browser.newPage()
  let logged = ''
  page.on('console', (message) => (logged += message.text()))
  await page.goto(run.save())
  await button(page, false).click()
  await eventually(() => logged).toContain('serve this page')
  expect(logged).not.toContain('_ORIGINS')
})

test("the guide's stream outlasts a proxy's 502", { concurrent: false }, async () => {
  const run = await makeRun()
  const example = /^```js\n([^]*?)^```/m.exec(readFileSync(join(root, 'docs/reading.md'), 'utf8'))![1]!
  const page = await run.visit('localhost', '')
  const logged: string[] = []
  page.on('console', (message) => logged.push(message.text()))
  await page.route(/\/stream/, (route) => route.fulfill({ status: 502 }), { times: 1 })
  await page.addScriptTag({ content: example.replace('http://localhost:8000', run.gateway) })
  expect(await status('POST', `${run.api}/videos/cat/likes`)).toBe(200)
  await eventually(() => logged).toContain('1')
})

test('curl needs no token, and neither foreign pages nor other machines gain anything', { concurrent: false }, async () => {
  const { api, gateway } = await makeRun()
  for (const headers of [{}, { authorization: 'Bearer ignored' }] as Record<string, string>[]) {
    expect(await status('POST', `${api}/videos/cat/likes`, headers)).toBe(200)
    expect(await status('PUT', `${api}/viewers/ann/likes/cat`, headers)).toBe(202)
    await eventually(() => status('GET', `${gateway}/viewers/ann/likes`, headers)).toBe(200)
  }
  for (const origin of ['https://site.example', 'http://localhost.example', 'http://notlocalhost', 'null']) {
    expect(await status('POST', `${api}/guests`, { origin }), origin).toBe(403)
  }
  const afar = { 'x-forwarded-for': '192.0.2.1' }
  expect(await status('POST', `${api}/guests`, afar)).toBe(404)
  expect(await status('POST', `${api}/videos/cat/likes`, { ...afar, origin: 'http://127.0.0.2' })).toBe(403)
  expect(await (await fetch(`${gateway}/config.json`, { headers: afar })).json()).not.toHaveProperty('guests')
})

test.for([{ COUNTER_GUESTS: 'off' }, { COUNTER_VIEWERS: 'off' }, { COUNTER_ANONYMOUS: 'off' }])(
  'with %o, there are no guests', { concurrent: false },
  async (settings) => {
    const { api } = await makeRun(settings as unknown as Record<string, string>)
    expect(await status('POST', `${api}/guests`)).toBe(404)
  },
)
