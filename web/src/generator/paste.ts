// Reads numbers that were copied from a spreadsheet or from a text. It reads all of them, or says why it cannot.

import { readCell } from './plan'

export type Pasted = { rows: number[][] } | { wrong: string }

/** Reports whether a text is one cell with a number. Empty cells around a number make it a range. */
export const isOneCell = (text: string): boolean => !/[\t\r\n]/.test(text.replace(/\r?\n$/, '')) && 'value' in readCell(text)

/** An empty cell has no likes. */
export function readPaste(text: string): Pasted {
  if (text === '') return { wrong: 'Nothing was pasted: the clipboard has no text.' }
  const lines = text.replace(/\r?\n$/, '').split(/\r\n?|\n/)
  const table = cellsOf(lines)
  if (!table) {
    return { wrong: `Nothing was pasted: is “${lines[0]!.trim()}” one number or two? Write whole numbers without separators, with semicolons between them.` }
  }
  const rows: number[][] = []
  for (const cells of table) {
    const row: number[] = []
    for (const text of cells) {
      const cell = readCell(text.trim() || '0')
      if ('wrong' in cell) return { wrong: `Nothing was pasted: “${text.slice(0, 20)}”. ${cell.wrong}` }
      row.push(cell.value)
    }
    rows.push(row)
  }
  return { rows }
}

/** Matches a number with decimals or thousands, as some language writes it. */
const oneNumber = /^(\d+,\d\d?|\d{1,3}[,\u00a0\u202f ]\d{3})$/

/**
 * Splits lines into cells, or returns nothing if they can be one column as well as two. Commas and spaces also stand
 * within numbers, so they are tried last.
 */
function cellsOf(lines: readonly string[]): string[][] | undefined {
  const separator = ['\t', ';'].find((sign) => lines.some((line) => line.includes(sign)))
  if (separator) return lines.map((line) => line.split(separator))
  const filled = lines.map((line) => line.trim()).filter(Boolean)
  if (filled.every((line) => /^\d+$/.test(line) || oneNumber.test(line))) {
    // A table of two columns has no line with one number, no part such as 000, and no space that does not break.
    return filled.length === 0 || filled.some((line) => /^\d+$|\D0\d\d$|[\u00a0\u202f]/.test(line)) ? lines.map((line) => [line]) : undefined
  }
  return lines.map((line) => {
    const text = line.trim()
    const cells = text.split([/, +/, / +/].find((sign) => sign.test(text)) ?? ',')
    return cells.some((cell) => /^0\d\d$/.test(cell)) ? [line] : cells
  })
}
