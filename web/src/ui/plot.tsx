import { useState, type CSSProperties, type PointerEvent } from 'react'
import { likes, number } from '../format'
import { ceiling, ticks, type Slot, type wording } from '../past'

type PlotProps = { shown: readonly Slot[]; words: ReturnType<typeof wording>; loading: boolean }

/**
 * Draws the bars, and shows the count of the chosen bar. The user chooses a bar with a pointer or with the arrow keys.
 * By default, the highest bar is chosen.
 */
export function Plot({ shown, words, loading }: PlotProps) {
  const [chosen, choose] = useState<number>()
  const most = shown.reduce((high, slot) => ((slot.likes ?? 0) > (high.likes ?? 0) ? slot : high))
  const slot = shown.find(({ start }) => start === chosen) ?? most
  const top = ceiling(most.likes ?? 0)
  const n = shown.length
  const place = shown.indexOf(slot)
  const at = (start: number) => ({ '--at': (start - shown[0]!.start) / (shown[n - 1]!.end - shown[0]!.start) }) as CSSProperties
  const point = (event: PointerEvent) => {
    const { left, width } = event.currentTarget.getBoundingClientRect()
    choose(shown[Math.min(n - 1, Math.max(0, Math.floor(((event.clientX - left) / width) * n)))]!.start)
  }
  const valueText = `${slot.likes === undefined ? 'not known' : likes(slot.likes)}, ${words.when(slot)}${slot.is === 'final' ? '' : ', not final'}`
  return (
    <div className="plot" style={{ '--bars': n, '--digits': number(top).length } as CSSProperties}>
      <p className="plot-read" aria-hidden="true">
        {!loading && !most.likes && 'No likes in this time.'}
        {!loading && Boolean(most.likes) && (
          <>
            {chosen === undefined && 'Peak: '}
            <b>{number(slot.likes)}</b> {slot.likes === 1 ? 'like' : 'likes'} {words.when(slot)}
            {slot.is !== 'final' && <span>so far</span>}
          </>
        )}
      </p>
      <div className="plot-bars" onPointerMove={point} onPointerDown={point} onPointerLeave={() => choose(undefined)}>
        <svg viewBox={`0 0 ${n * 4} 100`} preserveAspectRatio="none" aria-hidden="true">
          <path className="plot-grid" d={`M0 0H${n * 4}M0 50H${n * 4}`} />
          <path className="plot-past" d={shown.map((s, i) => (i === n - 1 ? '' : bar(i, s, top))).join('')} />
          <path className="plot-now" d={bar(n - 1, shown[n - 1]!, top)} />
          <path className="plot-chosen" d={bar(place, slot, top)} />
        </svg>
        <span className="plot-line" data-high="1">
          {number(top)}
        </span>
        <span className="plot-line" data-high="0.5">
          {number(top / 2)}
        </span>
        <input
          type="range"
          aria-label="Window"
          min={0}
          max={n - 1}
          value={place}
          aria-valuetext={valueText}
          onChange={(event) => choose(shown[event.currentTarget.valueAsNumber]!.start)}
          onBlur={() => choose(undefined)}
        />
      </div>
      <p className="plot-times" aria-hidden="true">
        {ticks(shown).map((start) => (
          <span key={start} style={at(start)}>
            {words.tick(start)}
          </span>
        ))}
      </p>
    </div>
  )
}

/** Returns the path of a bar. A bar has a minimum height, so that even a single like can be seen. */
function bar(i: number, { likes }: Slot, top: number): string {
  return likes ? `M${i * 4 + 0.5} 100V${(100 - Math.max(1.5, (likes / top) * 100)).toFixed(2)}h3V100z` : ''
}
