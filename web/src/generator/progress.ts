import { minutes } from './plan'

/**
 * The progress of a run. A like is first planned, then due, and then sent, which means that the API has confirmed it.
 * Failed attempts are repeated with the same key, so that each like counts once. A run is 'finished' once it cannot be
 * continued, even if the user has ended it before its last minute.
 */
export type Progress = {
  phase: 'idle' | 'running' | 'stopped' | 'finished'
  passed: number // how many minutes of the plan have passed
  planned: number // the likes of the plan; later edits do not change this number of a finished run
  due: number
  sent: number
  unconfirmed: number // how many likes got no answer and are not repeated: they may or may not have arrived
  earlier: number // how many likes the run before has left without an answer, and that still have none
  confirmedEarlier: number // how many likes of the run before were confirmed in this one
  refused: readonly { id: string; why: string }[] // the videos whose likes the API does not take
  failed: number // how many attempts have failed
  rate: number // recent likes per second
  trouble: string | undefined // why the last attempt failed; a successful attempt clears this field
  again: number | undefined // time of the next attempt, by this computer's clock
}

export const idle: Progress = {
  phase: 'idle', passed: 0, planned: 0, due: 0, sent: 0, unconfirmed: 0, earlier: 0, confirmedEarlier: 0, refused: [],
  failed: 0, rate: 0, trouble: undefined, again: undefined,
}

/** Returns the minute of the plan whose likes are being sent. */
export function minuteOf({ phase, passed }: Progress): number {
  return phase === 'running' || phase === 'stopped' ? Math.min(Math.floor(passed), minutes) : 0
}

/**
 * A like that the API has not confirmed yet. `at` is the time of the first attempt that may have arrived.
 * An `earlier` one is from the run before: it is repeated, but is no part of this run's figures.
 */
export type Pending = { id: string; key: string; at?: number | undefined; earlier?: true }

/** A run in the form that survives a reload. */
export type Kept = {
  id: string
  progress: Omit<Progress, 'phase'>
  sent: [string, number][]
  unconfirmed?: [string, number][]
  pending: Pending[]
  ledger: unknown
}

export function readKept(value: unknown): Kept | undefined {
  const kept = value as Partial<Kept> | null
  const lists = Array.isArray(kept?.sent) && Array.isArray(kept.pending)
  return lists && typeof kept.id === 'string' && typeof kept.progress?.passed === 'number' ? (kept as Kept) : undefined
}
