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
	"regexp"
	"slices"

	"github.com/spf13/pflag"
)

const (
	maxRow     = 1 << 20 // bytes; also how much of a file decides its dialect
	sampleRows = 200
)

// Options settle what a file leaves open. The zero value settles nothing.
type Options struct {
	Separator   string // comma, semicolon, tab or bar
	Backslashes string // escape or text
}

// Flags defines the options as flags.
func (o *Options) Flags(f *pflag.FlagSet) {
	f.StringVar(&o.Separator, "separator", "", "what separates cells, if the file leaves doubt: comma, semicolon, tab or bar")
	f.StringVar(&o.Backslashes, "backslashes", "", "what a backslash is, if the file leaves doubt: escape or text")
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
			all = append(all, dialect{separators[i], false})
		}
		if o.Backslashes != "text" {
			all = append(all, dialect{separators[i], true})
		}
	}
	if all == nil {
		return nil, fmt.Errorf("--separator %q: choose comma, semicolon, tab or bar", o.Separator)
	}
	return all, nil
}

// A Reader returns the wanted cells of each row. It must be closed.
type Reader struct {
	Notes    []string  // how the file is read
	Manifest *Manifest // the one beside the file, or nil

	source     *source
	in         *bufio.Reader
	data       []byte // the part of in's buffer that is not read yet
	ended      bool   // nothing follows data
	line, next int64  // where the current row and the next one begin
	rows       int64

	dialect dialect
	members []string // the wanted members, if the file is JSON Lines
	places  []int
	header  []Cell
	width   int
	doubt   bool // whether \\ could be one backslash or two
	row     row
	cells   []Cell
}

