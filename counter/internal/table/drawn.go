package table

import (
	"bytes"
	"errors"
	"unicode"

	"distributed-counter/internal/terminal"
)

var errBar = errors.New("a cell holds a bar, and the row is not aligned with the first: " +
	"export the table with psql --csv, or with mysql --batch")

// widthsOf returns the width of each cell if a row begins a table that is drawn with bars and spaces, and else nil.
func widthsOf(d dialect, raw []byte) (widths []int) {
	raw = bytes.TrimRight(raw, "\r\n")
	if d.separator != '|' || !bytes.Contains(raw, []byte(" |")) {
		return nil
	}
	for cell := range bytes.SplitSeq(raw, []byte("|")) {
		widths = append(widths, printed(cell))
	}
	return widths
}

// realign cuts the first n cells of a drawn row where the first row has its bars. Other bars belong to a cell.
func realign(raw []byte, widths []int, n int) ([]Cell, error) {
	raw = bytes.TrimRight(raw, "\r\n")
	cells := make([]Cell, len(widths))
	for i := range n {
		if i == len(widths)-1 { // psql does not pad the last column
			cells[i].Text = raw
			break
		}
		end := -1
		for end < 0 || printed(raw[:end]) < widths[i] {
			next := bytes.IndexByte(raw[end+1:], '|')
			if next < 0 {
				return nil, errBar
			}
			end += 1 + next
		}
		if printed(raw[:end]) != widths[i] {
			return nil, errBar
		}
		cells[i].Text, raw = raw[:end], raw[end+1:]
	}
	return cells, nil
}

// printed returns about how many places psql gives a text. It adds up characters, also where a terminal joins them.
func printed(cell []byte) (n int) {
	for _, c := range string(cell) {
		if !unicode.Is(unicode.Mn, c) {
			n += max(terminal.Width(string(c)), 1)
		}
	}
	return n
}
