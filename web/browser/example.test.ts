import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { Browser, Page, Request } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { axeFindings } from './checks'
import { freePorts } from './program'
import { eventually } from './sight'
import { launch, patience } from './world'

// These tests run the commands of docs/button.md, on other ports, and then use the example site.

const root = new URL('../..', import.meta.url).pathname
const manual = readFileSync(join(root, 'docs/button.md'), 'utf8')
const blocks = (language: string) => [...manual.matchAll(new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\``, 'gm'))].map(([, text]) => text!)

const home = mkdtempSync(join(tmpdir(), 'like-counter-'))
const shells: { shell: ChildProcess; closed: Promise<unknown[]> }[] = []
let output = ''
let browser: Browser
let site: string
let gateway: string
let api: string

const answers = (url: string) => eventually(() => fetch(url).then(async (answer) => (await answer.text(), answer.status))).toBe(200)

beforeAll(async () => {
  const [kafka, apiAddress, gatewayAddress, admin, siteAddress] = (await freePorts(5)).map((port) => `127.0.0.1:${port}`)
  const port = siteAddress!.split(':')[1]!
  site = `http://site.example:${port}` // not the API's host, whose pages are always allowed
  gateway = `http://${gatewayAddress}`
  api = `http://${apiAddress}`
  const env = {
    HOME: home, PATH: `${join(root, 'dist')}:${dirname(process.execPath)}:${process.env['PATH']}`, PORT: port, GATEWAY: gateway, API: api,
    COUNTER_KAFKA_ADDR: kafka, COUNTER_API_ADDR: apiAddress, COUNTER_GATEWAY_ADDR: gatewayAddress, COUNTER_ADMIN_ADDR: admin,
  }
  const run = (commands: string) => {
    const shell = spawn('sh', ['-ec', commands.replaceAll('http://localhost:8080', site)], { cwd: home, env, detached: true })
    for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (text) => (output = (output + text).slice(-8000)))
    shells.push({ shell, closed: once(shell, 'close') })
    return shells.at(-1)!.closed
  }
  symlinkSync(join(root, 'web'), join(home, 'web'))
  mkdirSync(join(root, 'dist/screens'), { recursive: true })
  const [counter, imports, server, ...others] = blocks('sh')
  expect(others).toEqual([])
  void run(counter!)
  await answers(`http://${admin}/readyz`)
  expect((await run(imports!))[0], output).toBe(0)
  void run(server!)
  await answers(`http://${siteAddress}`)
  browser = await launch()
}, 180_000)

afterEach(async ({ task }) => {
  if (task.result?.errors?.length) console.error(output)
  for (const context of browser.contexts()) await context.close()
})

afterAll(async () => {
  await browser?.close()
  for (const { shell } of shells) if (shell.exitCode === null) process.kill(-shell.pid!, 'SIGKILL') // with its programs
  await Promise.all(shells.map(({ closed }) => closed))
  rmSync(home, { recursive: true, force: true })
})

async function visit(user?: string): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 390, height: 844 } })
  context.setDefaultTimeout(patience)
  if (user) await context.addCookies([{ name: 'user', value: user, url: site }])
  const page = await context.newPage()
  await page.goto(site)
  return page
}

async function anotherTab(page: Page): Promise<Page> {
  const tab = await page.context().newPage()
  await tab.goto(site)
  return tab
}

const element = (page: Page, id: string) => page.locator(`like-button[video=${id}]`)
const button = (page: Page, id: string) => element(page, id).getByRole('button')

/** Returns what a button shows, such as 'pressed 3'. */
const shown = (page: Page, id: string) =>
  element(page, id).evaluate((e) => [
    ...(e.shadowRoot!.querySelector('[aria-pressed=true]') ? ['pressed'] : []),
    ...['pending', 'signed-out'].filter((name) => e.hasAttribute(name)),
    e.shadowRoot!.querySelector('[part=count]')!.textContent,
  ].join(' '))

/** Records each text of a part. Returns a function that gives the texts, since some show only briefly. */
async function record(page: Page, id: string, selector: string): Promise<() => Promise<string[]>> {
  const texts = await element(page, id).locator(selector).evaluateHandle((part) => {
    const texts = [part.textContent]
    new MutationObserver(() => part.textContent !== texts.at(-1) && texts.push(part.textContent)).observe(part, { childList: true, subtree: true })
    return texts
  })
  return () => texts.jsonValue()
}

const counted = async (id: string) => ((await (await fetch(`${gateway}/videos/${id}/likes`)).json()) as { total: number }).total

test('the manual shows the code of the example', { concurrent: false }, () => {
  const source = (name: string) => readFileSync(join(root, 'web/example', name), 'utf8')
  expect(source('likes.js')).toContain(blocks('js')[0])
  for (const line of blocks('html')[0]!.split('\n')) expect(source('index.html')).toContain(line)
})

