package pairfile

import (
	"io"

	"distributed-counter/counter/internal/table"
	"distributed-counter/internal/format/pairs"
)

// HistoryColumn is the fourth column of a file that counter unlike has saved. It has "yes" for a pair that is
// [pairs.Row.Windowed], and "no" for the others.
const HistoryColumn = "in_history"

// private is the mode of a new file that names viewers.
const private = 0o600

// A Writer writes pairs, and ends with Finish or Abort.
type Writer struct {
	*table.Writer
	saves bool
}

// Create begins an export, as [table.Create] does. Only its owner may read a new file.
func Create(path string, stdout io.Writer, format string) (Writer, error) {
	t, err := table.Create(path, stdout, format, private, "viewer", "video", "time")
	return Writer{Writer: t}, err
}

// Save is like [Create], for a CSV file with the [HistoryColumn].
func Save(path string) (Writer, error) {
	t, err := table.Create(path, nil, "csv", private, "viewer", "video", "time", HistoryColumn)
	return Writer{t, true}, err
}

// Write adds a pair.
func (w Writer) Write(row pairs.Row) error {
	w.ID([]byte(row.Viewer))
	w.ID([]byte(row.Video))
	w.Time(row.At)
	if w.saves && row.Windowed {
		w.ID([]byte("yes"))
	} else if w.saves {
		w.ID([]byte("no"))
	}
	return w.EndRow()
}
