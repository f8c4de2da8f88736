package table

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"distributed-counter/counter/internal/doubt"
)

// A Column describes a column that the caller wants.
type Column struct {
	Flag   string          // the option that chooses it, for messages
	Choice string          // that option's value: a name, a number from 1, or ""
	Names  [][]string      // usual names in lower case, letters and digits only; an earlier list wins
	Fits   func(Cell) bool // tells its values from a header or a title; nil if any text fits
	// Optional makes the last column one that is read only if it is chosen, or has a usual name.
	Optional bool
	// MayBeNone lets the choice "none" mean that the last column is not read, unless the file has one of that name.
	MayBeNone bool
	// Sparse lets an object of JSON Lines lack the last column, as it may lack an optional one.
	Sparse bool
	// Doubt, if set, returns why a column that was found without a choice may be the wrong one, or "".
	Doubt func(found Head, all []Head) string
}

// A Head is the top of a column: its name, if it has one, and its first value that is not null.
type Head struct {
	Name    string
	First   Cell
	Numbers bool // one of the first rows has a number in it
	Truths  bool // the first rows have nothing but truth values
	Divides bool // and they are true in only some of these rows
	Files   bool // one of the first rows has a path or a file's name in it, other than a page's
	Media   bool // and that of a film, a sound or a picture
}

// Is reports whether the column has one of the names, which are in the form of [Column.Names].
func (h Head) Is(names ...string) bool { return slices.Contains(names, normal(h.Name)) }

var keyName = regexp.MustCompile(`^((?i:([a-z]+[_ ]|_)*(id|uuid))|[A-Z]?[a-z]+(Id|ID))$`)

// IsKey reports whether the column is named as databases name ids: id, post_id or postId.
func (h Head) IsKey() bool { return keyName.MatchString(h.Name) }

func heads(header []Cell, rows []sampled, width int) []Head {
	all := make([]Head, width)
	for i := range all {
		if i < len(header) {
			all[i].Name = string(trim(header[i].Text))
		}
		all[i].sample(rows, i)
	}
	return all
}

var (
	fileName = regexp.MustCompile(`[/\\]|\.[A-Za-z]\w{1,3}$`)
	// pagePath matches the ids that a site gives its pages, such as /blog/a/.
	pagePath  = regexp.MustCompile(`^/(.*/)?[^./]*(\.html?|\.php)?$`)
	mediaName = regexp.MustCompile(
		`(?i)\.(mp[34]|m4[av]|m3u8|mpe?g|mov|mkv|avi|wmv|flv|3gp|web[mp]|og[gv]|wav|gif|jpe?g|png)(\?.*)?$`)
)

// sample notes what the first rows have in a place.
func (h *Head) sample(rows []sampled, place int) {
	var t truths
	for _, r := range rows {
		if place < len(r.cells) {
			c := r.cells[place]
			if h.First.Null() {
				h.First = c
			}
			t.see(c)
			h.Numbers = h.Numbers || !c.Null() && c.Numeric()
			text := trim(c.Text)
			h.Media = h.Media || mediaName.Match(text)
			h.Files = h.Files || h.Media || fileName.Match(text) && !pagePath.Match(text)
		}
	}
	h.Truths, h.Divides = !t.other && len(rows) > 0, t.divide(int64(len(rows)))
}

// normal returns a name in the form of [Column.Names].
func normal(name string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) {
			return unicode.ToLower(c)
		}
		return -1
	}, name)
}

// named returns the places in a header that have the column's name.
func (c Column) named(header []Cell) []int {
	find := func(match func(name string) bool) (places []int) {
		for i, cell := range header {
			if match(string(trim(cell.Text))) {
				places = append(places, i)
			}
		}
		return places
	}
	lists := c.Names
	if c.Choice != "" {
		if exact := find(func(name string) bool { return name == c.Choice }); exact != nil {
			return exact
		}
		lists = [][]string{{normal(c.Choice)}}
	}
	for _, list := range lists {
		places := find(func(name string) bool { return normal(name) != "" && slices.Contains(list, normal(name)) })
		if places != nil {
			return places
		}
	}
	return nil
}

