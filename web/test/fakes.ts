// The servers and the browser of a Viewer, under fake time. Import this module before the client.

import { afterEach, beforeEach, expect, vi } from 'vitest'
import type { LikeCounter, Likes, Listener } from '../client/src/index'
import { Tickets } from '../client/src/tickets'
import { Viewer, type LikeState, type ViewerOptions } from '../client/src/viewer'

export const signed = (claims: object) => `h.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.s`
export const tokenOf = (sub: string, serial = 0) => signed({ sub, serial })
const claimsOf = (token: string) => JSON.parse(Buffer.from(token.split('.')[1]!, 'base64url').toString()) as { sub: string; serial?: number }
export const subOf = (token: string) => claimsOf(token).sub
export const pass = (ms = 100) => vi.advanceTimersByTimeAsync(ms)

/** An API and a gateway. `asked` has their requests, and `answer` may answer in their place. */
class Servers {
  readonly pairs = new Set<string>()
  readonly asked: string[] = []
  answer: (request: string, token: string | undefined) => Promise<Response> | Response | undefined = () => undefined
  refuses = false
  limit: { kind: string } | undefined
  guests: number | undefined // how many were made, if guests are on
  api = 'http://api.example'
  serial = 0 // of the guests' tokens that are accepted; it stands for the site's secret
  readonly secrets = new Map<string | undefined, string>() // the guests' ids
  #receipts = 0

  readonly fetch = async (address: string, { method = 'GET', headers, body }: RequestInit): Promise<Response> => {
    const { pathname, search, searchParams: query, host } = new URL(address)
    if (pathname === '/config.json') return Response.json({ api: this.api, guests: this.guests !== undefined })
    expect(host === 'likes.example').toBe(method === 'GET')
    const token = (headers as Record<string, string>)['authorization']?.slice('Bearer '.length)
    if (token && subOf(token)?.startsWith('guest') && (claimsOf(token).serial ?? 0) !== this.serial) return problem(401)
    if (pathname === '/guests') return this.#admit(token, body ? JSON.parse(body as string) : {})
    const [, , name, , id] = pathname.split('/').map(decodeURIComponent)
    const who = name === 'me' ? subOf(token!) : name
    const request = `${method} ${who} ${id ?? search}`.trim()
    this.asked.push(request)
    const other = await this.answer(request, token)
    if (other) return other
    const ids = [...(query.get('ids')?.split(',') ?? []), ...query.getAll('id')]
    const rest = [...this.pairs].sort().filter((pair) => pair.startsWith(`${who} `) && pair > (query.get('cursor') ?? ''))
    const [likes, cursor] = [rest.slice(0, 2).map((pair) => ({ id: pair.split(' ')[1] })), rest[2] && rest[1]]
    if (method === 'GET') return Response.json({ liked: ids.filter((each) => this.pairs.has(`${who} ${each}`)), likes, cursor, stale: false, limit: this.limit })
    if (method === 'PUT' && !this.refuses) this.pairs.add(`${who} ${id}`)
    if (method === 'DELETE') for (const pair of this.pairs) if (id ? pair === `${who} ${id}` : pair.startsWith(`${who} `)) this.pairs.delete(pair)
    return Response.json({ receipt: `r${++this.#receipts}` }, { status: 202 })
  }

  #admit(token: string | undefined, { secret, like }: { secret?: string; like?: string }): Response {
    if (this.guests === undefined) return problem(404)
    const who = (secret ? this.secrets.get(secret) : token && subOf(token)) ?? `guest${++this.guests}`
    this.secrets.set(secret, who)
    this.asked.push(`POST ${who} ${like ?? ''}`.trim())
    if (like) this.pairs.add(`${who} ${like}`)
    return Response.json({ token: tokenOf(who, this.serial), receipt: like && `r${++this.#receipts}` })
  }
}

class FakeChannel {
  static all: FakeChannel[] = []
  onmessage: ((event: { data: unknown }) => void) | undefined

  constructor() {
    FakeChannel.all.push(this)
  }

  close() {
    FakeChannel.all = FakeChannel.all.filter((other) => other !== this)
    this.postMessage = () => expect.fail('the channel is closed')
  }

  postMessage(data: unknown) {
    for (const other of FakeChannel.all) if (other !== this) setTimeout(() => other.onmessage?.({ data: structuredClone(data) }))
  }
}

class FakeStorage extends Map<string, string> {
  get length() {
    return this.size
  }

  key = (i: number) => [...this.keys()][i]
  getItem = (key: string) => this.get(key) ?? null
  setItem = (key: string, value: string) => void this.set(key, value)
  removeItem = (key: string) => void this.delete(key)
}

type Heard = [event: string, listener: (event: object) => void, options?: { signal?: AbortSignal }]

/** The listeners of all tabs, on their documents and windows. */
const listeners = vi.hoisted(() => {
  const listeners: Heard[] = []
  Object.assign(globalThis, { document: { addEventListener: (...heard: Heard) => listeners.push(heard), removeEventListener() {} } })
  return listeners
})

/** Fires an event in all tabs, or for some listeners. */
export function fire(name: string, some = listeners): void {
  for (const [event, listener, options] of [...some]) if (event === name && !options?.signal?.aborted) listener({ persisted: true })
}

/** How many channels the tabs kept open when they were last left. */
export let leftOpen = 0

export let servers: Servers
export let storage: FakeStorage

beforeEach(() => {
  vi.spyOn(console, 'warn').mockReturnValue() // of the clicks that the tests delay
  vi.useFakeTimers()
  servers = new Servers()
  FakeChannel.all = []
  listeners.length = 0
  vi.stubGlobal('localStorage', (storage = new FakeStorage()))
  vi.stubGlobal('fetch', servers.fetch)
  vi.stubGlobal('BroadcastChannel', FakeChannel)
  vi.stubGlobal('addEventListener', (...heard: Heard) => listeners.push(heard))
})

afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

/** Returns a tab with a button for the video 'cat'. `count` sends the tab a live total. */
export function open(options: ViewerOptions = { token: () => tokenOf('ann') }) {
  const listeners: Listener[] = []
  const counter = { tickets: new Tickets(), followTotals: (_: unknown, listener: Listener) => (listeners.push(listener), () => undefined) } as unknown as LikeCounter
  const viewer = new Viewer({ gateway: 'http://likes.example/', counter, ...options })
  const states: LikeState[] = []
  viewer.follow('cat', (state) => states.push(state))
  const count = (total: number) => listeners[0]!({ total, stale: false } as Likes)
  return { viewer, states, count, shown: () => states.at(-1)! }
}

export const problem = (status: number, headers = {}) => Response.json({ detail: `status ${status}` }, { status, headers })

/** Puts all tabs into the back/forward cache, and returns a function that brings them back. */
export function freeze(): () => void {
  const frozen = [...listeners]
  leave()
  return () => {
    listeners.push(...frozen)
    for (const event of ['visibilitychange', 'pageshow']) fire(event, frozen)
  }
}

/** Ends all tabs, as a reload does. */
export function leave() {
  fire('pagehide')
  const now = Date.now()
  vi.clearAllTimers().setSystemTime(now) // clearing sets the clock back
  leftOpen = FakeChannel.all.splice(0).length
  listeners.length = 0
}

export const away = (request: string) => (request.startsWith('GET') ? undefined : Promise.reject(new Error('offline')))
export const minutes = 60_000
