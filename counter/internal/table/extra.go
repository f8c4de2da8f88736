package table

import (
	"slices"

	"distributed-counter/counter/internal/doubt"
)

// Extra makes [Reader.Next] return one more cell, if a column is chosen, or has a usual name and is not read yet. It
// returns the index of that cell, or -1.
func (r *Reader) Extra(c Column) (int, error) {
	header, width := r.header, r.width
	if r.members != nil {
		header, width = r.names, len(r.names)
	}
	unread := func(place int) bool { return !slices.Contains(r.places, place) }
	if c.Choice == "" && !slices.ContainsFunc(c.named(header), unread) {
		return -1, nil
	}
	found, err := wanted{c}.find(header, nil, width)
	if err != nil {
		return -1, err
	}
	place := found[0]
	if !unread(place) {
		return -1, doubt.UnknownColumns.Errorf("column %s is wanted twice: choose another with %s",
			title(header, place), c.Flag)
	}
	if r.members != nil {
		r.members = append(r.members, string(header[place].Text))
	} else {
		r.others[place] = nil
	}
	r.Notef("%s: %s", c.Flag, title(header, place))
	r.places = append(r.places, place)
	r.cells = append(r.cells, Cell{})
	return len(r.cells) - 1, nil
}

// Name returns the name of the column from which [Reader.Next] takes a cell, or "" if it has none.
func (r *Reader) Name(cell int) string {
	if r.members != nil {
		return r.members[cell]
	}
	return heads(r.header, nil, r.width)[r.places[cell]].Name
}
