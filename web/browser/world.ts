import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, request, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { chromium, type Browser, type BrowserContext, type BrowserContextOptions, type Page } from 'playwright-core'
import { freePorts, Program } from './program'

const titles = ['Stream processing made simple', 'Faust rocks', 'How to create distributed counter', 'Tides', 'Bread',
  'Plum', 'Trieste', 'Moss']

/** The length of the shortest window in milliseconds. A plan of the like generator lasts ten such windows. */
export const pane = 2000

/** With the default grace, each test would wait seven seconds for a final count. */
export const shortPanes = { COUNTER_PANE: `${pane}ms`, COUNTER_GRACE: '1s', COUNTER_IDLE_AFTER: '500ms' }

/** How many milliseconds a test waits for an expectation to hold. The time is long enough for a busy machine. */
export const patience = 60_000

/**
 * Returns additional settings for the API and the gateway of a Place, given their ports. If the value
 * of a setting is undefined, the program uses its default.
 */
export type MoreSettings = (port: { api: number; gateway: number }) => Record<'api' | 'gateway', Record<string, string | undefined>>

/** An entry of the file of videos. */
export type Entry = { unique_identifier: string; title: string; thumbnail?: string; link?: string }

/** A World holds what the tests of one file share: Chromium, and one process that runs Kafka and a processor. */
export class World {
  readonly kafka: Program
  readonly #dir: string
  readonly #settings: Record<string, string>
  #browser: Browser | undefined
  #places = 0

  private constructor([kafka, api, gateway, admin]: number[]) {
    this.#dir = mkdtempSync(join(tmpdir(), 'like-counter-'))
    const broker = `127.0.0.1:${kafka}`
    this.#settings = { KAFKA_BROKERS: broker, COUNTER_KAFKA_ADDR: broker, COUNTER_API_ORIGINS: '*', ...shortPanes,
      COUNTER_ANONYMOUS: 'open', COUNTER_LISTINGS: 'public', // settings.test.ts covers the defaults
      COUNTER_VIEWERS: 'off' } // button.test.ts covers viewers
    this.kafka = new Program('standalone', admin!, {
      ...this.#settings,
      COUNTER_DATA_DIR: join(this.#dir, 'data'),
      COUNTER_API_ADDR: `127.0.0.1:${api}`,
      COUNTER_GATEWAY_ADDR: `127.0.0.1:${gateway}`,
    })
  }

  static async start(): Promise<World> {
    const world = new World(await freePorts(4))
    try {
      await world.kafka.start()
      world.#browser = await launch()
    } catch (error) {
      await world.stop()
      throw error
    }
    return world
  }

