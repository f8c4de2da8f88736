package table

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"distributed-counter/counter/internal/doubt"
)

// This file decides how a file is read, from its first rows.

var (
	separatorLine = regexp.MustCompile(`^"?(?i:sep)=([\t;|,])"?[\t;|,]*(\r\n?|\n)`)
	jsonObject    = regexp.MustCompile(`^(\s*(?:(?:#|//|\x60{3})[^\r\n]*[\r\n]\s*)*)\{\s*"`)
	jsonArray     = regexp.MustCompile(`^\s*\[\s*[{\]]`)
	escapedNull   = regexp.MustCompile(`(?m)(^|[\t;|,])\\N([\t;|,\r]|$)`)
)

func (r *Reader) begin(dialects []dialect, all wanted) error {
	w, o := all.required(), r.options
	if r.Manifest == nil {
		r.shape = shapeOf(r.data)
	}
	switch {
	case r.shape != nil && r.shape.deceives && o.Separator == "":
		return errors.New("pass --separator comma") // Explain names the shape
	case len(bytes.TrimSpace(r.data)) == 0 && r.ended:
		if r.data = nil; r.Manifest != nil {
			return nil
		}
		return errors.New("the file is empty")
	case jsonObject.Match(r.data):
		return r.beginJSON(all)
	case jsonArray.Match(r.data):
		return errors.New("the file is a JSON array: make it one object per line, with jq -c '.[]' FILE")
	}
	if m := separatorLine.FindSubmatch(r.data); m != nil {
		r.data, r.next = r.data[len(m[0]):], 2
		if o.Separator == "" {
			o.Separator = string(m[1])
			dialects, _ = o.dialects() // Open has checked the rest
		}
	}
	rows, fault := r.chooseDialect(dialects, w)
	r.dialect.strays = true // the first of them may come after the sample
	r.Notef("separator: %v", r.dialect)
	header, first := all.divide(rows)
	if header < 0 && first == len(rows) {
		if fault != nil {
			return fault
		}
		return fmt.Errorf("line %d: found no row of %d cells: separate them with commas, semicolons or tabs%s",
			r.next, len(w), w.orNone())
	}
	// Nothing in a single column of text tells an unknown header from a row.
	if header < 0 && len(w) == 1 {
		return doubt.UnknownColumns.Errorf("line %d: a log of likes needs a header that names its column of videos. "+
			"If this line is the header, pass that column's name to %s. Otherwise add a first line such as video,time",
			rows[first].line, w[0].Flag)
	}
	r.doubt = o.Backslashes == "" && !r.dialect.escapes && (header < 0 || r.dialect.separator == '\t')
	return r.chooseColumns(rows, header, first, all)
}

// chooseDialect takes the dialect that makes the best table of the first rows, and returns those.
func (r *Reader) chooseDialect(dialects []dialect, w wanted) (rows []sampled, fault error) {
	for _, d := range dialects { // these come last, so that they lose ties
		if d.strays = true; !d.escapes {
			dialects = append(dialects, d)
		}
	}
	best := -1
	for _, d := range dialects {
		sample, err := d.sample(r.data, r.ended, r.next)
		score := 2 * w.score(sample)
		if d.escapes && d.separator == '\t' && score > 0 && escapedNull.Match(r.data) {
			score++
		}
		if score > best || score == 0 && best == 0 && err != nil && !d.strays {
			best, rows, fault, r.dialect = score, sample, err, d
		}
	}
	return rows, fault
}

// chooseColumns finds the columns, and moves to the first row of the table.
func (r *Reader) chooseColumns(rows []sampled, header, first int, w wanted) error {
	top := first
	if header >= 0 {
		top, r.top = header, rows[header].line
		for _, c := range rows[header].cells {
			r.header = append(r.header, Cell{bytes.Clone(c.Text), c.Kind})
		}
	}
	start := rows[top]
	w = r.want(w, r.header)
	r.width = len(start.cells)
	if err := r.place(w, r.header, rows[first:], r.width); err != nil {
		return fmt.Errorf("line %d: %w", start.line, err)
	}
	for _, above := range rows[:top] {
		padded := r.width > 1 && filled(above.cells) == 1 // as a spreadsheet saves a title
		if len(above.cells) == r.width && !padded && w.data(r.pick(above.cells)) {
			return fmt.Errorf("line %d looks like data or a header, but line %d has the names of the columns. If line %[1]d is "+
				"the header, choose by its names, as with %[3]s. Otherwise move the header to the top, or delete the title above it",
				above.line, start.line, w[0].Flag)
		}
	}
	if start.line > r.next {
		r.Notef("skipped as a title: the lines above line %d, from %.60q", start.line, trim(r.data[:lineSize(r.data)]))
	}
	if err := r.describe(w, rows[top:]); err != nil {
		return fmt.Errorf("line %d: %w", start.line, err)
	}
	r.data, r.next = r.data[start.offset:], start.line
	r.widths = widthsOf(r.dialect, r.data[:lineSize(r.data)])
	return nil
}

// want returns the columns that are read, given the header.
func (r *Reader) want(all wanted, header []Cell) wanted {
	w := all.present(header)
	if len(w) < len(all) {
		r.timeFlag = all[len(w)].Flag
	}
	r.cells = make([]Cell, len(w))
	r.typed = !w.onlyText() || w[len(w)-1].Optional
	if last := len(w) - 1; w[last].Optional || w[last].Sparse {
		r.optional = last
	}
	return w
}

// place finds the columns, and remembers those that were only guessed.
func (r *Reader) place(w wanted, header []Cell, rows []sampled, width int) (err error) {
	if r.places, err = w.place(header, rows, width); err != nil {
		return err
	}
	r.Guessed = make([]Head, len(w))
	for i, c := range w {
		if c.Choice == "" && c.named(header) == nil {
			r.Guessed[i] = heads(header, rows, width)[r.places[i]]
			r.Guessed[i].First.Text = bytes.Clone(r.Guessed[i].First.Text)
		}
	}
	return nil
}

// describe notes which columns are read, and which are not. The rows begin with the header, if there is one.
func (r *Reader) describe(w wanted, rows []sampled) error {
	if r.header != nil {
		r.Notef("header: line %d", rows[0].line)
	} else {
		r.Notef("no header")
	}
	data := rows[min(1, len(r.header)):]
	if len(data) > 0 && w.names(r.header) == 0 && w.standsOut(data) {
		r.Doubt(doubt.HeaderOrRow, r.subject(data[0].cells), "line %d looks like a header. If it is one, delete it, "+
			"or choose the columns by its names", data[0].line)
	}
	for i, c := range w {
		r.Notef("%s: %s", c.Flag, title(r.header, r.places[i]))
	}
	if last := w[len(w)-1]; last.Fits != nil && w.names(r.header) == 0 && w[0].Choice == "" && last.Choice == "" &&
		last.fitsMost(rows, r.places[0]) {
		return doubt.UnknownColumns.Errorf("both columns hold numbers, and have no known name: choose with %s. %s",
			w[0].Flag, listed(r.header, data, r.width))
	}
	r.others = make([][]byte, r.width)
	used := freeColumns(nil, nil, data, r.width)
	for i := range r.others {
		switch {
		case slices.Contains(r.places, i):
		case i < len(r.header) && len(trim(r.header[i].Text)) > 0:
			r.others[i] = trim(r.header[i].Text)
		case slices.Contains(used, i):
			r.others[i] = strconv.AppendInt(nil, int64(i+1), 10)
		}
	}
	return nil
}
