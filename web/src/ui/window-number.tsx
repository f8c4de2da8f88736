import { useState } from 'react'
import { useStore } from '../hooks'
import { useServices } from '../services'
import { finished, running, type Counts } from '../windows'
import { length, number, shortBounds } from '../format'
import { useCountsTime } from './now'

type Props = { row: number; counts: Counts; connected: boolean; seen: boolean; heading?: 'h2' | 'h4'; tz?: string | undefined }

/**
 * Shows the count of the current window of one length, and the count of the window before it. While the component is
 * off the screen, it is redrawn only when LiveCounts publishes the video's counts. LiveCounts publishes them when they
 * change, and whenever a window ends.
 */
export function WindowNumber({ row, counts, connected, seen, heading: Heading = 'h4', tz }: Props) {
  const { address } = useServices()
  const { ms } = useStore(address.config).windows[row]!
  const { at: now, frozen } = useCountsTime(seen)
  const at = { now, ms, connected }
  const current = running(counts, row, at)
  const before = finished(counts, row, at)
  const text = number(current.count)
  const finishedText = number(before.count)
  const flash = useFlash(text, now)
  return (
    <section className="window" data-row={row}>
      <Heading>{length(ms)}</Heading>
      <p className="running" data-running data-long={text.length > 7 ? 2 : text.length > 5 ? 1 : 0}>
        <span className="unseen">running: </span>
        <span className={flash > 0 ? 'count flash' : 'count'} key={flash}>
          {text}
        </span>
      </p>
      <p className="bounds">{shortBounds(current, tz)}</p>
      <p className="before" data-settled={before.settled}>
        <span className="unseen">{before.settled ? 'finished: ' : 'not final: '}</span>
        <b data-finished>{finishedText}</b>
        {finishedText.length <= roomFor && (
          <span className="state" aria-hidden="true">
            {label(before, frozen)}
          </span>
        )}
        <span className="bounds">{shortBounds(before, tz)}</span>
      </p>
    </section>
  )
}

/** Names the count of the previous window. A window without likes gets no final count, so nothing is closing. */
function label({ count, settled }: { count: number | undefined; settled: boolean }, frozen: boolean): string {
  if (!count) return 'likes'
  if (settled) return 'final'
  return frozen ? 'so far' : 'closing'
}

/**
 * Returns a React key that restarts the flash animation. The key grows by one when the text changes, but at most once
 * in restFor milliseconds.
 */
function useFlash(text: string, now: number): number {
  const [flash, setFlash] = useState({ n: 0, text, at: 0 })
  if (text === flash.text || now - flash.at < restFor) return flash.n
  setFlash({ n: flash.n + 1, text, at: now })
  return flash.n + 1
}

/** A number of at most this many characters leaves room for its label beside it. */
const roomFor = 5

/** The shortest time between two flashes, in milliseconds. It keeps a rapidly changing number from flickering. */
const restFor = 2000
