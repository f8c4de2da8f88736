// Drives the browsers of Debian's packages. Playwright drives only its own builds of Firefox and WebKit.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import puppeteer from 'puppeteer-core'
import { freePorts } from '../program'
import { eventually } from '../sight'
import { launch, patience } from '../world'

/** A browser with one tab. */
export type Tab = {
  goto(url: string): Promise<unknown>
  /** Runs a script in the page, and returns the awaited value of its last statement. */
  run<T>(script: string): Promise<T>
  /** Returns the value of one expression. It needs no eval, which the gateway's own page forbids. */
  evaluate(expression: string): Promise<unknown>
  click(x: number, y: number): Promise<unknown>
  /** Types text at the focus. In it, \t presses Tab, and \n Enter. */
  type(text: string): Promise<unknown>
  resize(width: number, height: number): Promise<unknown>
  /** Saves a picture. The path has no extension. */
  shoot(path: string): Promise<unknown>
  close(): Promise<void>
}

async function typeOn(keyboard: { press(key: string): Promise<void> }, text: string): Promise<void> {
  for (const key of text) await keyboard.press({ '\t': 'Tab', '\n': 'Enter' }[key] ?? key)
}

async function chromium(keepsPages = false): Promise<Tab> {
  const browser = await launch(keepsPages)
  const page = await browser.newPage()
  page.setDefaultTimeout(patience)
  return {
    goto: (url) => page.goto(url),
    run: (script) => page.evaluate(script),
    evaluate: (expression) => page.evaluate(expression),
    click: (x, y) => page.mouse.click(x, y),
    type: (text) => typeOn(page.keyboard, text),
    resize: (width, height) => page.setViewportSize({ width, height }),
    shoot: (path) => page.screenshot({ path: `${path}.png` }),
    close: () => browser.close(),
  }
}

async function firefox(extraPrefsFirefox = {}): Promise<Tab> {
  const executablePath = process.env['FIREFOX'] ?? '/usr/bin/firefox-esr'
  // Firefox refuses to run as root if HOME belongs to another user, as it does in GitHub's containers.
  const home = mkdtempSync(join(tmpdir(), 'like-counter-'))
  const removeHome = () => rmSync(home, { recursive: true, force: true, maxRetries: 5 })
  const env = { ...process.env, HOME: home }
  const browser = await puppeteer
    .launch({ browser: 'firefox', executablePath, env, extraPrefsFirefox, networkEnabled: false, timeout: patience })
    .catch((error: unknown) => {
      removeHome()
      throw error
    })
  const page = await browser.newPage()
  return {
    goto: (url) => page.goto(url, { timeout: patience }),
    run: (script) => page.evaluate(script) as Promise<never>,
    evaluate: (expression) => page.evaluate(expression),
    click: (x, y) => page.mouse.click(x, y),
    type: (text) => typeOn(page.keyboard, text),
    resize: (width, height) => page.setViewport({ width, height }),
    shoot: (path) => page.screenshot({ path: `${path}.png` }),
    close: () => browser.close().finally(removeHome),
  }
}

// Outside a task of the page, WebKit would run microtasks in the middle of the script. If Back restores a cached page
// before that task, the driver neither answers nor times out, so the script must fail by itself. The driver also calls
// the toJSON that an old library gives to arrays, so on such a page the script writes the JSON itself.
const runInTask = `return new Promise((resolve, reject) => {
  const left = () => reject(new Error('the page was left'))
  addEventListener('pagehide', left)
  new Promise((done) => setTimeout(done, 0, arguments[0]))
    .then((text) => (0, eval)(text))
    .then((value) => ([].toJSON ? { json: JSON.stringify(value ?? null, function (name) { return this[name] }) } : { value }))
    .then(resolve, reject)
    .finally(() => removeEventListener('pagehide', left))
})`

async function webkit(): Promise<Tab> {
  const [home, [port]] = [mkdtempSync(join(tmpdir(), 'like-counter-')), await freePorts(1)]
  const screen = spawn('Xvfb', ['-displayfd', '1', '-screen', '0', '1024x768x24', '-nolisten', 'tcp', '-fbdir', home], { stdio: ['ignore', 'pipe', 'ignore'] })
  const env = { PATH: process.env['PATH'], HOME: home, DISPLAY: `:${parseInt(String(await once(screen.stdout, 'data')))}`, WEBKIT_DISABLE_COMPOSITING_MODE: '1' }
  const driver = spawn('WebKitWebDriver', [`--port=${port}`], { env, stdio: 'ignore', detached: true })
  let session = ''
  const send = async <T>(path: string, body?: object): Promise<T> => {
    const answer = await fetch(`http://127.0.0.1:${port}${session}${path}`, body && { method: 'POST', body: JSON.stringify(body) })
    const { value } = (await answer.json()) as { value: T }
    if (!answer.ok) throw new Error(`WebKit: ${path}: ${JSON.stringify(value)}`)
    return value
  }
  const close = async () => {
    if (driver.pid) process.kill(-driver.pid, 'SIGKILL') // with the browser
    if (screen.kill()) await once(screen, 'exit')
    rmSync(home, { recursive: true, force: true, maxRetries: 5 })
  }
  try {
    await once(driver, 'spawn')
    await eventually(async () => (await send<{ ready: boolean }>('/status')).ready).toBe(true)
    session = `/session/${(await send<{ sessionId: string }>('/session', { capabilities: { alwaysMatch: { timeouts: { script: patience } } } })).sessionId}`
  } catch (error) {
    await close()
    throw error
  }
  return {
    goto: (url) => send('/url', { url }),
    run: async <T>(script: string): Promise<T> => {
      const { json, value = null } = await send<{ json?: string; value?: T }>('/execute/sync', { script: runInTask, args: [script] })
      return (json === undefined ? value : JSON.parse(json)) as T
    },
    evaluate: (expression) => send('/execute/sync', { script: `return ${expression}`, args: [] }),
    click: (x, y) => send('/actions', { actions: [{ type: 'pointer', id: 'mouse', actions: [
      { type: 'pointerMove', x, y }, { type: 'pointerDown', button: 0 }, { type: 'pointerUp', button: 0 }] }] }),
    type: (text) => {
      const keys = [...text.replaceAll('\t', '\uE004').replaceAll('\n', '\uE006')]
      const actions = keys.flatMap((value) => [{ type: 'keyDown', value }, { type: 'keyUp', value }])
      return send('/actions', { actions: [{ type: 'key', id: 'keyboard', actions }] })
    },
    resize: (width, height) => send('/window/rect', { width, height }),
    shoot: async (path) => copyFileSync(join(home, 'Xvfb_screen0'), `${path}.xwd`), // the driver's own screenshots hang
    close,
  }
}

export const browsers = { chromium, firefox, webkit }