  async stop(): Promise<void> {
    await this.#browser?.close()
    await this.kafka.stop()
    rmSync(this.#dir, { recursive: true, force: true })
  }

  /** Returns a new Place with the given videos, or with the given number of videos. */
  async place(videos: number | readonly Entry[], moreSettings?: MoreSettings): Promise<Place> {
    const n = ++this.#places
    const list = typeof videos !== 'number' ? videos : Array.from({ length: videos }, (_, i) => ({
      unique_identifier: `video-${n}-${i + 1}`,
      title: titles[i] ?? `Video number ${i + 1}`,
    }))
    const file = join(this.#dir, `videos-${n}.json`)
    writeFileSync(file, JSON.stringify(list))
    const ids = list.map((video) => video.unique_identifier)
    const settings = { ...this.#settings, COUNTER_VIDEOS_FILE: file }
    const place = new Place(this.#browser!, ids, settings, await freePorts(4), moreSettings)
    try {
      await Promise.all([place.api.start(), place.gateway.start()])
    } catch (error) {
      await place.leave()
      throw error
    }
    return place
  }
}

/**
 * A Place holds what belongs to one test alone: its videos, an API and a gateway. The API and the gateway are
 * separate processes, so that stopping them affects no other test.
 */
export class Place {
  readonly api: Program
  readonly gateway: Program
  readonly ids: readonly string[]
  readonly origin: string
  readonly apiUrl: string
  readonly #browser: Browser
  readonly #contexts: BrowserContext[] = []
  readonly #sites: Server[] = []

  constructor(browser: Browser, ids: readonly string[], settings: Record<string, string>, ports: number[], moreSettings?: MoreSettings) {
    const [api, gateway, apiAdmin, gatewayAdmin] = ports as [number, number, number, number]
    const more = moreSettings?.({ api, gateway })
    this.#browser = browser
    this.ids = ids
    this.origin = `http://127.0.0.1:${gateway}`
    this.apiUrl = `http://127.0.0.1:${api}/dev`
    this.api = new Program('functions', apiAdmin, { ...settings, COUNTER_API_ADDR: `127.0.0.1:${api}`, ...more?.api })
    this.gateway = new Program('gateway', gatewayAdmin, {
      ...settings, MODE: 'dev', COUNTER_GATEWAY_ADDR: `127.0.0.1:${gateway}`, COUNTER_PAGE_API: `:${api}/dev`,
      COUNTER_GATEWAY_DIR: 'off', ...more?.gateway,
    })
  }

  /** Opens the page in a separate browser context. The default path leads to the list of videos. */
  async visit(options: BrowserContextOptions = {}, path = ''): Promise<Page> {
    const page = await this.open(options)
    await page.goto(`${this.origin}/${path}`)
    return page
  }

  /** Opens an empty page in a separate browser context. */
  async open(options: BrowserContextOptions = {}): Promise<Page> {
    const context = await this.#browser.newContext({ viewport: { width: 1600, height: 1000 }, ...options })
    context.setDefaultTimeout(patience)
    this.#contexts.push(context)
    await context.grantPermissions(['clipboard-read', 'clipboard-write'])
    return context.newPage()
  }

  /** Serves the given HTML from a new origin, and the given script at /app.js. Returns the address of the page. */
  async site(html: string, script = ''): Promise<string> {
    const site = createServer(({ url }, response) => {
      response.setHeader('content-type', url === '/app.js' ? 'text/javascript' : 'text/html; charset=utf-8')
      response.end(url === '/app.js' ? script : html)
    })
    this.#sites.push(site)
    await new Promise<void>((done) => site.listen(0, '127.0.0.1', done))
    return `http://127.0.0.1:${(site.address() as AddressInfo).port}/`
  }

  /** Starts a proxy that serves the gateway under the given path and refuses WebSockets. Returns that path's URL. */
  async proxy(path: string): Promise<string> {
    const proxy = createServer((asked, answer) => {
      if (!asked.url!.startsWith(`${path}/`) || asked.headers.upgrade) return void answer.writeHead(404).end()
      const headers = { ...asked.headers, 'x-forwarded-prefix': path }
      const passed = request(this.origin + asked.url!.slice(path.length), { method: asked.method!, headers }, (got) => {
        got.pipe(answer.writeHead(got.statusCode!, got.headers))
      })
      asked.pipe(passed).on('error', () => answer.destroy())
      answer.on('close', () => answer.writableFinished || passed.destroy())
    })
    this.#sites.push(proxy)
    await new Promise<void>((done) => proxy.listen(0, '127.0.0.1', done))
    return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}${path}`
  }

  /** Waits until the counts are not stale. A new gateway's are, for a moment, and the page then shows a warning. */
  async fresh(): Promise<void> {
    for (const end = Date.now() + patience; Date.now() < end; await new Promise((done) => setTimeout(done, 50))) {
      const { stale } = (await (await fetch(`${this.origin}/videos/likes?id=any`)).json()) as { stale?: boolean }
      if (stale === false) return
    }
    throw new Error('the counts stay stale')
  }

  /** Sends likes to the API directly. */
  async like(id: string, likes: number): Promise<void> {
    for (let i = 0; i < likes; i++) await this.#likeOnce(id)
  }

  /** Repeats a like with one key while the API answers 503, which a slow disk or machine can cause at any time. */
  async #likeOnce(id: string): Promise<void> {
    const request = { method: 'POST', headers: { 'Idempotency-Key': randomUUID() }, signal: AbortSignal.timeout(patience) }
    for (;;) {
      const answer = await fetch(`${this.apiUrl}/videos/${id}/likes`, request)
      const body = await answer.text()
      if (answer.ok) return
      if (answer.status !== 503) throw new Error(`like: ${answer.status} ${body}`)
      await new Promise((done) => setTimeout(done, 50))
    }
  }

  /** Returns the text of the pages and the output of the programs, to explain a failure. */
  async report(): Promise<string> {
    const pages = this.#contexts.flatMap((context) => context.pages())
    const shown = await Promise.all(pages.map((page) => page.locator('body').innerText({ timeout: 5000 }).catch(String)))
    return [...shown, this.api.output, this.gateway.output].join('\n----\n')
  }

  async leave(): Promise<void> {
    // A request that a test intercepts may still be under way: wait for its handler.
    await Promise.all(this.#contexts.flatMap((context) => context.pages()).map((page) => page.unrouteAll({ behavior: 'wait' })))
    await Promise.all(this.#contexts.map((context) => context.close()))
    for (const site of this.#sites) site.close()
    await Promise.all([this.gateway.stop(), this.api.stop()])
  }
}

/** Starts Chromium. Playwright switches its back/forward cache off, unless `keepsPages` is set. */
export function launch(keepsPages = false): Promise<Browser> {
  return chromium.launch({
    ignoreDefaultArgs: keepsPages && ['--disable-back-forward-cache'],
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--headless', '--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run',
      '--disable-background-networking', '--disable-component-update', '--disable-sync',
      '--host-resolver-rules=MAP *.example 127.0.0.1'],
  })
}
