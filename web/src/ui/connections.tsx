import { useEffect } from 'react'
import type { Health } from '../api'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { ofList } from '../failures'
import { past } from '../format'
import { useReadOnly } from './read-only'

/** The state of a lamp (a status indicator). `word` is its text, and `why` is a sentence about what is wrong. */
type State = { tone: 'good' | 'waiting' | 'bad'; word: string; why?: string; retry?: boolean }

/** Shows at all times whether counts arrive and whether likes are accepted. If either fails, it shows the reason. */
export function Connections() {
  const { address, api, live, statusText } = useServices()
  const counts = useCountsState()
  const { demo } = useStore(address.config)
  const likes = likesState(useStore(api.health), useReadOnly() !== undefined)

  useEffect(() => {
    if (counts.tone === 'waiting' || likes.tone === 'waiting') return
    statusText.set(`${counts.word}. ${likes.word}.`)
  }, [statusText, counts.word, counts.tone, likes.word, likes.tone])

  return (
    <>
      {demo && <p className="generated">Demo with generated likes</p>}
      <ul className="connections" aria-label="Connections">
        <Lamp state={counts} />
        <Lamp state={likes} />
      </ul>
      <Trouble name="Counts" state={counts} retry={() => live.retry()} />
      <Trouble name="Likes" state={likes} retry={() => api.retry()} />
    </>
  )
}

/**
 * If the counts are not live, shows how old they are, and why. Full-screen mode hides the lamps, and shows this
 * message instead.
 */
export function CountsTrouble() {
  const { tone, word, why } = useCountsState()
  if (tone !== 'bad') return null
  return (
    <p className="counts-trouble">
      <b>{word}.</b> {why}
    </p>
  )
}

function useCountsState(): State {
  const { clock, failures, live, route } = useServices()
  const inList = useStore(route.view) === 'list'
  const failed = [...useStore(failures.all)].find(([part]) => inList || !ofList.includes(part))
  const c = useStore(live.connection)
  const now = useStore(clock.roll)
  switch (c.is) {
    case 'live':
      if (failed) return { tone: 'bad', word: 'Partly out of date', why: `${failed[0]} is not updated: ${failed[1]}. The page keeps trying.` }
      return { tone: 'good', word: c.requested ? 'Updated every 2 s' : 'Live' }
    case 'connecting':
      return { tone: 'waiting', word: 'Connecting' }
    case 'away':
    case 'stale': {
      const never = c.is === 'away' ? 'Not live, reconnecting' : 'No counts yet'
      const word = c.asOf === undefined ? never : `Counts as of ${past(c.asOf, now)}`
      return { tone: 'bad', word, why: c.why, retry: c.hangs }
    }
  }
}

function likesState(h: Health, readOnly: boolean): State {
  switch (h.is) {
    case 'ready':
      return { tone: 'good', word: readOnly ? 'Read-only' : 'Accepting likes' }
    case 'connecting':
      return { tone: 'waiting', word: 'Looking for the API' }
    case 'refusing':
      return { tone: 'bad', word: 'Likes failing', why: sentence(h.why) }
    case 'away':
      return { tone: 'bad', word: 'No API, retrying', why: sentence(h.why), retry: true }
    case 'blocked':
      return { tone: 'bad', word: 'Likes blocked', why: sentence(h.why), retry: true }
  }
}

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`

function Lamp({ state }: { state: State }) {
  return (
    <li className="lamp" data-tone={state.tone} title={state.why}>
      <i aria-hidden="true" />
      <b>{state.word}</b>
    </li>
  )
}

function Trouble({ name, state, retry }: { name: string; state: State; retry: () => void }) {
  if (state.tone !== 'bad') return null
  return (
    <p className="trouble">
      <span>{state.why}</span>
      {state.retry && (
        <button type="button" className="link" onClick={retry} aria-label={`${name}: try now`}>
          Try now
        </button>
      )}
    </p>
  )
}
