package pairfile

import (
	"io"

	"distributed-counter/counter/internal/table"
	"distributed-counter/internal/pairs"
)

// A Writer writes an export, which ends with Finish or Abort.
type Writer struct{ *table.Writer }

// Create begins an export, as [table.Create] does.
func Create(path string, stdout io.Writer, format string) (Writer, error) {
	t, err := table.Create(path, stdout, format, "viewer", "video", "time")
	return Writer{t}, err
}

// Write adds a pair.
func (w Writer) Write(row pairs.Row) error {
	w.ID([]byte(row.Viewer))
	w.ID([]byte(row.Video))
	w.Time(row.At)
	return w.EndRow()
}
