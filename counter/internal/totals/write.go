package totals

import (
	"fmt"
	"io"
	"time"

	"distributed-counter/counter/internal/outfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/table"
	"distributed-counter/likes"
)

var layout = table.Layout{
	Name: "an export of totals", Columns: []string{"video", "total"}, Totals: true, Usual: true, Mode: 0o666,
}

// A Writer writes an export, which ends with Finish or Abort.
type Writer struct{ table *table.Writer }

// Create begins an export. The paths "" and "-" mean stdout. The format is "csv", "jsonl", or "" to follow the
// extension. A path that ends in .gz is compressed.
func Create(path string, stdout io.Writer, format string, options ...outfile.Option) (*Writer, error) {
	t, err := layout.Create(path, stdout, format, options...)
	if err != nil {
		return nil, err
	}
	return &Writer{t}, nil
}

// Write adds a video. It refuses what [Read] would refuse, so that an export fails now and not its import.
func (w *Writer) Write(video []byte, total int64) error {
	if err := likes.CheckVideoID(video); err != nil {
		return fmt.Errorf("export %q: %w", video, err)
	}
	if total > table.MaxNumber || total < -table.MaxNumber {
		return fmt.Errorf("export %q: its total of %d is beyond the limit of ±2^53: lower it with counter import --set, or use counter backup, which has no such limit", video, total)
	}
	w.table.ID(video)
	w.table.Number(total)
	return w.table.EndRow()
}

// Finish completes the export. A file gets its name and its manifest, and is on disk afterwards.
func (w *Writer) Finish(asOf time.Time, fleet ...parcels.FleetName) (table.Manifest, error) {
	w.table.Fleet = fleet
	return w.table.Finish(asOf)
}

// Abort discards an unfinished file. After Finish it does nothing.
func (w *Writer) Abort() { w.table.Abort() }
