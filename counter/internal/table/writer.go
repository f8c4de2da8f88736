package table

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"distributed-counter/counter/internal/outfile"
	"distributed-counter/counter/internal/parcels"
)

// A Writer writes CSV or JSON Lines. A file appears under its name only when it is complete.
type Writer struct {
	Fleet []parcels.FleetName // for the manifest

	names []string
	json  bool
	row   []byte
	cells int // in row
	rows  int64

	out  *bufio.Writer
	gzip *gzip.Writer // or nil
	hash hash.Hash
	file *outfile.File // nil for stdout
}

// Create begins a table of this layout. The paths "" and "-" mean stdout. The format is "csv", "jsonl", or "" to
// follow the extension. A path that ends in .gz is compressed.
func (l Layout) Create(path string, stdout io.Writer, format string, options ...outfile.Option) (*Writer, error) {
	name, packed := strings.CutSuffix(strings.ToLower(path), ".gz")
	w := &Writer{names: l.Columns, hash: sha256.New()}
	var err error
	if w.json, err = isJSON(format, filepath.Ext(name)); err != nil {
		return nil, err
	}
	// If the shell has redirected /dev/stdout, it leads to a file that is not ours to replace, such as a log.
	if path != "" && path != "-" && (path != "/dev/stdout" || stdout == nil) {
		if w.file, err = l.kind().Create(path, l.Mode, options...); err != nil {
			return nil, err
		}
		stdout = w.file
	}
	to := io.MultiWriter(stdout, w.hash)
	if packed {
		w.gzip, _ = gzip.NewWriterLevel(to, gzip.BestSpeed) // the level is valid
		to = w.gzip
	}
	w.out = bufio.NewWriterSize(to, 256<<10)
	if !w.json {
		_, _ = w.out.WriteString(strings.Join(w.names, ",") + "\n") // Flush returns the error
	}
	return w, nil
}

func isJSON(format, extension string) (bool, error) {
	switch strings.ToLower(format) {
	case "csv":
		return false, nil
	case "jsonl":
		return true, nil
	case "":
	default:
		return false, fmt.Errorf("the format %q is unknown: choose csv or jsonl", format)
	}
	switch extension {
	case ".jsonl", ".ndjson", ".json":
		return true, nil
	case ".xlsx", ".xls", ".ods", ".tsv", ".parquet", ".zip", ".zst", ".xz", ".bz2":
		return false, fmt.Errorf("cannot write a %s file: end the name in .csv or .jsonl, and add .gz to compress", extension)
	}
	return false, nil
}

func (w *Writer) beginCell() {
	if w.cells > 0 {
		w.row = append(w.row, ',')
	} else if w.json {
		w.row = append(w.row, '{')
	}
	if w.json {
		w.row = append(append(append(w.row, '"'), w.names[w.cells]...), '"', ':')
	}
	w.cells++
}

// ID adds a cell of text, which must be UTF-8 without control characters.
func (w *Writer) ID(text []byte) {
	if w.beginCell(); w.json {
		w.row = appendJSON(w.row, text)
	} else {
		w.row = appendCSV(w.row, text)
	}
}

// Number adds a cell that holds a number.
func (w *Writer) Number(n int64) {
	w.beginCell()
	w.row = strconv.AppendInt(w.row, n, 10)
}

// EndRow writes the row.
func (w *Writer) EndRow() error {
	if w.json {
		w.row = append(w.row, '}')
	}
	if w.file != nil {
		w.file.Has(rowIDs(w.row))
	}
	w.row = append(w.row, '\n')
	_, err := w.out.Write(w.row)
	w.row, w.cells = w.row[:0], 0
	w.rows++
	return err
}

// Finish completes the table. A regular file gets its name and its manifest, and is on disk afterwards.
func (w *Writer) Finish(asOf time.Time) (Manifest, error) {
	defer w.Abort()
	err := w.out.Flush()
	if err == nil && w.gzip != nil {
		err = w.gzip.Close()
	}
	m := Manifest{version, asOf.UTC(), w.rows, checksum(w.hash), w.Fleet}
	switch {
	case err != nil || w.file == nil:
		return m, err
	case w.file.Target == "":
		return m, w.file.Close()
	}
	return m, w.publish(m)
}

func (w *Writer) publish(m Manifest) error {
	beside, err := manifests.Create(ManifestPath(w.file.Path), 0o666)
	if err != nil {
		return err
	}
	defer beside.Discard()
	if err := errors.Join(json.NewEncoder(beside).Encode(m), beside.Sync(), w.file.Sync()); err != nil {
		return err
	}
	w.file.Origins = parcels.Origins(m.Fleet)
	// The old manifest goes first: a crash may leave a file without one, but never with a wrong one.
	err = w.file.CommitAfter(func() error {
		if err := os.Remove(beside.Target); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	return beside.Commit()
}

// Abort discards an unfinished file, and leaves an older one of that name alone. After Finish it does nothing.
func (w *Writer) Abort() {
	if w.file != nil {
		w.file.Discard()
	}
}

// appendCSV appends an id so that [Cell.ID] returns it, and a spreadsheet takes it for text.
func appendCSV(to, id []byte) []byte {
	if !needsMark(id) && converted(id) {
		return append(append(append(to, `"=""`...), bytes.ReplaceAll(id, []byte(`"`), []byte(`""""`))...), `"""`...)
	}
	// Other separators are quoted too: a spreadsheet may split at them, and find a formula behind.
	quote := bytes.ContainsAny(id, "\",;|#\\ ") || len(trim(id)) != len(id) || missing(id) || isObjectID(id) ||
		inApostrophes(id)
	if quote {
		to = append(to, '"')
	}
	if needsMark(id) {
		to = append(to, '\'')
	}
	if !quote {
		return append(to, id...)
	}
	for _, c := range id {
		if to = append(to, c); c == '"' {
			to = append(to, c)
		}
	}
	return append(to, '"')
}

const (
	months  = `jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|nov(ember)?|dec(ember)?`
	days    = `(mon|tues?|wed(nes)?|thu(rs)?|fri|sat(ur)?|sun)(day)?`
	numeral = `[\p{Nd}\p{Sc}\p{Zs}.,:/%()+-]`
)

var (
	truth        = regexp.MustCompile(`^(?i) *(true|false|wahr|falsch|vrai|faux|verdadero|falso) *$`)
	uuid         = regexp.MustCompile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)
	numberOrDate = regexp.MustCompile(`^(?i)(` + numeral + `|[\d.][et]|[ap]m|` + months + `|` + days + `)+$`)
)

// converted reports whether a spreadsheet may take an id for a number, a date or a truth value, and save it in another
// spelling. It is written as ="id", since no further ids may get the mark of [needsMark]. So is a blank id, whose row
// could pass for an empty one, and one that could pass for damaged.
func converted(id []byte) bool {
	const shown = 11 // digits; Excel saves a longer number as 1.23E+11
	switch {
	case digits(id):
		return len(id) > shown
	case len(trim(id)) == 0, isDamaged(id):
		return true
	case bytes.ContainsFunc(id, unicode.IsDigit):
		return id[0] != '/' && numberOrDate.Match(id) && !uuid.Match(id)
	}
	return truth.Match(id)
}
