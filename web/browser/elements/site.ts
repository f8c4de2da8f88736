// A site with users and guests, whose pages reach `standalone` through a proxy. The proxy makes the faults, since it
// works in every browser, and since a request that outlives its page escapes a browser's own throttling.

import { createHmac } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer, request, type RequestListener, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { afterAll, afterEach, beforeAll, beforeEach, describe } from 'vitest'
import { freePorts, Program } from '../program'
import { eventually } from '../sight'
import { browsers, type Tab } from './browsers'

export const secret = 'a secret that is long enough for HS256'
export const nightly = process.env['BROWSERS'] === 'all'
export const sizeRule = /```css\n([^`]+)```/.exec(readFileSync(new URL('../../client/README.md', import.meta.url), 'utf8'))![1]

const ticketSecret = 'a secret that is long enough for tickets'
export const withTickets = { COUNTER_TICKET_SECRET: ticketSecret, COUNTER_LISTINGS: 'auto' }

/** Returns a ticket that lasts some seconds. */
export function ticket(id: string, life = 3600, letter = ''): string {
  const head = letter + (Math.ceil(Date.now() / 1000) + life)
  return `${head}.${createHmac('sha256', ticketSecret).update(`${head}.${id}`).digest('base64url')}`
}

/** The start of every page. `shown()` describes the elements, `seen` has its results, and `said` the last message. */
const head = `<!doctype html><html lang="en"><title>A site</title><style>:root { font-family: sans-serif } ${sizeRule}</style><script>
  var [changes, thrown, seen, said] = [[], [], new Set(), '']
  addEventListener('likechange', ({ detail }) => changes.push(detail))
  addEventListener('error', ({ message }) => thrown.push(message))
  addEventListener('unhandledrejection', ({ reason }) => thrown.push(String(reason)))
  var all = (selector) => [...document.querySelectorAll(selector)]
  var part = (name, nth = 0) => all('like-button')[nth].shadowRoot.querySelector('[part=' + name + ']')
  var shown = () => all('like-button, like-counter').flatMap(({ shadowRoot: root }) =>
    root ? [(root.querySelector('[aria-pressed=true]') ? '♥' : '') + root.querySelector('[part=count]').textContent] : []).join(' ')
  var frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)))
  void (function look() {
    if (shown()) seen.add(shown())
    said = all('like-button')[0]?.shadowRoot?.querySelector('[role=status]').textContent || said
    requestAnimationFrame(look)
  })()
