import { useEffect, useRef, useState } from 'react'
import { refusalOf } from '../../client/src/gateway'
import { countsOf, unexpired } from '../../client/src/page'
import { reason } from '../format'
import { useStore } from '../hooks'
import { useServices } from '../services'
import type { Moment } from './period'

const closing = 10_000 // milliseconds after the end of a window by which its counts are final
const retryAfter = 3000
const timeout = 15_000

/** Requests a listing from the gateway. */
export type Get = <T>(path: string, query: Record<string, string>) => Promise<T>

type Load<C, T> = (get: Get, choice: C, moment: Moment) => Promise<T>

/** `of` is the choice, as JSON. `version` is the one that applied when the answer was requested. */
type Loaded<T> = { of?: string; answer?: T; version?: number; trouble?: string | undefined }

/** The last answer of each kind. With it, the page has its height at once after Back, and so its scroll position. */
const lastLoaded = new WeakMap<object, Loaded<unknown>>()

/**
 * Loads what belongs to a choice, and again whenever a window has closed or `version` has changed. While `busy`, the
 * answer is still that of the choice before. After a failure, only an answer for the same choice stays. Without a
 * choice, nothing is requested. `part` names what is loaded, among the page's Failures.
 */
export function useListing<C extends { tz: string }, T>(part: string, choice: C | undefined, load: Load<C, T>, version = 0): Loaded<T> & { busy: boolean } {
  const { address, clock, failures, key, returns } = useServices()
  const returned = useStore(returns)
  const pane = useStore(address.config).windows[0]!.ms
  const secret = useStore(key.value)
  const of = JSON.stringify(choice)
  const [state, setState] = useState((lastLoaded.get(load) ?? {}) as Loaded<T>)
  const newest = useRef(version) // no dependency of the effect below: a slow request would never get to finish
  useEffect(() => void (newest.current = version), [version])
  useEffect(() => {
    if (!choice) return
    const left = new AbortController() // quick steps must not use up the browser's six connections
    let due = 0
    let loaded: number | undefined // the version of the last answer, unless a request is under way or has failed
    const get: Get = async (path, query) => {
      const url = address.of(`${path}?${new URLSearchParams(query)}`)
      const late = AbortSignal.timeout(timeout)
      const signal = AbortSignal.any?.([left.signal, late]) ?? late // Safari has it since 17.4
      const answer = await fetch(url, { ...unexpired(), headers: secret ? { Authorization: `Bearer ${secret}` } : {}, signal })
      if (answer.ok) return countsOf(answer)
      throw await refusalOf(answer)
    }
    const refresh = async () => {
      const version = newest.current
      const outdated = loaded !== undefined && loaded !== version
      if ((clock.now() < due && !outdated) || document.hidden) return
      due = Infinity
      loaded = undefined
      try {
        const answer = await load(get, choice, { now: clock.now(), tz: choice.tz, pane })
        if (left.signal.aborted) return
        due = (Math.floor((clock.now() - closing) / pane) + 1) * pane + closing
        loaded = version
        lastLoaded.set(load, { of, answer, version })
        setState({ of, answer, version })
        failures.report(part)
      } catch (error) {
        if (left.signal.aborted) return
        const { cause } = error as Error
        const wrongInput = cause instanceof Response && cause.status === 400 // no outage, and another try cannot help
        due = wrongInput ? Infinity : clock.now() + retryAfter
        setState((last) => ({ ...(last.of === of && last), of, trouble: reason(error as Error) }))
        failures.report(part, wrongInput ? undefined : (error as Error))
      }
    }
    void refresh()
    const unsubscribe = clock.tick.subscribe(() => void refresh())
    return () => {
      left.abort()
      unsubscribe()
      failures.report(part)
    }
  }, [address, clock, failures, part, returned, secret, pane, of, load])
  const busy = state.of !== of
  return { ...state, trouble: busy ? undefined : state.trouble, busy }
}