// heads reports whether a row has the column's name: the chosen one, or a usual one.
func (c Column) heads(row []Cell) bool {
	if n := c.number(); n > 0 {
		c.Choice, row = "", row[min(n-1, len(row)):min(n, len(row))]
	}
	return c.named(row) != nil
}

// number returns the number by which the column was chosen, or 0.
func (c Column) number() int {
	n, _ := strconv.Atoi(c.Choice)
	return max(n, 0)
}

// sampled is one of the first rows of a file.
type sampled struct {
	cells  []Cell
	line   int64
	offset int
}

// sample returns the first rows that are not fillers, and the fault that it stopped at, if any.
func (d dialect) sample(data []byte, ended bool, line int64) (rows []sampled, fault error) {
	for at := 0; at < len(data) && len(rows) < sampleRows; {
		var r row
		n, err := d.split(data[at:], ended, &r)
		if errors.Is(err, errMore) {
			break
		}
		if end := bytes.IndexByte(data[at:], '\n'); errors.Is(err, errStray) && len(rows) == 0 && end > 0 &&
			!bytes.ContainsAny(data[at:at+end], separators) { // a title that begins with a quote
			r.cells, n, err = []Cell{{Text: data[at : at+end]}}, end+1, nil
		}
		if err != nil {
			return rows, fmt.Errorf("line %d: %w", line, err)
		}
		if !filler(r.cells, data[at:at+n]) {
			rows = append(rows, sampled{r.cells, line, at})
		}
		line += lines(data[at : at+n])
		at += n
	}
	return rows, nil
}

// wanted are the columns that the caller wants.
type wanted []Column

// required returns the columns that the file must have.
func (w wanted) required() wanted {
	if last := w[len(w)-1]; last.Optional && last.Choice == "" {
		return w[:len(w)-1]
	}
	return w
}

// present returns the columns that are read, given the header.
func (w wanted) present(header []Cell) wanted {
	if w[len(w)-1].named(header) != nil {
		return w
	}
	return w.required()
}

// onlyText reports whether nothing but names can tell the columns from each other, and a header from data.
func (w wanted) onlyText() bool {
	return !slices.ContainsFunc(w, func(c Column) bool { return c.Fits != nil })
}

// names counts the columns that a row names.
func (w wanted) names(cells []Cell) (n int) {
	for _, c := range w {
		if c.number() == 0 && c.named(cells) != nil {
			n++
		}
	}
	return n
}

// data reports whether a row could be data, whichever cells the columns are in.
func (w wanted) data(cells []Cell) bool {
	for _, c := range w {
		if c.Fits != nil && !slices.ContainsFunc(cells, c.Fits) {
			return false
		}
	}
	return filled(cells) >= len(w)
}

// score says how much rows look like a table of the wanted columns.
func (w wanted) score(rows []sampled) int {
	widths := map[int]int{}
	header, best := 0, 0
	for _, r := range rows {
		if w.names(r.cells) == len(w) {
			header = 4 * sampleRows
		}
		if len(r.cells) >= len(w) {
			if widths[len(r.cells)]++; w.data(r.cells) {
				widths[len(r.cells)]++
			}
			// If one column is wanted, a line that the wrong separator leaves whole is a row too, but a worse one.
			best = max(best, widths[len(r.cells)]*min(len(r.cells), 2))
		}
	}
	return header + best
}