</script>`

/** Sees a request such as 'PUT /dev/viewers/me/likes/cat'. It may delay it, and may answer in the server's place. */
type Fault = (request: string, answer: ServerResponse) => unknown

/** Returns a Fault that gives some requests an answer. */
export const answering = (requests: RegExp, status: number, body = '{}', type = 'application/json'): Fault => (request, answer) =>
  requests.test(request) && answer.writeHead(status, { 'access-control-allow-origin': '*', 'content-type': type }).end(body)

/** Each test has its own Site: new origins, and so empty storage and caches, a new user and a new video. */
class Site {
  static #made = 0
  readonly id = `video-${++Site.#made}`
  readonly button = `<like-button video="${this.id}"></like-button>`
  readonly requests: string[] = []
  user: string | undefined = `user-${Site.#made}`
  life = 600 // of a token, in seconds
  caching = 'no-store' // of the site's pages
  worker = '' // the script at /worker.js
  readonly renewals: string[][] = [] // the ids in each request to /tickets
  ticketsFail = false // whether that route answers with a sign-in page
  fault: Fault | undefined
  gateway = ''
  origin = ''
  tab: Tab
  readonly #pages: string[] = []

  constructor(tab: Tab) {
    this.tab = tab
  }

  /** The script of the README's snippet, which is all that a site with only guests needs. */
  get script(): string {
    return `<script type="module" src="${this.gateway}/like-button.js"></script>`
  }

  readonly serve: RequestListener = async (asked, answer) => {
    const { url } = asked
    if (url === '/tickets') {
      const ids = (await json(asked)) as string[]
      const life = 3600 + this.renewals.push(ids)
      return void answer.end(this.ticketsFail ? head : JSON.stringify(Object.fromEntries(ids.map((id) => [id, ticket(id, life)]))))
    }
    if (url === '/worker.js') return void answer.setHeader('content-type', 'text/javascript').end(this.worker)
    answer.setHeader('content-type', 'text/html; charset=utf-8').setHeader('cache-control', url === '/token' ? 'no-store' : this.caching)
    answer.end(url === '/token' ? this.user && this.token(this.user) : this.#pages[Number(url!.slice(1))])
  }

  token(sub: string): string {
    const claims = { iss: 'site', aud: 'likes', sub, exp: Date.now() / 1000 + this.life }
    const signed = [{ alg: 'HS256' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
    return `${signed}.${createHmac('sha256', secret).update(signed).digest('base64url')}`
  }

  async visit(body: string): Promise<void> {
    await this.tab.goto(`${this.origin}/${this.#pages.push(`${head}<main>${body}</main>`) - 1}`)
  }

  /** Does what the manual's likes.js does. */
  async signIn(token = `async () => (await fetch('/token')).text()`): Promise<void> {
    await this.tab.run(`import('${this.gateway}/like-button.js').then(({ LikeButtonElement, Viewer }) => {
      LikeButtonElement.viewer = new Viewer({ gateway: '${this.gateway}', token: ${token} })
    })`)
  }

  /** Opens a page with a button, and waits until that knows its heart and its number. */
  async open(as: 'guest' | 'user', body = this.button): Promise<void> {
    await this.visit(as === 'guest' ? body + this.script : body)
    if (as === 'user') await this.signIn()
    await this.tab.run(`new Promise((done) => customElements.whenDefined('like-button').then(() => {
      const { viewer, video } = all('like-button')[0]
      const stop = viewer.follow(video, ({ liked, total }) => liked !== undefined && total !== undefined && done(stop()), { count: false })
    }))`)
  }

  async click(nth = 0): Promise<void> {
    const { x, y } = await this.tab.run<DOMRect>(`part('button', ${nth}).getBoundingClientRect().toJSON()`)
    await this.tab.click(Math.round(x + 20), Math.round(y + 10))
  }

  /** Waits until a script in the page has a value. */
  async until(script: string, value: unknown): Promise<void> {
    await eventually(() => this.tab.run(script)).toEqual(value)
  }

  /** Waits until the elements show a text such as '♥1', and all clicks are confirmed. */
  shows(text: string): Promise<void> {
    return this.until(`[shown(), all('[pending]').length, thrown]`, [text, 0, []])
  }

  /** Holds some requests back until the returned function is called. */
  hold(requests: RegExp): () => void {
    let release!: () => void
    const released = new Promise<void>((done) => (release = done))
    this.fault = (request) => requests.test(request) && released
    return release
  }

  /** Repeats a viewer's like until it is accepted, because a slow disk or machine can cause the status 503 at any time. */
  async like(user: string, id = this.id, ticket = ''): Promise<void> {
    await eventually(async () => (await this.#ask(ports.api, `/viewers/me/likes/${id}?ticket=${ticket}`, user, 'PUT')).status).toBe(202)
  }

  async likesOf(user: string): Promise<string[]> {
    const { likes } = (await (await this.#ask(ports.gateway, '/viewers/me/likes', user)).json()) as { likes: { id: string }[] }
    return likes.map(({ id }) => id).sort()
  }

  /** Waits until the gateway has a total. */
  async counts(total: number, id = this.id): Promise<void> {
    await eventually(async () => (await (await fetch(`http://127.0.0.1:${ports.gateway}/videos/${id}/likes`)).json()).total).toBe(total)
  }

  #ask(port: number, path: string, user: string, method = 'GET'): Promise<Response> {
    return fetch(`http://127.0.0.1:${port}${path}`, { method, headers: { authorization: `Bearer ${this.token(user)}` } })
  }
}

export let site: Site
export let standalone: Program
let ports: { api: number; gateway: number }
const servers: Server[] = []

async function listen(serve: RequestListener): Promise<string> {
  const server = createServer(serve).listen((await freePorts(1))[0], '127.0.0.1')
  servers.push(server)
  await once(server, 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Starts a proxy for a port. A request that the browser gives up during a delay does not arrive. */
const proxy = (port: number) =>
  listen(async (asked, answer) => {
    const line = `${asked.method} ${asked.url}`
    site.requests.push(line)
    await site.fault?.(line, answer)
    if (answer.destroyed || answer.writableEnded) return
    const passed = request({ host: '127.0.0.1', port, path: asked.url, method: asked.method, headers: asked.headers, agent: false }, (got) => {
      got.pipe(answer.writeHead(got.statusCode!, got.headers))
      answer.on('close', () => passed.destroy())
    })
    asked.pipe(passed).on('error', () => answer.destroy())
  })

/** Navigates from within the page, as a visitor does. The drivers' own commands lose track of restored pages. */
export async function navigate(tab: Tab, script: string): Promise<void> {
  const from = await tab.run(`setTimeout(() => ${script}), location.href`)
  await eventually(() => tab.run(`location.href !== '${from}' && document.readyState`).catch(() => undefined)).toBe('complete')
}

type Options = { main: boolean; keepsPages?: true; settings?: Record<string, string> }

/**
 * Declares a file's tests for each browser. Unless they are `main` ones, Firefox and WebKit run them only at night.
 * With `keepsPages`, pages may stay in the back/forward cache. `settings` are further ones for `standalone`.
 */
export function inBrowsers({ main, keepsPages, settings }: Options, tests: (browser: string) => void): void {
  let dir: string
  beforeAll(async () => {
    const [kafka, api, gateway, admin] = (await freePorts(4)) as [number, number, number, number]
    ports = { api, gateway }
    standalone = new Program('standalone', admin, {
      COUNTER_DATA_DIR: (dir = mkdtempSync(join(tmpdir(), 'like-counter-'))),
      COUNTER_KAFKA_ADDR: `127.0.0.1:${kafka}`,
      COUNTER_API_ADDR: `127.0.0.1:${api}`,
      COUNTER_GATEWAY_ADDR: `127.0.0.1:${gateway}`,
      COUNTER_PAGE_API: `${await proxy(api)}/dev`,
      COUNTER_ANONYMOUS: 'off',
      COUNTER_LISTINGS: 'public', // for live rankings
      COUNTER_TOKEN_ISSUER: 'site',
      COUNTER_TOKEN_AUDIENCE: 'likes',
      COUNTER_TOKEN_SECRET: secret,
      COUNTER_GUESTS: 'on',
      COUNTER_GUESTS_PER_HOUR: '0',
      ...settings,
    })
    await standalone.start()
  })
  afterAll(async () => {
    for (const server of servers) server.close().closeAllConnections()
    await standalone?.stop()
    rmSync(dir, { recursive: true, force: true })
  })
  const all = nightly || (main && process.env['BROWSERS'] !== 'chromium')
  for (const [name, start] of Object.entries(browsers).slice(0, all ? undefined : 1)) {
    describe(name, { concurrent: false }, () => {
      let tab: Tab
      beforeAll(async () => void (tab = await (name === 'chromium' ? browsers.chromium(keepsPages) : start())))
      afterAll(() => tab?.close())
      beforeEach(async () => {
        site = new Site(tab)
        site.gateway = await proxy(ports.gateway)
        site.origin = await listen(site.serve)
        if (!keepsPages) return
        site.tab = { ...tab, goto: (url) => navigate(tab, `location.assign('${url}')`) }
        site.caching = 'no-cache'
      })
      afterEach(async ({ task }) => {
        if (task.result?.errors?.length) console.error(site.requests.join('\n'))
        if (keepsPages) await site.visit('')
        await tab.goto('about:blank')
      })
      tests(name)
    })
  }
}
