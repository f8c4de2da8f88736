import { memo, useState } from 'react'
import { useSelected, useStore } from '../hooks'
import { useServices } from '../services'
import { bounds, length, number, time } from '../format'
import { Choice } from '../ui/choice'
import { useGenerator } from './generator'
import type { Book, Line } from './ledger'

/** Shows the planned, sent and counted likes: in total, and by window. */
export function LedgerTable() {
  const { address } = useServices()
  const { ledger, plan, run } = useGenerator()
  const { windows, maxRooms } = useStore(address.config)
  const videos = useSelected(plan.rows, (rows) => rows.size)
  const book = useStore(ledger.book)
  const unconfirmed = useSelected(run.progress, (p) => p.unconfirmed + p.earlier)
  const confirmedEarlier = useSelected(run.progress, (p) => p.confirmedEarlier)

  const [row, setRow] = useState(0)
  const lines = [...(book.lines[row] ?? [])].reverse()
  return (
    <section className="ledger" aria-labelledby="ledger-title">
      <div className="heading">
        <h2 id="ledger-title">What became of the likes</h2>
        <Choice name="Windows of" options={windows.map((w) => length(w.ms))} chosen={row} choose={setRow} />
      </div>
      <dl className="sums">
        <Sum name="due by now" value={book.planned} is="planned" />
        <Sum name="sent" value={book.sent} is="sent" />
        <Sum name="counted" value={book.counted} is="counted" />
      </dl>
      <p className="quiet">
        {videos > maxRooms
          ? `A page can receive the counts of only ${number(maxRooms)} videos at a time, but the plan has ${number(videos)}. So the counted likes are not added up.`
          : verdict(book, unconfirmed, confirmedEarlier)}
      </p>
      <div className="ledger-lines" tabIndex={0} role="group" aria-label="Window by window">
        <table>
          <thead>
            <tr>
              <th scope="col">Window</th>
              <th scope="col">Due</th>
              <th scope="col">Sent</th>
              <th scope="col">Counted</th>
            </tr>
          </thead>
          <tbody>
            {lines.map((line) => (
              <WindowLine key={line.start} line={line} />
            ))}
          </tbody>
        </table>
      </div>
      <p className="quiet">
        The counts include everybody’s likes of these videos since the plan’s first like. A like may be sent at the end of
        one window and counted in the next; this does not change the sums. “≥ 12” means at least 12: the window’s final
        count has not arrived. “–” means that no count has arrived for the window.
      </p>
    </section>
  )
}

function Sum({ name, value, is }: { name: string; value: number | undefined; is: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd data-sum={is}>{number(value)}</dd>
    </div>
  )
}

/** Shows the line of one window. A long run has many lines, so each is redrawn only when it has changed. */
const WindowLine = memo(function WindowLine({ line }: { line: Line }) {
  return (
    <tr>
      <th scope="row">{bounds(line)}</th>
      <td>{number(line.planned)}</td>
      <td>{number(line.sent)}</td>
      <td data-settled={line.settled}>
        {line.least && '≥ '}
        {number(line.counted)}
        <span className="unseen">{line.settled ? ', final' : line.least ? ', at least' : ', running'}</span>
      </td>
    </tr>
  )
})

function verdict({ sent, counted, since }: Book, unconfirmed: number, confirmedEarlier: number): string {
  if (counted === undefined) return 'The counts from before the run are not known yet. They are filled in once a window with likes has closed.'
  if (counted < sent) return `The total is ${number(sent - counted)} below the number sent. Some likes are still on their way, or were taken back.`
  if (counted === 0) return 'No like has been sent or counted.'
  if (counted === sent) return 'Every like that was sent is counted, once.'
  if (since !== undefined) {
    return `The total is ${number(counted - sent)} above the number sent. It includes likes since ${time(since)}, before the run began.`
  }
  const sources = `${confirmedEarlier > 0 ? 'the run before, ' : ''}${unconfirmed > 0 ? 'the likes without an answer, ' : ''}the heart buttons or from other senders`
  return `Every like that was sent is counted; ${number(counted - sent)} more came from ${sources}.`
}
