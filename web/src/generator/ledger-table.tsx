import { memo, useState } from 'react'
import { useSelected, useStore } from '../hooks'
import { useServices } from '../services'
import { bounds, length, number } from '../format'
import { Choice } from '../ui/choice'
import { useGenerator } from './generator'
import type { Book, Line } from './ledger'

/** Shows the planned, sent and counted likes: in total, and by window. */
export function LedgerTable() {
  const { address } = useServices()
  const { ledger, plan } = useGenerator()
  const { windows, maxRooms } = useStore(address.config)
  const videos = useSelected(plan.rows, (rows) => rows.size)
  const book = useStore(ledger.book)

  const [row, setRow] = useState(0)
  const lines = [...(book.lines[row] ?? [])].reverse()
  return (
    <section className="ledger" aria-labelledby="ledger-title">
      <div className="heading">
        <h2 id="ledger-title">What became of them</h2>
        <Choice name="Windows of" options={windows.map((w) => length(w.ms))} chosen={row} choose={setRow} />
      </div>
      <dl className="sums">
        <Sum name="due by now" value={book.planned} is="planned" />
        <Sum name="sent" value={book.sent} is="sent" />
        <Sum name="counted" value={book.counted} is="counted" />
      </dl>
      <p className="quiet">
        {videos > maxRooms
          ? `The gateway sends a page the counts of ${number(maxRooms)} videos at a time, and the plan has ${number(videos)}: what was counted is not added up.`
          : verdict(book)}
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
        Everybody’s likes of these videos are counted here, from the plan’s first like on. A like at the edge of a window may
        be sent in one window and counted in the next: the sums agree. “≥ 12” is at least 12, where a window’s final count
        has not arrived; “–” is a window of which no count has arrived.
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

function verdict({ sent, counted }: Book): string {
  if (counted === undefined) return 'The counts of these videos are not known, so there is nothing to compare.'
  if (counted < sent) return `${number(sent - counted)} sent and not in the total: on their way, or as many likes were taken back.`
  if (counted === sent) return 'Every like that was sent is counted, once.'
  return `Every like that was sent is counted; ${number(counted - sent)} more came from hearts, or from others.`
}
