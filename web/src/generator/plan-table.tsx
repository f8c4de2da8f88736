import { memo, useRef, type KeyboardEvent } from 'react'
import { useGrowing, useSelected, useStore } from '../hooks'
import { many, useServices } from '../services'
import type { Video } from '../types'
import { number, part, readable } from '../format'
import { useGenerator } from './generator'
import { minutes, sum, withDraft, type Row } from './plan'
import { PlanCell } from './plan-cell'
import { minuteOf } from './progress'

const columns = Array.from({ length: minutes }, (_, m) => m)
const half = minutes / 2

/** The plan: a row per video, a number per minute, and sums that change while the user types. */
export function PlanTable({ videos }: { videos: readonly Video[] }) {
  const table = useRef<HTMLDivElement>(null)
  const { address } = useServices()
  const name = part(useStore(address.config).windows[0]!.ms)
  const drawn = useGrowing(videos.length, 8)

  /** Moves the focus to a neighboring cell. The cell that loses the focus saves its value. */
  const move = (event: KeyboardEvent, row: number, minute: number) => {
    const cell = table.current?.querySelector<HTMLInputElement>(`[data-cell="${row}.${minute}"]`)
    if (!cell) return false
    event.preventDefault()
    cell.focus()
    return true
  }

  return (
    <>
      <div
        className="plan"
        role="table"
        aria-label={`Likes to send, by video and ${name}`}
        aria-rowcount={videos.length + 2}
        data-many={videos.length > many}
        ref={table}
      >
        <div role="row" className="plan-row plan-names">
          <span role="columnheader" className="plan-title">
            Video
          </span>
          {columns.map((m) => (
            <Minute key={m} m={m} />
          ))}
          <span role="columnheader" className="plan-half">
            1 to 5
          </span>
          <span role="columnheader" className="plan-half plan-half-2">
            6 to 10
          </span>
          <span role="columnheader" className="plan-all">
            All ten
          </span>
          <span role="columnheader" className="plan-sent">
            Sent
          </span>
        </div>
        {videos.slice(0, drawn).map((video, i) => (
          <PlanRow key={video.id} video={video} i={i} name={name} move={move} />
        ))}
        <Sums />
      </div>
    </>
  )
}

function Minute({ m }: { m: number }) {
  const { run } = useGenerator()
  const now = useSelected(run.progress, (p) => p.phase === 'running' && minuteOf(p) === m)
  return (
    <span role="columnheader" className="plan-minute" data-m={m} data-now={now}>
      {m + 1}
    </span>
  )
}

type RowProps = { video: Video; i: number; name: string; move: (event: KeyboardEvent, row: number, minute: number) => boolean }

const PlanRow = memo(function PlanRow({ video: { id, title }, i, name, move }: RowProps) {
  const generator = useGenerator()
  const row = useSelected(generator.plan.rows, (rows) => rows.get(id))
  const draft = useSelected(generator.plan.draft, (d) => (d?.id === id ? d : undefined))
  const refusal = useSelected(generator.refusal, (r) => (r?.id === id ? r : undefined))
  const over = useSelected(generator.run.progress, minuteOf)
  const runs = useSelected(generator.run.progress, (p) => p.phase === 'running')
  if (!row) return null
  return (
    <div role="row" className="plan-row">
      <span role="rowheader" className="plan-title" dir="auto" title={title}>
        {readable(title)}
      </span>
      {columns.map((m) => (
        <span role="cell" key={m} className="plan-minute" data-m={m} data-name={`${name === 'minute' ? 'min' : 'no.'} ${m + 1}`} data-over={m < over}>
          <PlanCell
            name={`${title}, ${name} ${m + 1}`}
            place={`${i}.${m}`}
            value={row[m] ?? 0}
            locked={runs && m < over}
            drafts={(value) => generator.plan.draft.set(value === undefined ? undefined : { id, minute: m, value })}
            save={(value) => generator.edit({ id, minute: m, values: [value] })}
            refused={refusal?.minute === m ? refusal.why : undefined}
            refuse={(why) => generator.refuse(id, m, why)}
            paste={(rows) => generator.paste(id, m, rows)}
            move={(event, down, right) => move(event, i + down, m + right)}
          />
        </span>
      ))}
      <RowSums row={withDraft(row, id, draft)} />
      <Sent id={id} />
    </div>
  )
})

function RowSums({ row }: { row: Row }) {
  return (
    <>
      <span role="cell" className="plan-half">
        {number(sum(row.slice(0, half)))}
      </span>
      <span role="cell" className="plan-half plan-half-2">
        {number(sum(row.slice(half)))}
      </span>
      <span role="cell" className="plan-all">
        {number(sum(row))}
      </span>
    </>
  )
}

/** Shows how many likes were sent, of one video or of all. */
function Sent({ id }: { id?: string }) {
  const { run } = useGenerator()
  const one = useSelected(run.sent, (all) => (id === undefined ? 0 : (all.get(id) ?? 0)))
  const all = useSelected(run.progress, (p) => (id === undefined ? p.sent : 0))
  return (
    <span role="cell" className="plan-sent">
      {number(one + all)}
    </span>
  )
}

/** The sums over all videos. */
function Sums() {
  const { plan } = useGenerator()
  const rows = useStore(plan.rows)
  const draft = useStore(plan.draft)
  const all = columns.map(() => 0)
  for (const [id, row] of rows) withDraft(row, id, draft).forEach((n, m) => (all[m] = (all[m] ?? 0) + n))
  return (
    <div role="row" className="plan-row plan-sums">
      <span role="rowheader" className="plan-title">
        All videos
      </span>
      {columns.map((m) => (
        <span role="cell" key={m} className="plan-minute" data-m={m} data-long={all[m]! > 9999}>
          {number(all[m])}
        </span>
      ))}
      <RowSums row={all} />
      <Sent />
    </div>
  )
}
