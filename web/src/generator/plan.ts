import { recall, remember } from '../storage'
import { Store } from '../store'

/** The number of minutes in a plan. A row of the plan holds one number of likes for each minute. */
export const minutes = 10
export const most = 100_000 // the most likes that one video can get in one minute
export const mostRows = 200 // the most videos that a plan can have; nobody edits thousands of rows

export type Row = readonly number[]

const defaults: Row = [10, 20, 30, 40, 50, 11, 21, 31, 41, 51]

/** Returns a video's initial row: the defaults, all raised by the same random number from 0 to 19. */
export function firstRow(random: () => number = Math.random): Row {
  const more = Math.floor(random() * 20)
  return defaults.map((n) => n + more)
}

export type Cell = { value: number } | { wrong: string }

/** Parses the text of a cell: returns a number, or a note on what is wrong. */
export function readCell(text: string): Cell {
  const typed = text.trim()
  if (typed === '') return { wrong: 'Type a number, 0 to 100,000.' }
  if (/^-\s*\d+$/.test(typed)) return { wrong: 'Not below 0.' }
  // People and spreadsheets write 1,000 and 1 000.
  const digits = /^\d{1,3}([,\u00a0\u202f ]\d{3})+$/.test(typed) ? typed.replace(/\D/g, '') : typed
  if (!/^\d+$/.test(digits)) return { wrong: 'Whole numbers only, such as 40.' }
  if (digits.length > 9 || Number(digits) > most) return { wrong: 'At most 100,000 in one cell.' }
  return { value: Number(digits) }
}

export const sum = (row: Row): number => row.reduce((a, b) => a + b, 0)

export const total = (rows: Rows): number => sum([...rows.values()].map(sum))

/**
 * Returns how many of a row's likes are due. The argument `passed` is the number of minutes since the plan began. Each
 * minute's likes are spread evenly over that minute. The argument `phase` is at least 0 and less than 1. It shifts the
 * row in time, so that the likes of different rows are not due at the same moments.
 */
export function due(row: Row, passed: number, phase: number): number {
  const whole = Math.min(Math.floor(passed), minutes)
  let likes = 0
  for (let m = 0; m < whole; m++) likes += row[m] ?? 0
  return whole === minutes ? likes : likes + Math.floor((row[whole] ?? 0) * (passed - whole) + phase)
}

/** A number that the user is typing. It is not saved in the plan yet, but the table's sums already include it. */
export type Draft = { id: string; minute: number; value: number }

/** Why a number was refused, and in which cell. */
export type Refusal = { id: string; minute: number; why: string }

/** New numbers for a video's row, beginning at the given minute. */
export type Edit = { id: string; minute: number; values: readonly number[] }

export const edited = (row: Row, { minute, values }: Edit): Row => row.map((n, m) => values[m - minute] ?? n)

export type Rows = ReadonlyMap<string, Row>

/** The plan that the user edits. Saved numbers survive a reload. */
export class Plan {
  readonly rows = new Store<Rows>(recall('session', 'plan', readRows) ?? new Map())
  readonly draft = new Store<Draft | undefined>(undefined)

  /** Makes the rows cover exactly these videos: keeps existing rows, and adds initial rows for new videos. */
  cover(ids: readonly string[]): void {
    const before = this.rows.get()
    if (ids.length === before.size && ids.every((id) => before.has(id))) return
    this.#save(new Map(ids.map((id) => [id, before.get(id) ?? firstRow()])))
  }

  row(id: string): Row {
    return this.rows.get().get(id) ?? []
  }

  /** Writes numbers into rows. An edit is ignored if it changes nothing, or if its video has no row. */
  set(...edits: readonly Edit[]): void {
    const rows = new Map(this.rows.get())
    let changed = false
    for (const edit of edits) {
      const before = rows.get(edit.id) ?? []
      const row = edited(before, edit)
      if (row.every((n, m) => n === before[m])) continue
      rows.set(edit.id, row)
      changed = true
    }
    if (changed) this.#save(rows)
  }

  #save(rows: Rows): void {
    this.rows.set(rows)
    remember('session', 'plan', [...rows])
  }
}

/** Returns the row. If the user is typing a number into this row, the result includes that number. */
export function withDraft(row: Row, id: string, draft: Draft | undefined): Row {
  return draft?.id === id ? row.map((n, m) => (m === draft.minute ? draft.value : n)) : row
}

export function readRows(value: unknown): Rows | undefined {
  const isRow = (row: unknown) =>
    Array.isArray(row) && row.length === minutes && row.every((n) => Number.isInteger(n) && n >= 0 && n <= most)
  if (!Array.isArray(value) || !value.every((v) => Array.isArray(v) && isRow(v[1]))) return undefined
  return new Map(value as [string, Row][])
}
