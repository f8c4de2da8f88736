import { useEffect, useRef, useState, type FormEvent, type KeyboardEvent, type ReactNode } from 'react'
import { between, epoch, wholeYear, yearOf, type Dates } from './dates'
import { daysOf, presets, recentMonths, textOf, type Moment, type Period } from './period'
import { periodName, shortMonth } from './words'
import { dayAt } from './zone'

type Props = { period: Period | undefined; moment: Moment; choose: (period: Period) => void }

const steps: Record<string, number> = { ArrowUp: -1, ArrowLeft: -1, ArrowDown: 1, ArrowRight: 1 }

/** A button that names the period, and opens a panel with all others. */
export function PeriodMenu({ period, moment, choose }: Props): ReactNode {
  const [open, setOpen] = useState(false)
  const menu = useRef<HTMLDivElement>(null)
  const button = useRef<HTMLButtonElement>(null)
  useEffect(() => {
    if (!open) return
    const first = menu.current!.querySelector<HTMLElement>('[aria-current=true]') ?? button.current!
    first.focus({ preventScroll: true })
    menu.current!.querySelector('.period-panel')!.scrollIntoView({ block: 'nearest' })
    const closed = new AbortController()
    const leave = ({ target }: Event): void => {
      if (!(target instanceof Node && menu.current!.contains(target))) setOpen(false)
    }
    for (const type of ['pointerdown', 'focusin', 'popstate']) addEventListener(type, leave, { signal: closed.signal })
    return () => closed.abort()
  }, [open])
  const close = (): void => {
    setOpen(false)
    button.current!.focus()
  }
  const pick = (next: Period): void => {
    close()
    choose(next)
  }
  const press = (event: KeyboardEvent): void => {
    if (event.key === 'Escape') return close()
    const step = steps[event.key]
    if (!step || event.altKey || event.metaKey || !(event.target instanceof HTMLButtonElement)) return
    event.preventDefault()
    if (event.key === 'ArrowDown') setOpen(true)
    const controls = [...menu.current!.querySelectorAll<HTMLElement>('button, input')]
    controls[controls.indexOf(event.target) + step]?.focus()
  }
  return (
    <div className="period-menu" ref={menu} onKeyDown={press}>
      <button type="button" name="period" ref={button} aria-expanded={open} onClick={() => setOpen(!open)}>
        <span className="unseen">Period: </span>
        <span aria-live="polite">{period ? periodName(period, moment.pane) : 'Choose a period'}</span>
      </button>
      {open && <Panel period={period} moment={moment} choose={pick} />}
    </div>
  )
}

function Panel({ period, moment, choose }: Props): ReactNode {
  const today = dayAt(moment.now, moment.tz)
  const years = [3, 2, 1, 0].map((ago) => wholeYear(yearOf(today) - ago))
  const { first, last } = (period && daysOf(period, moment)) ?? between(today, today)
  const current = period && textOf(period)
  const name = (each: Period): string => periodName(each, moment.pane)
  const monthName = (month: Dates): string => shortMonth.format(Date.parse(month.first))
  const group = <P extends Period>(legend: string, periods: P[], nameOf: (period: P) => string): ReactNode => (
    <fieldset>
      <legend>{legend}</legend>
      {periods.map((each) => (
        <button type="button" key={textOf(each)} aria-current={textOf(each) === current} onClick={() => choose(each)}>
          {nameOf(each)}
        </button>
      ))}
    </fieldset>
  )
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault()
    const fields = new FormData(event.currentTarget)
    choose(between(String(fields.get('first')), String(fields.get('last'))))
  }
  const date = { type: 'date', required: true, min: epoch, max: '2199-12-31' }
  // With the tabIndex, a click between the buttons keeps the focus in the panel, so that Escape still closes it.
  return (
    <div className="period-panel" tabIndex={-1}>
      {group('Until now', presets, name)}
      {group('Month', recentMonths(today), monthName)}
      {group('Year', years, name)}
      <form onSubmit={submit}>
        <label>
          First day
          <input name="first" defaultValue={first} {...date} />
        </label>
        <label>
          Last day
          <input name="last" defaultValue={last} {...date} />
        </label>
        <button>Show</button>
      </form>
    </div>
  )
}
