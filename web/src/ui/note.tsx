import type { Download } from '../csv'

type Props = { text: string | undefined; trouble?: string | undefined; file: Download | undefined }

/** The line that explains a chart or a table, and offers its numbers. */
export function Note({ text, trouble, file }: Props) {
  return (
    <p className="quiet past-note">
      {trouble ? <span role="alert">These counts cannot be read: {trouble}.</span> : <span>{text}</span>}
      {/* A link to the gateway could not carry the key, and its file would lack the quiet windows. */}
      {file && (
        <a download={file.name} href={`data:text/csv;charset=utf-8,${encodeURIComponent(file.text)}`}>
          As CSV
        </a>
      )}
    </p>
  )
}
