import { length, part } from '../format'
import { useSelected, useStore } from '../hooks'
import { useServices } from '../services'
import type { Video } from '../types'
import { useGenerator } from './generator'
import './generator.css'
import { LedgerTable } from './ledger-table'
import { mostRows } from './plan'
import { PlanTable } from './plan-table'
import { RunControls } from './run-controls'

/** Sends likes according to a plan, and shows what happened to them. */
export default function Generator({ videos }: { videos: readonly Video[] }) {
  const { address } = useServices()
  const { run } = useGenerator()
  const { ms } = useStore(address.config).windows[0]!
  const begun = useSelected(run.progress, (p) => p.phase !== 'idle')
  const list = videos.slice(0, mostRows)
  return (
    <>
      <p className="lead">
        The plan sets how many likes each video gets in each of the next ten{' '}
        {part(ms) === 'minute' ? 'minutes' : `windows of ${length(ms)}`}. The likes of each cell are sent at an even pace. Rows of a spreadsheet can be pasted.
        {list.length < videos.length && ` The plan has the first ${mostRows} videos of the list.`}
      </p>
      <RunControls />
      <PlanTable videos={list} />
      {begun && <LedgerTable />}
    </>
  )
}
