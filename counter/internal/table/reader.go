// Package table reads tables as databases, spreadsheets and people save them, and writes tables that all of
// them can read. It finds the dialect, the header and the wanted columns; what they mean is up to the caller.
package table

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/doubt"
)

const (
	maxRow       = 1 << 20 // bytes; also how much of a file decides its dialect
	sampleRows   = 200
	progressRows = 1 << 14 // between reports of progress
)

// Options settle what a file leaves open. The zero value settles nothing.
type Options struct {
	Separator   string // comma, semicolon, tab or bar
	Backslashes string // escape or text
	ExactIDs    bool   // take ids as they stand
	// Accept has the answers to [Reader.Ask], each as CODE:SUBJECT.
	Accept []string
	Force  bool // accept all of [Reader.Doubt], for a caller that has no command line
	// Progress, if set, is told how many rows have been read.
	Progress func(rows int64)
}

// Flags defines the options as flags.
func (o *Options) Flags(f *pflag.FlagSet) {
	f.StringVar(&o.Separator, "separator", "", "what separates cells, if the file is ambiguous: comma, semicolon, tab or bar")
	f.StringVar(&o.Backslashes, "backslashes", "", "what a backslash is, if the file is ambiguous: escape or text")
	f.BoolVar(&o.ExactIDs, "exact-ids", false, "take ids as they stand, even if they look padded, escaped or mangled")
	f.StringArrayVar(&o.Accept, "accept", nil,
		"a column or row that a safety check has stopped at, as `CHECK:NAME` from its message; may be repeated")
}

// The comma is last because it loses ties: it also occurs inside numbers and titles.
const separators = "\t;|,"

var separatorNames = []string{"tab", "semicolon", "bar", "comma"}

// dialects returns the dialects that the options allow.
func (o Options) dialects() (all []dialect, err error) {
	if !slices.Contains([]string{"", "escape", "text"}, o.Backslashes) {
		return nil, fmt.Errorf("--backslashes %q: choose escape or text", o.Backslashes)
	}
	for i, name := range separatorNames {
		if o.Separator != "" && o.Separator != name && o.Separator != separators[i:i+1] {
			continue
		}
		if o.Backslashes != "escape" {
			all = append(all, dialect{separator: separators[i]})
		}
		if o.Backslashes != "text" {
			all = append(all, dialect{separator: separators[i], escapes: true})
		}
	}
	if all == nil {
		return nil, fmt.Errorf("--separator %q: choose comma, semicolon, tab or bar", o.Separator)
	}
	return all, nil
}

// A Reader returns the wanted cells of each row. It must be closed.
type Reader struct {
	Manifest *Manifest // the one beside the file, or nil
	// Guessed has an element for each column of [Open] that is read. It is zero unless neither an option nor a usual
	// name has chosen that column, which was only the last one left.
	Guessed []Head

	options    Options
	source     *source
	in         *bufio.Reader
	data       []byte // the part of in's buffer that is not read yet
	ended      bool   // nothing follows data
	line, next int64  // where the current row and the next one begin
	rows       int64

	dialect  dialect
	members  []string // the wanted members, if the file is JSON Lines
	names    []Cell   // the members of its first object, until the first row is read
	places   []int
	header   []Cell
	top      int64 // the line of the header, or 0
	headless bool  // the first row has the header's text in the columns that are read, so both seem to be rows
	typed    bool  // a column that is read holds numbers or times, so its name is no value
	width    int
	doubt    bool  // whether \\ could be one backslash or two
	widths   []int // of the cells, if the table is drawn
	row      row
	cells    []Cell

	shape    *shape // what the file is if it turns out to be no table, or nil
	optional int    // the index of the cell that may be missing, or 0
	notes    []string
	doubts   error    // of [Reader.Doubt]
	used     []string // the answers that were needed
	long     Sighting // rows with empty cells beyond the last column
	skipped  Sighting // rows without data
	repeats  Sighting // of the header
	alike    Sighting // rows that are read, but may repeat the header
	others   [][]byte // by place, the name of each column that is not read
	ignored  []*ignored
	byName   map[string]*ignored
	timeFlag string // that of the optional column, if the file seems to lack it

	firstRows map[string][]uint32 // by video, the hashes of the unread cells
	newest    string              // the last video that was added to firstRows
}

// Open reads the beginning of a file, and finds the columns. The path "-" means stdin.
func Open(ctx context.Context, path string, stdin io.Reader, o Options, columns ...Column) (*Reader, error) {
	dialects, err := o.dialects()
	if err != nil {
		return nil, err
	}
	r := &Reader{next: 1, options: o, byName: map[string]*ignored{}, firstRows: map[string][]uint32{}}
	if r.Manifest, err = checkManifest(path); err != nil {
		return nil, err
	}
	if m := r.Manifest; m != nil {
		r.Notef("matches its manifest: an export as of %s", m.AsOf.Format(time.RFC3339))
	}
	if r.source, err = openSource(ctx, path, stdin); err != nil {
		return nil, err
	}
	r.in = bufio.NewReaderSize(r.source, maxRow)
	if err = r.fill(); err == nil {
		unread := *r
		err = r.begin(dialects, columns)
		if last := len(columns) - 1; err != nil && columns[last].MayBeNone && columns[last].Choice == "none" {
			*r = unread
			err = r.begin(dialects, columns[:last])
		}
	}
	if err != nil {
		r.Close()
		return nil, r.Explain(err)
	}
	return r, nil
}

// Explain adds to an error what the file is, and a remedy, if it has a known shape that is no table. Callers pass it
// the errors of [Reader.Next], and their own about a row.
func (r *Reader) Explain(err error) error {
	if r.shape == nil || errors.Is(err, context.Canceled) {
		return err
	}
	return r.shape.refusal(err.Error())
}

