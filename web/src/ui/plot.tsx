import { useState, type CSSProperties, type MouseEvent } from 'react'
import { likes, number } from '../format'
import { ceiling, type History, type Slot } from '../past'

/** How a chart writes the time of a bar, and a label on its time axis. */
export type Words = { when: (bar: Slot) => string; tick: (start: number) => string | undefined }

type PlotProps = {
  shown: readonly Slot[]
  /** The faint bar behind each bar, if it has one, and how its time is written. */
  compared?: { bars: readonly (Slot | undefined)[]; when: Words['when'] } | undefined
  words: Words
  history: History | undefined
  loading: boolean
  /** The starts of the bars that get a label. */
  labeled: readonly number[]
  /** Is called for a click on a bar, and for Enter. */
  open?: ((bar: Slot) => void) | undefined
}

/**
 * Draws the bars, and shows the count of the chosen bar. The user chooses a bar with a pointer or with the arrow keys.
 * By default, the longest bar is chosen. If a bar is a loss, zero lies in the middle of the scale.
 */
export function Plot({ shown, compared, words, history, loading, labeled, open }: PlotProps) {
  const [chosen, choose] = useState<number>()
  const most = shown.reduce((high, slot) => (size(slot) > size(high) ? slot : high))
  const slot = shown.find(({ start }) => start === chosen) ?? most
  const faint = compared?.bars ?? []
  const all = [...shown, ...faint.filter((each) => each !== undefined)]
  const top = ceiling(Math.max(...all.map(size)))
  const bottom = all.some(({ likes = 0 }) => likes < 0) ? -top : 0
  const n = shown.length
  const { front, behind } = n > mostSideBySide ? lanes.dense : lanes.paired
  const draw = (i: number) => bar(i, shown[i]!.likes, top, bottom, compared ? front : lanes.alone)
  const place = shown.indexOf(slot)
  const last = Math.max(0, shown.findLastIndex(({ is }) => is !== 'future'))
  const lastReadable = Math.max(last, faint.findLastIndex(Boolean))
  const at = (start: number) => ({ '--at': shown.findIndex((each) => each.start === start) / n }) as CSSProperties
  const under = (event: MouseEvent): Slot | undefined => {
    const { left, width } = event.currentTarget.getBoundingClientRect()
    const i = Math.min(n - 1, Math.max(0, Math.floor(((event.clientX - left) / width) * n)))
    return i <= lastReadable ? shown[i] : undefined
  }
  const point = (event: MouseEvent) => choose(under(event)?.start)
  const enter = (bar: Slot | undefined): void => {
    if (!open || !bar || bar.is === 'future') return
    choose(undefined)
    open(bar)
  }
  const pointed = slot.start === chosen
  const begun = slot.is !== 'future'
  const ownText = begun
    ? `${slot.likes === undefined ? 'not known' : likes(slot.likes)}, ${words.when(slot)}${slot.is === 'final' ? '' : ', not final'}`
    : `No likes yet ${words.when(slot)}`
  const beside = faint[place]
  const besideText = compared && beside && `${number(beside.likes)} ${compared.when(beside)}`
  const valueText = besideText ? `${ownText}; compared with ${besideText}` : ownText
  return (
    <div className="plot" style={{ '--bars': n, '--digits': Math.max(scale(bottom || top).length, scale(top / 2).length) } as CSSProperties}>
      <p className="plot-read" aria-hidden="true">
        {!loading && !most.likes && (history?.counts.length ? 'As many unlikes as likes in this time.' : 'No likes in this time.')}
        {!loading && Boolean(most.likes) && !begun && ownText}
        {!loading && Boolean(most.likes) && begun && (
          <>
            {!pointed && (slot.likes! < 0 ? 'Largest loss: ' : 'Peak: ')}
            <b>{number(slot.likes)}</b> {size(slot) === 1 ? 'like' : 'likes'} {words.when(slot)}
            {slot.is !== 'final' && <span>so far</span>}
          </>
        )}
      </p>
      {compared && (
        <p className="plot-beside" aria-hidden="true">
          {besideText ?? 'No earlier bar matches this one'}
        </p>
      )}
      <div
        className="plot-bars"
        data-opens={Boolean(open) && pointed && begun}
        onPointerMove={point}
        onPointerDown={point}
        onPointerLeave={() => choose(undefined)}
        onClick={(event) => enter(event.target instanceof HTMLInputElement ? slot : under(event))}
      >
        <svg viewBox={`0 0 ${n * 4} 100`} preserveAspectRatio="none" aria-hidden="true">
          {pointed && <rect className="plot-column" x={place * 4} width={4} height={100} />}
          <path className="plot-grid" d={`M0 0H${n * 4}M0 50H${n * 4}`} />
          {compared && <path className="plot-compared" d={faint.map((each, i) => bar(i, each?.likes, top, bottom, behind)).join('')} />}
          <path className="plot-past" d={shown.slice(0, last).map((_, i) => draw(i)).join('')} />
          <path className={shown[last]!.is === 'final' ? 'plot-past' : 'plot-now'} d={draw(last)} />
          <path className="plot-chosen" d={draw(place)} />
          {bottom < 0 && <path className="plot-zero" d={`M0 50H${n * 4}`} />}
        </svg>
        <span className="plot-line" data-high="1">
          {scale(top)}
        </span>
        <span className="plot-line" data-high="0.5">
          {scale((top + bottom) / 2)}
        </span>
        {bottom < 0 && (
          <span className="plot-line" data-high="0">
            {scale(bottom)}
          </span>
        )}
        <input
          type="range"
          aria-label={open ? 'Bar; Enter opens it' : 'Window'}
          min={0}
          max={lastReadable}
          value={place}
          aria-valuetext={valueText}
          onChange={(event) => choose(shown[event.currentTarget.valueAsNumber]!.start)}
          onKeyDown={({ key }) => key === 'Enter' && enter(slot)}
          onBlur={() => choose(undefined)}
        />
      </div>
      <p className="plot-times" aria-hidden="true">
        {labeled.map((start) => (
          <span key={start} style={at(start)}>
            {words.tick(start)}
          </span>
        ))}
      </p>
    </div>
  )
}

/** Writes a round number of the scale: 600, 1.2K, 25M. */
const scale = new Intl.NumberFormat('en', { notation: 'compact' }).format

const size = ({ likes = 0 }: Slot) => Math.abs(likes)

/** Where a bar stands in its column, which is 4 wide. */
type Lane = { left: number; width: number }

/**
 * The earlier bar sticks out on the left, so that it shows even behind a higher bar. In a dense chart on a phone, that
 * would be less than a pixel, so there the earlier bars join to one area.
 */
const lanes = {
  alone: { left: 0.5, width: 3 },
  paired: { front: { left: 1.25, width: 2.25 }, behind: { left: 0.25, width: 2.25 } },
  dense: { front: { left: 1.1, width: 1.8 }, behind: { left: 0, width: 4 } },
}

const mostSideBySide = 45 // bars

/** Returns the path of a bar. A bar has a minimum height, so that even a single like can be seen. */
function bar(i: number, likes: number | undefined, top: number, bottom: number, { left, width }: Lane): string {
  if (!likes) return ''
  const zero = (100 * top) / (top - bottom)
  const height = Math.sign(likes) * Math.max(1.5, (100 * Math.abs(likes)) / (top - bottom))
  return `M${i * 4 + left} ${zero}V${(zero - height).toFixed(2)}h${width}V${zero}z`
}