// place finds each column, and refuses one that is in doubt.
func (w wanted) place(header []Cell, rows []sampled, width int) ([]int, error) {
	places, err := w.find(header, rows, width)
	all := heads(header, rows, width)
	for i, c := range w {
		if err != nil || c.Choice != "" {
			continue
		}
		if why := c.doubt(all[places[i]], all); why != "" {
			err = doubt.UnlikelyColumn.Errorf("%s: choose with %s", why, c.Flag)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%w. %s", err, listed(header, rows, width))
	}
	return places, nil
}

func (c Column) doubt(found Head, all []Head) string {
	switch {
	case strings.Contains(normal(found.Name), "dislike"):
		return fmt.Sprintf("the column %.40q would be read, but seems to be about dislikes", found.Name)
	case c.Doubt != nil:
		return c.Doubt(found, all)
	}
	return ""
}

// find finds each column: by its number, by its name, or as the only one that is left.
func (w wanted) find(header []Cell, rows []sampled, width int) ([]int, error) {
	places := make([]int, len(w))
	var open []int
	for i, c := range w {
		found := c.named(header)
		if n := c.number(); n > 0 && n <= width {
			found = []int{n - 1}
		}
		switch {
		case len(found) > 1:
			return nil, doubt.UnknownColumns.Errorf("columns %s and %s could both be meant: choose one with %s",
				title(header, found[0]), title(header, found[1]), c.Flag)
		case len(found) == 1 && slices.Contains(places[:i], found[0]):
			return nil, doubt.UnknownColumns.Errorf("column %s is wanted twice: choose another with %s",
				title(header, found[0]), c.Flag)
		case len(found) == 1:
			places[i] = found[0]
		case c.Choice != "":
			return nil, c.notFound(heads(header, rows, width))
		default:
			places[i], open = -1, append(open, i)
		}
	}
	if len(open) == 0 {
		return places, nil
	}
	free := freeColumns(places, header, rows, width)
	if len(free) != len(open) || w.onlyText() {
		var flags []string
		for _, i := range open {
			flags = append(flags, w[i].Flag)
		}
		return nil, doubt.UnknownColumns.Errorf("cannot tell which columns to read: choose with %s%s",
			strings.Join(flags, " and "), w[:open[len(open)-1]+1].orNone())
	}
	if last := w[open[len(open)-1]]; len(open) == 2 && !last.fitsMost(rows, free[1]) && last.fitsMost(rows, free[0]) {
		slices.Reverse(free)
	}
	for n, i := range open {
		places[i] = free[n]
	}
	return places, nil
}

// OrLikes is the advice for a table that is read as totals, but may have a row for each like. It names --pairs first,
// because a viewer whose like is imported as an anonymous one can like again.
const OrLikes = "If each row is one like, pass --pairs if the row names its viewer, and otherwise --total-column none"

// orNone returns the end of a message that offers to do without the last column, or "".
func (w wanted) orNone() string {
	if last := w[len(w)-1]; last.MayBeNone && last.Choice == "" {
		return ". " + OrLikes
	}
	return ""
}

// notFound returns the error for a choice that names none of the columns.
func (c Column) notFound(all []Head) error {
	if member := enclosingMember(c.Choice, all); member != "" {
		return fmt.Errorf("%s %q: no such column, because nothing inside the member %q is read: %s, and then use %s %q",
			c.Flag, c.Choice, member, flattenHint, c.Flag, member)
	}
	return fmt.Errorf("%s %q: no such column", c.Flag, c.Choice)
}

// freeColumns returns the columns that are neither taken nor empty.
func freeColumns(taken []int, header []Cell, rows []sampled, width int) (free []int) {
	for i := range width {
		used := func(r sampled) bool { return i < len(r.cells) && len(trim(r.cells[i].Text)) > 0 }
		if !slices.Contains(taken, i) && (used(sampled{cells: header}) || slices.ContainsFunc(rows, used)) {
			free = append(free, i)
		}
	}
	return free
}

func (c Column) fitsMost(rows []sampled, place int) bool {
	n := 0
	for _, r := range rows {
		if place < len(r.cells) && (c.Fits == nil || c.Fits(r.cells[place])) {
			n++
		}
	}
	return 2*n > len(rows)
}

// title names a column for people.
func title(header []Cell, place int) string {
	if place >= len(header) {
		return strconv.Itoa(place + 1)
	}
	return fmt.Sprintf("%d (%.40q)", place+1, trim(header[place].Text))
}

// listed shows the columns with their first values, a line each.
func listed(header []Cell, rows []sampled, width int) string {
	text, shown := "The columns are:", 2
	if header == nil {
		text, shown = "If the first row is a header, choose by its names, and otherwise by number. The columns begin with:", 3
	}
	for i := range min(width, mostColumns) {
		var values []string
		for _, r := range rows[:min(shown, len(rows))] {
			if i < len(r.cells) {
				values = append(values, fmt.Sprintf("%.30q", trim(r.cells[i].Text)))
			}
		}
		text += "\n  " + title(header, i) + ": " + strings.Join(values, ", ")
	}
	if width > mostColumns {
		text += "\n  …"
	}
	return text
}
