import { useEffect, useState } from 'react'
import { useSelected, useStore } from '../hooks'
import { useServices } from '../services'
import { likes, number, part, quoted, rate } from '../format'
import { useGenerator } from './generator'
import { minutes, total } from './plan'
import { minuteOf, type Progress } from './progress'

/** Starts, stops and continues the plan, and shows its progress. */
export function RunControls() {
  const { address, statusText } = useServices()
  const generator = useGenerator()
  const { run, plan } = generator
  const progress = useStore(run.progress)
  const planned = useSelected(plan.rows, total)
  const typing = useSelected(plan.draft, (draft) => Boolean(draft?.value)) // a click on a button saves that number
  const all = progress.phase === 'finished' ? progress.planned : planned
  const [asked, setAsked] = useState(false)
  const name = part(useStore(address.config).windows[0]!.ms)
  const runs = progress.phase === 'running'
  const other = useStore(generator.lock.elsewhere)
  const waiting = runs || asked || other !== undefined

  const send = () => {
    setAsked(true)
    void generator.send().finally(() => setAsked(false))
  }
  useEffect(() => {
    if (progress.phase !== 'idle') statusText.set(phases[progress.phase])
  }, [statusText, progress.phase])

  return (
    <div className="run">
      <div className="run-buttons">
        <Control className="send" act={send} off={waiting || (planned === 0 && !typing)} title={other ? waitsForOther : runs ? waits : undefined}>
          {waiting ? 'Wait' : 'Send likes'}
        </Control>
        <Control act={() => run.stop()} off={!runs}>
          Stop
        </Control>
        <Control act={() => void generator.resume()} off={progress.phase !== 'stopped' || other !== undefined}>
          Continue
        </Control>
        <Control act={() => generator.clear()} off={runs || asked || planned === 0}>
          Clear
        </Control>
      </div>
      <div className="run-state">
        <p>{other ? `Another tab is sending a plan · ${number(other.sent)} of ${likes(other.all)} sent` : sentence(progress, all, name)}</p>
        <div
          className="bar"
          role="progressbar"
          aria-label="Likes sent"
          aria-valuemin={0}
          aria-valuemax={all}
          aria-valuenow={Math.min(progress.sent, all)}
          aria-valuetext={`${number(progress.sent)} of ${number(all)} likes`}
        >
          <i style={{ transform: `scaleX(${all === 0 ? 0 : Math.min(progress.sent / all, 1)})` }} />
        </div>
        <div className="run-notes">
          <Failures progress={progress} />
          <Losses progress={progress} />
          <p className="plan-note">
            {useStore(generator.note)}{' '}
            {useStore(generator.cleared) && !runs && (
              <button type="button" className="link" onClick={() => generator.bringBack()}>
                Bring the cleared plan back
              </button>
            )}
          </p>
        </div>
      </div>
    </div>
  )
}

type ControlProps = { act: () => void; off: boolean; className?: string; title?: string | undefined; children: string }

/** A button that keeps its place and the focus while it is off, so that a second click never meets another button. */
function Control({ act, off, ...rest }: ControlProps) {
  return <button type="button" aria-disabled={off} onClick={off ? undefined : act} {...rest} />
}

const waits = 'The plan is being sent. It can be sent again once it has finished, or once it is stopped.'
const waitsForOther = 'Another tab of this browser is sending a plan. This tab can send likes once that plan has finished or is stopped.'

const phases = {
  idle: '',
  running: 'The plan is being sent.',
  stopped: 'The plan is stopped.',
  finished: 'The run is over.',
}

function sentence(p: Progress, all: number, name: 'minute' | 'window'): string {
  const done = `${number(p.sent)} of ${likes(all)} sent`
  switch (p.phase) {
    case 'idle':
      return `The plan has ${likes(all)}.`
    case 'running': {
      const late = p.due - p.sent
      const minute = p.passed < minutes ? `${name === 'minute' ? 'Minute' : 'Window'} ${minuteOf(p) + 1} of ${minutes}` : 'Catching up'
      return `${minute} · ${done} · ${rate(p.rate)}/s${late > Math.max(10, p.rate) ? ` · ${number(late)} behind` : ''}`
    }
    case 'stopped':
      return `Stopped in ${name} ${Math.min(minuteOf(p) + 1, minutes)} · ${done}`
    case 'finished':
      return p.passed < minutes ? `Ended in ${name} ${Math.floor(p.passed) + 1} · ${done}` : `Finished · ${done}`
  }
}

/** Shows failed attempts. They are repeated automatically, and a button skips the wait for the repetition. */
function Failures({ progress: p }: { progress: Progress }) {
  const { clock } = useServices()
  const { run } = useGenerator()
  useStore(clock.tick)
  if (p.failed === 0) return <p className="failures">{p.sent > 0 && p.unconfirmed + p.earlier + p.refused.length === 0 && 'No failures.'}</p>
  const wait = p.again === undefined ? 0 : Math.ceil((p.again - Date.now()) / 1000)
  return (
    <p className="failures" data-trouble={p.trouble !== undefined}>
      {number(p.failed)} failed {p.failed === 1 ? 'try' : 'tries'}
      {p.trouble === undefined ? '. A like that is sent again counts once.' : `: ${p.trouble}.`}
      {p.trouble !== undefined && p.phase === 'running' && wait > 0 && (
        <>
          {' '}
          Next attempt in {wait} s.{' '}
          <button type="button" className="link" onClick={() => run.retry()}>
            Try now
          </button>
        </>
      )}
    </p>
  )
}

/** Names the likes that the run does not send again, and those of the run before. */
function Losses({ progress: { unconfirmed, earlier, confirmedEarlier, refused } }: { progress: Progress }) {
  const services = useServices()
  const [first, ...others] = refused
  const more = others.length > 0 ? ` and of ${number(others.length)} more ${others.length === 1 ? 'video' : 'videos'}` : ''
  return (
    <>
      {unconfirmed > 0 && (
        <p className="losses">
          Unconfirmed: {likes(unconfirmed)} got no answer, and may not have arrived. Another try could count twice.
        </p>
      )}
      {earlier > 0 && (
        <p className="losses">The run before left {likes(earlier)} without an answer. Each counts at most once, perhaps in this run.</p>
      )}
      {confirmedEarlier > 0 && (
        <p className="losses">{likes(confirmedEarlier)} of the run before {confirmedEarlier === 1 ? 'was' : 'were'} confirmed in this one.</p>
      )}
      {first && (
        <p className="losses">
          Refused: the likes of {quoted(services.titleOf(first.id))}{more}. The reason: {first.why}.
        </p>
      )}
    </>
  )
}
