import { afterEach, expect, test, vi } from 'vitest'
import type { Address } from '../src/address'
import { Key } from '../src/key'

afterEach(() => void vi.unstubAllGlobals())

const problem = (status: number) => Response.json({ status }, { status, headers: { 'content-type': 'application/problem+json' } })
const onlyOmitted = (headers: HeadersInit) => ({ credentials }: RequestInit) =>
  credentials === 'omit' ? new Response('', { status: 401, headers }) : Promise.reject(new Error('timeout'))

test.for([
  ['a proxy asks for its password', () => new Response('<html>', { status: 401 }), /^A proxy .*401/, true],
  ['the browser waits for a proxy’s password', onlyOmitted({ 'www-authenticate': 'Basic' }), /^A proxy .*401/, true],
  ['the gateway hangs behind a proxy that wants its cookie', onlyOmitted({}), /does not answer/, true],
  ['a proxy refuses in JSON', () => Response.json({ message: 'Unauthorized' }, { status: 401 }), /^A proxy .*401/, true],
  ['a proxy forbids', () => new Response('', { status: 403 }), /^A proxy .*403/, true],
  ['a proxy leads to its sign-in', () => Object.defineProperty(new Response('<html>'), 'redirected', { value: true }), /^A proxy /, true],
  ['a proxy drops the key', () => Response.json({ anonymous: true }), /a proxy .* dropped/, false],
  ['the gateway refuses', () => problem(401), /not a server key/, false],
  ['the gateway is away', () => new Response('<html>', { status: 502 }), /does not answer/, true],
] as const)('the key form says so if %s', async ([, answer, says, kept]) => {
  const key = new Key({ of: (path: string) => path } as Address)
  key.value.set('key')
  vi.stubGlobal('fetch', async (_: string, init: RequestInit) => answer(init))
  expect([await key.enter('key'), !!key.value.get()]).toEqual([expect.stringMatching(says), kept])
})

test('only a server key lets the page write', async () => {
  const key = new Key({ of: (path: string) => path } as Address)
  for (const [caller, writes] of [[{ reader: 'owner' }, false], [{ server: 'shop' }, true]] as const) {
    vi.stubGlobal('fetch', async () => Response.json(caller))
    await key.enter('key')
    expect(key.writes.get()).toBe(writes)
  }
  key.forget()
  expect(key.writes.get()).toBe(false)
})
