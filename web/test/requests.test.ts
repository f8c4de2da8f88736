import { afterEach, expect, test, vi } from 'vitest'
import { send } from '../client/src/requests'

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllGlobals()
})

test.for([['GET', false], ['PUT', true], ['POST', true], ['DELETE', true]] as const)(
  '%s outlasts the longest deadline of the API: %s',
  async ([method, outlasts]) => {
    const timeout = vi.spyOn(AbortSignal, 'timeout')
    vi.stubGlobal('fetch', async () => Response.json({}))
    await send('http://counter.example/viewers/me', { method })
    expect(timeout.mock.calls[0]![0] > 29_000).toBe(outlasts)
  },
)
