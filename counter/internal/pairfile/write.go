package pairfile

import (
	"io"

	"distributed-counter/counter/internal/outfile"
	"distributed-counter/counter/internal/table"
	"distributed-counter/internal/format/pairs"
)

// private is the mode of a new file that names viewers.
const private = 0o600

var (
	exported = table.Layout{
		Name: "an export of viewers' likes", Columns: []string{"viewer", "video", "time"}, Usual: true, Mode: private,
	}
	saved = table.Layout{
		Name: "a file of saved likes", Columns: []string{"viewer", "video", "time", table.HistoryColumn}, Mode: private,
	}
)

// A Writer writes pairs, and ends with Finish or Abort.
type Writer struct {
	*table.Writer
	saves bool
}

// Create begins an export, as [table.Layout.Create] does. Only its owner may read a new file.
func Create(path string, stdout io.Writer, format string, options ...outfile.Option) (Writer, error) {
	t, err := exported.Create(path, stdout, format, options...)
	return Writer{Writer: t}, err
}

// Save is like [Create], for a CSV file with the [table.HistoryColumn].
func Save(path string) (Writer, error) {
	t, err := saved.Create(path, nil, "csv")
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
