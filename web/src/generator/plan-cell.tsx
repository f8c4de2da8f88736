import { memo, useId, useRef, useState, type ClipboardEvent, type KeyboardEvent } from 'react'
import { flushSync } from 'react-dom'
import { isOneCell, readPaste } from './paste'
import { readCell } from './plan'

type Props = {
  name: string
  place: string // "row.minute"; the table finds the cell by this text
  value: number
  locked: boolean
  /** Why this cell's last number was refused, if it was. */
  refused: string | undefined
  drafts: (value: number | undefined) => void
  save: (value: number) => void
  refuse: (why: string | undefined) => void
  paste: (rows: number[][]) => void
  /** Moves the focus down and to the right by the given numbers of cells. Returns false if there is no cell there. */
  move: (event: KeyboardEvent, down: number, right: number) => boolean
}

/**
 * An editable number. Pressing Enter, Tab or an arrow key saves it, and so does leaving the cell. Escape restores the
 * old number. Only a number from 0 to 100,000 is saved. The cell refuses any other input, and shows the reason until
 * the next edit.
 */
export const PlanCell = memo(function PlanCell(p: Props) {
  const [typed, setTyped] = useState<string>()
  const input = useRef<HTMLInputElement>(null)
  const wordId = useId()
  const cell = typed === undefined ? undefined : readCell(typed)
  const wrong = cell && 'wrong' in cell ? cell.wrong : undefined
  const word = wrong ?? (typed === undefined ? p.refused : undefined)

  const change = (text: string) => {
    setTyped(text)
    const now = readCell(text)
    p.drafts('value' in now ? now.value : undefined)
  }
  const restore = () => {
    setTyped(undefined)
    p.drafts(undefined)
  }
  /**
   * Draws a change immediately, and then selects the cell's text. The selection must not wait for the next frame: by
   * then the focus may have left the cell, and selecting the text would move the focus back.
   */
  const selectAfter = (what: () => void) => {
    flushSync(what)
    input.current?.select()
  }
  const leave = () => {
    restore()
    if (!cell) return
    if ('value' in cell) p.save(cell.value)
    else p.refuse(`“${typed!.slice(0, 20)}” was not saved: the cell keeps the value ${p.value}. ${cell.wrong}`)
  }
  const key = (event: KeyboardEvent<HTMLInputElement>) => {
    const { selectionStart: from, selectionEnd: to, value } = event.currentTarget
    const whole = from === 0 && to === value.length
    switch (event.key) {
      case 'Enter':
        if (!p.move(event, event.shiftKey ? -1 : 1, 0)) input.current?.blur()
        break
      case 'Escape':
        selectAfter(() => {
          restore()
          p.refuse(undefined)
        })
        break
      case 'ArrowUp':
        p.move(event, -1, 0)
        break
      case 'ArrowDown':
        p.move(event, 1, 0)
        break
      case 'ArrowLeft':
        if (whole || to === 0) p.move(event, 0, -1)
        break
      case 'ArrowRight':
        if (whole || from === value.length) p.move(event, 0, 1)
        break
    }
  }
  const paste = (event: ClipboardEvent) => {
    const text = event.clipboardData.getData('text')
    if (p.locked || isOneCell(text)) return // a single number is pasted as text
    event.preventDefault()
    const pasted = readPaste(text)
    selectAfter(() => {
      restore()
      if ('wrong' in pasted) p.refuse(pasted.wrong)
      else p.paste(pasted.rows)
    })
  }

  return (
    <>
      <input
        ref={input}
        data-cell={p.place}
        data-long={(typed ?? String(p.value)).length > 4}
        aria-label={p.name}
        aria-invalid={wrong !== undefined}
        aria-describedby={word === undefined ? undefined : wordId}
        inputMode="numeric"
        autoComplete="off"
        spellCheck={false}
        readOnly={p.locked}
        value={typed ?? String(p.value)}
        onChange={(event) => change(event.currentTarget.value)}
        onFocus={(event) => event.currentTarget.select()}
        onBlur={leave}
        onKeyDown={key}
        onPaste={paste}
      />
      {word !== undefined && (
        <span className="word" id={wordId}>
          {word}
        </span>
      )}
    </>
  )
})