// Open reads the beginning of a file, and finds the columns. The path "-" means stdin.
func Open(ctx context.Context, path string, stdin io.Reader, o Options, columns ...Column) (*Reader, error) {
	dialects, err := o.dialects()
	if err != nil {
		return nil, err
	}
	r := &Reader{next: 1}
	if r.Manifest, err = checkManifest(path); err != nil {
		return nil, err
	}
	if r.source, err = openSource(ctx, path, stdin); err != nil {
		return nil, err
	}
	r.in = bufio.NewReaderSize(r.source, maxRow)
	if err = r.fill(); err == nil {
		err = r.begin(dialects, o, columns)
	}
	if err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Close releases the file.
func (r *Reader) Close() { r.source.release() }

// Line returns the line on which the current row begins. The first line is 1.
func (r *Reader) Line() int64 { return r.line }

// Bytes returns how much of the file has been read, before unpacking.
func (r *Reader) Bytes() int64 { return r.source.size.Load() }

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

func (r *Reader) notef(format string, args ...any) {
	r.Notes = append(r.Notes, fmt.Sprintf(format, args...))
}

var (
	separatorLine = regexp.MustCompile(`^"?(?i:sep)=([\t;|,])"?[\t;|,]*(\r\n?|\n)`)
	jsonObject    = regexp.MustCompile(`^(\s*(?:(?:#|//|\x60{3})[^,;\t\r\n]*[\r\n]\s*)*)\{\s*"`)
	jsonArray     = regexp.MustCompile(`^\s*\[\s*[{\]]`)
	escapedNull   = regexp.MustCompile(`(?m)(^|[\t;|,])\\N([\t;|,\r]|$)`)
)

func (r *Reader) begin(dialects []dialect, o Options, all wanted) error {
	w := all.required()
	switch {
	case len(bytes.TrimSpace(r.data)) == 0 && r.ended:
		if r.data = nil; r.Manifest != nil {
			return nil
		}
		return errors.New("the file is empty")
	case jsonObject.Match(r.data):
		return r.beginJSON(all)
	case jsonArray.Match(r.data):
		return errors.New("the file is a JSON array: make it one object per line, with jq -c '.[]'")
	}
	if m := separatorLine.FindSubmatch(r.data); m != nil {
		r.data, r.next = r.data[len(m[0]):], 2
		if o.Separator == "" {
			o.Separator = string(m[1])
			dialects, _ = o.dialects() // Open has checked the rest
		}
	}
	rows, fault := r.chooseDialect(dialects, w)
	header, first := w.divide(rows)
	if header < 0 && first == len(rows) {
		if fault != nil {
			return fault
		}
		return fmt.Errorf("line %d: found no row of %d cells: separate them with commas, semicolons or tabs", r.next, len(w))
	}
	r.doubt = o.Backslashes == "" && !r.dialect.escapes && (header < 0 || r.dialect.separator == '\t')
	return r.chooseColumns(rows, header, first, all)
}

// chooseDialect takes the dialect that makes the best table of the first rows, and returns those.
func (r *Reader) chooseDialect(dialects []dialect, w wanted) (rows []sampled, fault error) {
	best := -1
	for _, d := range dialects {
		sample, err := d.sample(r.data, r.ended, r.next)
		score := 2 * w.score(sample)
		if d.escapes && d.separator == '\t' && score > 0 && escapedNull.Match(r.data) {
			score++
		}
		if score > best || score == 0 && best == 0 && err != nil {
			best, rows, fault, r.dialect = score, sample, err, d
		}
	}
	note := "separator: " + separatorNames[bytes.IndexByte([]byte(separators), r.dialect.separator)]
	if r.dialect.escapes {
		note += ", with backslash escapes"
	}
	r.Notes = append(r.Notes, note)
	return rows, fault
}

// chooseColumns finds the columns, and moves to the first row of the table.
func (r *Reader) chooseColumns(rows []sampled, header, first int, w wanted) (err error) {
	top := first
	if header >= 0 {
		top = header
		for _, c := range rows[header].cells {
			r.header = append(r.header, Cell{bytes.Clone(c.Text), c.Kind})
		}
	}
	start := rows[top]
	w = w.present(r.header)
	r.width, r.cells = len(start.cells), make([]Cell, len(w))
	if r.places, err = w.place(r.header, rows[first:], r.width); err != nil {
		return fmt.Errorf("line %d: %w", start.line, err)
	}
	for _, above := range rows[:top] {
		if len(above.cells) == r.width && w.data(r.pick(above.cells)) {
			return fmt.Errorf("line %d looks like data, but the header is on line %d: move the header to the top, or delete the lines above it",
				above.line, start.line)
		}
	}
	if top > 0 {
		r.notef("skipped as a title: the lines above line %d, from %.60q", start.line, rows[0].cells[0].Text)
	}
	if header < 0 {
		r.notef("no header")
	} else {
		r.notef("header: line %d", start.line)
	}
	for i, c := range w {
		r.notef("%s: %s", c.Flag, title(r.header, r.places[i]))
	}
	r.data, r.next = r.data[start.offset:], start.line
	return nil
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
	if r.members != nil {
		return r.readObject()
	}
	if n, err = r.dialect.split(r.data, r.ended, &r.row); err != nil {
		return 0, false, err
	}
	cells := r.row.cells
	if filler(cells, r.data[:n]) || r.isHeader(cells) {
		return n, false, nil
	}
	if len(cells) != r.width {
		// Empty cells may be added at the end. Cells may be missing only if that cannot shift a wanted one.
		if len(cells) > r.width && filled(cells[r.width:]) > 0 {
			return 0, false, fmt.Errorf("the row has %d cells, not %d: put quotes around a cell that holds the separator",
				len(cells), r.width)
		}
		if last := slices.Max(r.places); len(cells) < r.width && (last >= len(cells) || last >= len(r.places)) {
			return 0, false, fmt.Errorf("the row %.60q has %d of %d cells: complete or delete it",
				bytes.TrimSpace(r.data[:n]), len(cells), r.width)
		}
	}
	for _, c := range r.pick(cells) {
		if r.doubt && bytes.Contains(c.Text, []byte(`\\`)) {
			return 0, false, fmt.Errorf("`%.60s` has two backslashes: if they are meant, pass --backslashes text", c.Text)
		}
	}
	return n, true, nil
}

// isHeader reports whether a row is the header, which files that were joined have several times.
func (r *Reader) isHeader(cells []Cell) bool {
	if r.header == nil {
		return false
	}
	for _, i := range r.places {
		if i >= len(cells) || !bytes.Equal(trim(cells[i].Text), trim(r.header[i].Text)) {
			return false
		}
	}
	return true
}
