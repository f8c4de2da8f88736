export type Rows = readonly (readonly (string | number)[])[]

export type Download = { name: string; text: string }

/** Returns a CSV file. Its byte order mark makes Excel read it as UTF-8. */
export const csv = (rows: Rows): string => `\ufeff${rows.map((row) => `${row.map(quoted).join(',')}\r\n`).join('')}`

const quoted = (cell: string | number) => (typeof cell === 'string' && /[",;\s]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)
