package table

import (
	"bytes"
	"slices"
	"strings"
)

// This file tells a header from a row. Names alone cannot do that, because values such as Video and User are also the
// names of columns.

// divide returns the index of the header, or -1, and that of the first row of data.
func (w wanted) divide(rows []sampled) (header, first int) {
	optional := w[len(w)-1]
	w = w.required()
	for i, r := range rows {
		if w.names(r.cells) == len(w) && w.mayHead(rows[i:]) && !continues(rows[:i], r) {
			return i, i + 1
		}
	}
	first = slices.IndexFunc(rows, func(r sampled) bool { return w.data(r.cells) })
	switch {
	case first < 0:
		first = len(rows)
	case w.onlyText() && w.headsText(rows[first:], optional):
		return first, first + 1
	case w.onlyText():
		return -1, first
	}
	for i, r := range rows[:first] {
		if filled(r.cells) >= len(w) && w.names(r.cells) > 0 && w.mayHead(rows[i:]) {
			return i, i + 1
		}
	}
	// Without a known name, only the first full row can be the header: a faulty row must not pass for a title.
	i := slices.IndexFunc(rows, func(r sampled) bool { return filled(r.cells) >= len(w) })
	if i < 0 {
		return -1, len(rows)
	}
	if i < first && !slices.ContainsFunc(rows[i].cells, notAName) {
		return i, i + 1
	}
	return -1, i
}

// mayHead reports whether the first row can be the header of the others. A row with a value is one only if an option
// has named one of its cells, or if it has a wanted column's name above that column's numbers or times.
func (w wanted) mayHead(rows []sampled) bool {
	top := rows[0].cells
	return !slices.ContainsFunc(top, isValue) || slices.ContainsFunc(w, func(c Column) bool {
		at := c.named(top)
		chosen := c.Choice != "" && c.Choice != "none" && c.number() == 0
		return at != nil && (chosen || c.Fits != nil && c.fitsMost(rows[1:], at[0]))
	})
}

// continues reports whether a row with a value follows another such row of its width.
func continues(above []sampled, row sampled) bool {
	return slices.ContainsFunc(row.cells, isValue) && slices.ContainsFunc(above, func(r sampled) bool {
		return len(r.cells) == len(row.cells) && filled(r.cells) > 1 && slices.ContainsFunc(r.cells, isValue)
	})
}

// headsText reports whether the first row is the header of columns that may hold any text.
func (w wanted) headsText(rows []sampled, optional Column) bool {
	top := rows[0].cells
	usual := slices.ContainsFunc(heads(top, nil, len(top)), Head.IsKey) || len(top) > len(w) && optional.heads(top)
	if usual && !slices.ContainsFunc(top, notAName) {
		return true
	}
	named := 0
	for _, c := range w {
		if c.heads(top) {
			named++
		}
	}
	return w.mayHead(rows) && (w.names(top) > 0 || named == len(w) || named > 0 && ofAnotherKind(rows))
}

// isValue reports whether a cell is a number, a time or a NULL.
func isValue(c Cell) bool { return len(trim(c.Text)) > 0 && (c.Null() || c.Numeric() || c.IsTime()) }

// notAName reports whether a cell is rather a faulty value than the name of a column.
func notAName(c Cell) bool {
	text := trim(c.Text)
	return len(text) > 0 && (strings.IndexByte("0123456789-#?\\", text[0]) >= 0 ||
		slices.Contains([]string{"null", "na", "nan", "none", "inf"}, normal(string(text))))
}

// ofAnotherKind reports whether a cell of the first row could be a name and none below it, or the reverse.
func ofAnotherKind(rows []sampled) bool {
	for i, top := range rows[0].cells {
		alike := func(r sampled) bool {
			return i >= len(r.cells) || r.cells[i].Null() || notAName(r.cells[i]) == notAName(top) ||
				r.cells[i].Numeric() && top.Numeric()
		}
		if len(rows) > 1 && !top.Null() && !slices.ContainsFunc(rows[1:], alike) {
			return true
		}
	}
	return false
}

// standsOut reports whether the first row, which is read as data, may be a header.
func (w wanted) standsOut(rows []sampled) bool {
	top := rows[0].cells
	named := func(h Head) bool {
		return h.IsKey() || h.Is("name", "title", "url", "path", "page", "post", "item", "key", "index")
	}
	return slices.ContainsFunc(heads(top, nil, len(top)), named) || ofAnotherKind(rows) ||
		slices.ContainsFunc(w, func(c Column) bool { return c.heads(top) })
}

// repeatsHeader reports whether a row is the header again, as in files that were joined. It counts such rows, and
// those that may as well be data.
func (r *Reader) repeatsHeader(cells []Cell) bool {
	if r.header == nil || r.Manifest != nil {
		return false
	}
	for _, i := range r.places {
		if i >= len(cells) || !bytes.EqualFold(trim(cells[i].Text), trim(r.header[i].Text)) {
			return false
		}
	}
	same := filled(cells) == filled(r.header)
	for i, c := range cells {
		if i < len(r.header) && bytes.Equal(trim(c.Text), trim(r.header[i].Text)) || len(trim(c.Text)) == 0 {
			continue
		}
		if isValue(c) {
			return false
		}
		same = false
	}
	r.headless = r.headless || r.rows == 0 && !same
	if r.typed || same && filled(cells) > 1 {
		r.repeats.See(r.line, nil)
		return true
	}
	r.alike.See(r.line, nil)
	return false
}
