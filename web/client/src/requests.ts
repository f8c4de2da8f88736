// This module sends a viewer's requests, and turns their failures into LikeErrors.

import { retryAfterOf } from './backoff.js'
import { LikeError } from './like-error.js'

export type Method = 'GET' | 'PUT' | 'POST' | 'DELETE'

export const timeout = 10_000
// The API may hold a write for 29 seconds. One that is given up sooner could arrive after the next click or an erasure.
const writeTimeout = 35_000

/** Returns the JSON of a successful answer, and throws a LikeError for any other. */
export async function send<T>(url: string, init: RequestInit, token?: string | null): Promise<T> {
  const reads = (init.method ?? 'GET') === 'GET'
  let answer: Response
  try {
    const headers = token ? { authorization: `Bearer ${token}` } : {}
    answer = await fetch(url, { ...init, headers, signal: AbortSignal.timeout?.(reads ? timeout : writeTimeout) })
  } catch {
    const setting = `COUNTER_${reads ? 'GATEWAY' : 'API'}_ORIGINS`
    const refused = globalThis.location?.protocol === 'file:' ? 'a file: serve this page over HTTP' : `this page's origin (${setting})`
    throw new LikeError('failed', `${url.split('/viewers/')[0]} does not answer, or does not allow ${refused}`, 0)
  }
  const { ok, status } = answer
  const body = (await answer.json().catch(() => undefined)) as { detail?: string; refused?: unknown } | undefined
  if (ok && body) return body as T
  const final = status >= 400 && status < 500 && status !== 408 && status !== 429
  throw new LikeError(body?.refused ? 'ticket' : 'failed', body?.detail ?? `unexpected answer with status ${status}`, final ? undefined : retryAfterOf(answer), status)
}

/** Calls a function of the site. Rejects if that throws, or does not answer in time. */
export const inTime = <T>(ask: () => Promise<T> | T): Promise<T> => new Promise((resolve, reject) => {
  const timer = setTimeout(reject, timeout, 'the function did not answer in time')
  void (async () => ask())().then(resolve, reject).finally(() => clearTimeout(timer))
})

export const trimmed = (url: string | URL): string => String(url).replace(/\/+$/, '')

/** Returns the path of a pair, below /viewers/{viewer}. */
export const pathOf = (id: string): string => `/likes/${encodeURIComponent(id)}`

// Pages without HTTPS have no crypto.randomUUID, and old libraries replace Array.from.
export const newSecret = (): string => [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, '0')).join('')