// Skip counts the current row as one without data.
func (r *Reader) Skip() { r.skipped.See(r.line, nil) }

// Close releases the file.
func (r *Reader) Close() { r.source.release() }

// Line returns the line on which the current row begins. The first line is 1.
func (r *Reader) Line() int64 { return r.line }

// Commas reports whether commas separate the cells.
func (r *Reader) Commas() bool { return r.dialect.separator == ',' }

// fill appends to r.data.
func (r *Reader) fill() (err error) {
	if len(r.data) == maxRow {
		return fmt.Errorf("line %d: the row is longer than 1 MiB: is a closing quote missing?", r.next)
	}
	_, _ = r.in.Discard(r.in.Buffered() - len(r.data)) // these bytes are buffered
	r.data, err = r.in.Peek(maxRow)
	if r.ended = errors.Is(err, io.EOF); r.ended {
		return nil
	}
	return err
}

func (r *Reader) pick(cells []Cell) []Cell {
	for i, place := range r.places {
		r.cells[i] = cells[place]
	}
	return r.cells
}

// Next returns the wanted cells of the next row, in the order of the columns given to [Open], or [io.EOF].
// They are valid until the next call. An optional column that the file lacks has no cell.
func (r *Reader) Next() ([]Cell, error) {
	for {
		if len(r.data) == 0 && r.ended {
			if m := r.Manifest; m != nil && m.Rows != r.rows {
				return nil, fmt.Errorf("the file has %d rows, but its manifest says %d: use another copy", r.rows, m.Rows)
			}
			return nil, io.EOF
		}
		r.line = r.next
		n, isData, err := r.readRow()
		if errors.Is(err, errMore) {
			if err := r.fill(); err != nil {
				return nil, err
			}
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w%s", r.line, err, r.hint())
		}
		r.next += lines(r.data[:n])
		if r.data = r.data[n:]; isData {
			r.rows++
			return r.cells, nil
		}
	}
}

// Each calls see with the cells of [Reader.Next] for every row, and adds the line to its error.
func (r *Reader) Each(ctx context.Context, see func(cells []Cell) error) error {
	for {
		cells, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := see(cells); err != nil {
			return fmt.Errorf("line %d: %w", r.line, err)
		}
		if err := r.Tick(ctx, r.rows); err != nil {
			return err
		}
	}
}

// Tick reports progress at some values of a counter, and then returns the error of the context.
func (r *Reader) Tick(ctx context.Context, n int64) error {
	if n%progressRows != 0 {
		return nil
	}
	if r.options.Progress != nil {
		r.options.Progress(r.rows)
	}
	return ctx.Err()
}

// hint adds to the error of a row that backslashes may explain.
func (r *Reader) hint() string {
	line, _, _ := bytes.Cut(r.data, []byte{'\n'})
	if r.members != nil || r.dialect.escapes || bytes.IndexByte(line, '\\') < 0 {
		return ""
	}
	return "; if MySQL or PostgreSQL wrote the backslashes as escapes, pass --backslashes escape"
}

// readRow reads the first row of r.data into r.cells, and returns its size.
func (r *Reader) readRow() (n int, isData bool, err error) {
	for _, c := range r.ignored {
		c.cell = Cell{} // this row may lack it
	}
	if r.members != nil {
		return r.readObject()
	}
	if n, err = r.dialect.split(r.data, r.ended, &r.row); err != nil {
		return 0, false, err
	}
	cells := r.row.cells
	if r.line == r.top || r.repeatsHeader(cells) {
		return n, false, nil
	}
	if filler(cells, r.data[:n]) && (r.Manifest == nil || len(cells) != r.width) {
		r.Skip()
		return n, false, nil
	}
	if len(cells) != r.width {
		if cells, err = r.fit(cells, r.data[:n]); err != nil {
			return 0, false, err
		}
	}
	for i, c := range r.pick(cells) {
		switch {
		case c.Kind == stray:
			return 0, false, errStray
		case r.doubt && bytes.Contains(c.Text, []byte(`\\`)):
			return 0, false, doubt.Backslashes.Errorf("`%.60s` has two backslashes: if they are meant, "+
				"pass --backslashes text", c.Text)
		case c.Kind == bare && r.Manifest != nil: // an export has no other program's spellings
			r.cells[i].Kind = quoted
		}
	}
	for i, c := range cells[:min(len(cells), r.width)] {
		if name := r.others[i]; name != nil {
			r.ignore(name, c)
		}
	}
	return n, true, nil
}

// fit returns the cells of a row that has too many or too few, unless a wanted one may have been shifted.
func (r *Reader) fit(cells []Cell, raw []byte) ([]Cell, error) {
	last := max(slices.Max(r.places), 1) // a line of one cell is rather a remark than a row
	switch {
	case slices.ContainsFunc(cells, func(c Cell) bool { return c.Kind == stray }):
		return nil, errStray
	case len(cells) < r.width && (last >= len(cells) || last >= len(r.places)):
		return nil, fmt.Errorf("the row %.60q has %d of %d cells: complete or delete it",
			bytes.TrimSpace(raw), len(cells), r.width)
	case len(cells) < r.width:
		return cells, nil
	case len(r.widths) == r.width:
		return realign(raw, r.widths, last+1)
	}
	used := r.width
	for r.header != nil && used > last+1 && filled(r.header[used-1:]) == 0 {
		used--
	}
	if filled(cells[used:]) > 0 {
		return nil, fmt.Errorf("the row has %d cells, not %d: put quotes around a cell that holds the separator", len(cells), r.width)
	}
	r.long.See(r.line, nil)
	return cells, nil
}
