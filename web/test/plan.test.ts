import { describe, expect, test } from 'vitest'
import { due, firstRow, minutes, readCell, sum, withDraft } from '../src/generator/plan'
import { isOneCell, readPaste } from '../src/generator/paste'

test('a new row has the default numbers, all raised by the same amount from 0 to 19', () => {
  expect(firstRow(() => 0)).toEqual([10, 20, 30, 40, 50, 11, 21, 31, 41, 51])
  expect(firstRow(() => 0.999)).toEqual([29, 39, 49, 59, 69, 30, 40, 50, 60, 70])
})

describe('a cell accepts whole numbers from 0 to 100,000, and shows a note for anything else', () => {
  test.each([
    ['0', 0], ['100000', 100_000], [' 40 ', 40], ['007', 7], ['1,000', 1000], ['10 000', 10_000],
  ])('%j is %d', (text, value) => expect(readCell(text)).toEqual({ value }))

  test.each([
    ['', 'Type a number'], ['abc', 'Whole numbers'], ['-5', 'Not below 0'], ['1.5', 'Whole numbers'],
    ['1e3', 'Whole numbers'], ['0x10', 'Whole numbers'], ['NaN', 'Whole numbers'], ['100001', 'At most 100,000'],
    ['99999999999999999999', 'At most 100,000'], ['1,00', 'Whole numbers'], ['٣', 'Whole numbers'],
  ])('%j is wrong: %s', (text, word) => expect(readCell(text)).toEqual({ wrong: expect.stringContaining(word) }))
})

describe('pasting', () => {
  test.each([
    ['a row of a spreadsheet', '1\t2\t3\n', [[1, 2, 3]]],
    ['two rows', '1\t2\r\n3\t4\r\n', [[1, 2], [3, 4]]],
    ['commas', '1, 2, 3', [[1, 2, 3]]],
    ['spaces', '5 6', [[5, 6]]],
    ['in a line with tabs, a comma separates thousands', '1,000\t2', [[1000, 2]]],
    ['a column with thousands', '1,000\r\n2,500\r\n30\r\n', [[1000], [2500], [30]]],
    ['a column with spaces in its thousands', '1 000\n2\u00a0500', [[1000], [2500]]],
    ['a column in which one number has thousands', '1 500\n30', [[1500], [30]]],
    ['two columns, by a number that has no thousands', '10 100\n20 3', [[10, 100], [20, 3]]],
    ['thousands in a list', '1,500 2,500\n1,000, 20', [[1500, 2500], [1000, 20]]],
    ['spaces in the thousands of a list', '1 500, 2 300', [[1500, 2300]]],
    ['semicolons', '1,000;2 000', [[1000, 2000]]],
    ['CSV', '10,200\n100,200,300', [[10, 200], [100, 200, 300]]],
    ['empty cells', '\t1\t\t3\n\n4\t\n', [[0, 1, 0, 3], [0], [4, 0]]],
  ])('%s', (_, text, rows) => expect(readPaste(text)).toEqual({ rows }))

  test.each(['', '1\n1,000,000', '1,000,2,000', '1 2 3, 4', '12,5\n7'])('%j is refused', (text) => expect(readPaste(text)).toHaveProperty('wrong'))

  test.each(['12,5\n7,25', '1 500\n2 300', '10,200\n20,300', '10,20'])('%j is asked about', (text) => {
    expect(readPaste(text)).toEqual({ wrong: expect.stringContaining('one number or two?') })
  })

  test('a number among empty cells is a range', () => {
    expect(['40', ' 1,000 ', '40\r\n', '\t\t40', '40\t', '\n\n40\n', '40\n\n'].map(isOneCell)).toEqual([true, true, true, false, false, false, false])
    expect(['\t\t40', '\n\n40\n'].map(readPaste)).toEqual([{ rows: [[0, 0, 40]] }, { rows: [[0], [0], [40]] }])
  })

  test('if one cell is wrong, nothing is pasted', () => {
    expect(readPaste('1\tabc\t3')).toEqual({ wrong: expect.stringContaining('“abc”') })
  })
})

test('the likes of a minute are spread evenly over that minute', () => {
  const row = [60, 0, 7, 0, 0, 0, 0, 0, 0, 100_000]
  for (const phase of [0, 0.3, 0.99]) {
    expect(due(row, 0, phase)).toBe(0)
    for (let second = 1; second <= 60; second++) {
      const likes = due(row, second / 60, phase) - due(row, (second - 1) / 60, phase)
      expect(likes, `second ${second}, phase ${phase}`).toBeLessThanOrEqual(2)
    }
    for (let m = 0; m <= minutes; m++) expect(due(row, m, phase)).toBe(sum(row.slice(0, m)))
    expect(due(row, minutes + 5, phase)).toBe(sum(row))
  }
})

test('a number being typed is included in the sums at once', () => {
  expect(withDraft([1, 2, 3], 'v', { id: 'v', minute: 1, value: 50 })).toEqual([1, 50, 3])
  expect(withDraft([1, 2, 3], 'v', { id: 'w', minute: 1, value: 50 })).toEqual([1, 2, 3])
})
