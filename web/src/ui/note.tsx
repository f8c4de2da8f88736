import { csv, type Rows } from '../csv'

type Props = { text: string | undefined; trouble?: string | undefined; file: string; rows: Rows | undefined }

/** The line that explains a chart or a table, and offers its numbers. */
export function Note({ text, trouble, file, rows }: Props) {
  return (
    <p className="quiet past-note">
      {trouble ? <span role="alert">These counts cannot be read: {trouble}.</span> : <span>{text}</span>}
      {/* A link to the gateway could not carry the key, and its file would lack the quiet windows. */}
      {rows && (
        <a download={`${file}.csv`} href={`data:text/csv;charset=utf-8,${encodeURIComponent(csv(rows))}`}>
          As CSV
        </a>
      )}
    </p>
  )
}
