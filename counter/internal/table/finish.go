package table

import (
	"errors"
	"fmt"
	"strings"

	"distributed-counter/counter/internal/doubt"
)

// Doubt records why some rows may not be meant to count, and what to do in that case. [Reader.Finish] reports it.
func (r *Reader) Doubt(code doubt.Code, format string, args ...any) {
	r.codes = append(r.codes, code)
	r.doubts = append(r.doubts, fmt.Sprintf(format, args...))
}

// Finish returns how the file was read, after its last row. It fails if there are doubts, unless [Options.EveryRow] is
// set. The error has all of them, because that one option settles them all.
func (r *Reader) Finish() (notes []string, err error) {
	if r.headless {
		return nil, doubt.HeaderOrRow.Errorf("line %d looks like a header, but the next row has the same words in "+
			"the columns that are read. "+
			"If it is a row too, add a header above it, with other names than those words, and choose the columns by name", r.top)
	}
	r.finishColumns()
	if s := r.skipped; s.Count > 0 {
		r.notef("skipped as empty rows, rules or comments: %d, the first on line %d", s.Count, s.Line)
	}
	if s := r.repeats; s.Count > 0 {
		r.notef("skipped as repeated headers: %d, the first on line %d", s.Count, s.Line)
	}
	if s := r.alike; s.Count > 0 {
		r.Doubt(doubt.RepeatedHeader, "rows that may repeat the header: %d, the first on line %d. If they do, "+
			"delete them", s.Count, s.Line)
	}
	if s := r.long; s.Count > 0 {
		r.Doubt(doubt.ExtraCells, "rows with more cells than the first, where the extra cells are empty: %d, "+
			"the first on line %d. "+
			"If a cell there holds the separator, put quotes around it", s.Count, s.Line)
	}
	if r.doubts != nil && !r.everyRow {
		return nil, doubt.Mark(errors.New(strings.Join(r.doubts, ".\n")+
			".\nIf the rows are right as they stand, pass --every-row"), r.codes...)
	}
	for _, text := range r.doubts {
		r.notef("settled by --every-row: %s", text)
	}
	return r.notes, nil
}

// finishColumns judges the columns that were not read.
func (r *Reader) finishColumns() {
	const others = "%s. If it marks dislikes, other actions, deleted rows or likes of other things than videos, " +
		"leave those rows out of the file"
	var names []string
	for _, c := range r.ignored {
		names = append(names, fmt.Sprintf("%.40q", c.name))
	}
	if names != nil {
		r.notef("ignored columns: %s", strings.Join(names, ", "))
	}
	for _, c := range r.ignored {
		switch marks := c.marksOtherRows(r.rows, r.Totals); {
		case marks && r.Totals: // it usually describes the video, whose total is right all the same
			r.notef("Note: "+others+".", c.describe())
		case marks:
			r.Doubt(doubt.OtherRows, others, c.describe())
		case r.timeFlag != "" && c.holdsTimes():
			r.notef("Note: %s. If these are the times of the likes, choose it with %s.", c.describe(), r.timeFlag)
		}
	}
}
