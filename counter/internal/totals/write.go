package totals

import (
	"encoding/csv"
	"errors"
	"io"
	"os"
	"strconv"
	"time"
)

// A Manifest describes an export.
type Manifest struct {
	Version  int       `json:"version"`
	AsOf     time.Time `json:"as_of"`
	Rows     int64     `json:"rows"`
	Checksum string    `json:"checksum"`
}

// A Writer writes an export.
type Writer struct {
	csv  *csv.Writer
	file *os.File
	path string
	rows int64
}

// Create begins an export. The paths "" and "-" mean stdout.
func Create(path string, stdout io.Writer, _ string) (w *Writer, err error) {
	w = &Writer{path: path}
	if path != "" && path != "-" {
		if w.file, err = os.Create(path + ".part"); err != nil {
			return nil, err
		}
		stdout = w.file
	}
	w.csv = csv.NewWriter(stdout)
	return w, w.csv.Write([]string{"video", "total"})
}

// Write adds a row.
func (w *Writer) Write(video []byte, total int64) error {
	w.rows++
	return w.csv.Write([]string{string(video), strconv.FormatInt(total, 10)})
}

// Finish completes the export.
func (w *Writer) Finish(asOf time.Time) (Manifest, error) {
	w.csv.Flush()
	err := w.csv.Error()
	if err == nil && w.file != nil {
		err = errors.Join(w.file.Close(), os.Rename(w.file.Name(), w.path))
	}
	return Manifest{Version: 1, AsOf: asOf.UTC(), Rows: w.rows}, err
}

// Abort discards an unfinished export.
func (w *Writer) Abort() {
	if w.file != nil {
		_ = w.file.Close()
		_ = os.Remove(w.file.Name())
	}
}