test("the site's own script runs while the gateway does not answer", { concurrent: false }, async () => {
  const page = await visit()
  await page.route(`${gateway}/**`, () => undefined)
  await page.goto(site, { waitUntil: 'commit' })
  await page.locator('html[data-ready]').waitFor()
  expect(await page.evaluate(() => customElements.get('like-button'))).toBeUndefined()
})

test('without a token, nobody can like, or read likes', { concurrent: false }, async () => {
  const requests = [['POST', `${api}/dev/videos/cat/likes`], ['PUT', `${api}/dev/viewers/ann/likes/cat`], ['GET', `${gateway}/viewers/ann/likes`]] as const
  for (const [method, url] of requests) expect((await fetch(url, { method })).status, url).toBe(401)
})

test('a visitor is asked to sign in, finds the imported likes, and loses them in all tabs by signing out', { concurrent: false }, async () => {
  const page = await visit()
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(error.message))
  page.on('console', (message) => /Content Security|Trusted/i.test(message.text()) && problems.push(message.text()))
  await eventually(() => shown(page, 'cat')).toBe('signed-out 3')
  const said = await record(page, 'cat', '[role=status]')
  await button(page, 'cat').click()
  await eventually(said).toContain('Sign in to like.')
  await page.keyboard.press('Enter') // the site has moved the focus to "Sign in as ann"
  await eventually(() => shown(page, 'cat')).toBe('pressed 3')
  await eventually(() => shown(page, 'dog')).toBe('1')
  expect(await axeFindings(page)).toEqual([])
  await page.screenshot({ path: join(root, 'dist/screens/button-example.png') })
  const counter = () => document.body.appendChild(Object.assign(document.createElement('like-counter'), { video: 'cat' })).shadowRoot!.textContent
  expect(await page.evaluate(counter), 'a counter shares the stream, so it knows the count at once').toBe('3 likes')

  const tab = await anotherTab(page)
  await eventually(() => shown(tab, 'cat')).toBe('pressed 3')
  await page.getByRole('button', { name: 'Sign in as bob' }).click()
  await eventually(() => shown(tab, 'dog')).toBe('pressed 1')
  await page.getByRole('button', { name: 'Sign out' }).click()
  await eventually(() => shown(tab, 'dog')).toBe('signed-out 1')
  expect(problems).toEqual([])
})

test('a click counts once, shows in another tab and survives a reload; of fast clicks, the last wins', { concurrent: false }, async () => {
  const page = await visit('ann')
  const tab = await anotherTab(page)
  await eventually(() => shown(tab, 'cat')).toBe('pressed 3')
  await eventually(() => shown(page, 'cat')).toBe('pressed 3')
  await eventually(() => shown(page, 'dog')).toBe('1')
  const counts = await record(page, 'dog', '[part=count]')
  await page.getByRole('button', { name: 'Like A dog learns to swim', pressed: false }).press('Enter')
  for (const each of [page, tab]) await eventually(() => shown(each, 'dog')).toBe('pressed 2')
  expect(await counts()).toEqual(['1', '2'])
  await page.reload()
  await eventually(() => shown(page, 'dog')).toBe('pressed 2')

  await button(page, 'dog').click({ clickCount: 7 })
  await eventually(() => counted('dog')).toBe(1)
  for (const each of [page, tab]) await eventually(() => shown(each, 'dog')).toBe('1')
})

test('a like that keeps failing waits; one that arrives late does not undo the next click', { concurrent: false }, async () => {
  const page = await visit('bob')
  await eventually(() => shown(page, 'cat')).toBe('pressed 3')
  await eventually(() => shown(page, 'otter')).toBe('0')
  const counts = await record(page, 'otter', '[part=count]')
  const lost: Request[] = []
  let unlikes = 0
  await page.route(`${api}/**`, (route) => {
    if (route.request().method() === 'DELETE') unlikes++
    if (route.request().method() !== 'PUT') return route.continue()
    lost.push(route.request())
    return route.abort('timedout')
  })
  await button(page, 'otter').click()
  await page.locator('like-button[video=otter][delayed]').waitFor()
  expect([await shown(page, 'otter'), await counts()]).toEqual(['pressed pending 1', ['0', '1']])

  await button(page, 'otter').click()
  await eventually(async () => [unlikes > 0, await shown(page, 'otter')]).toEqual([true, '0'])
  unlikes = 0
  const late = await fetch(lost[0]!.url(), { method: 'PUT', headers: { authorization: lost[0]!.headers()['authorization']! } })
  expect(late.status).toBe(202)
  await eventually(async () => [unlikes > 0, await shown(page, 'otter'), await counted('otter')]).toEqual([true, '0', 0])
})
