package totals

import (
	"bytes"
	"fmt"
	"strings"

	"distributed-counter/counter/internal/table"
	"distributed-counter/likes"
)

const (
	shownRows = 3
	// Ids pass for cut off once they have this many suspicious zeros, and no long id has kept its digits.
	lostDigits = 3
	asText     = "export the column as text or, if the ids are right, pass --exact-ids"
)

// A sighting remembers the first cell of some kind, and counts them.
type sighting struct {
	count, line int64
	text        string
}

func (s *sighting) see(line int64, text []byte) {
	if s.count++; s.count == 1 {
		s.line, s.text = line, string(text)
	}
}

// A mark collects what the totals say about the point, or about the comma.
type mark struct {
	name     string
	proof    sighting // totals that prove it to be the decimal mark
	doubt    sighting // totals such as 1.234
	fraction sighting // those of them that are not whole if it is the decimal mark
	sum      int64    // of the doubtful totals, read with thousands separators
}

// shown is a row that a note or a message shows.
type shown struct {
	line  int64
	video string
	total table.Number
}

// A checker adds rows to a File, and judges what only the whole file can tell.
type checker struct {
	file         *File
	options      Options
	added        int64
	sum          int64 // of the totals without doubt; it may wrap, since it is only compared
	point, comma mark
	first        []shown
	sumRow       *shown

	nulls, changed, zeros sighting
	lost                  int  // digits in zeros
	intact                bool // some long number has all its digits
}

func newChecker(f *File, o Options) *checker {
	return &checker{file: f, options: o, point: mark{name: "point"}, comma: mark{name: "comma"}}
}

func (c *checker) mark(b byte) *mark {
	if b == '.' {
		return &c.point
	}
	return &c.comma
}

func (c *checker) row(line int64, video, total table.Cell) error {
	id := video.ID()
	if c.options.ExactIDs {
		id = table.ID{Text: video.Text, Marked: len(video.Text) > 0 && !(video.JSON() && video.Null())}
	}
	nameless := !id.Marked && video.Null()
	if nameless && total.Null() {
		return nil // only other columns have something, such as the rest of a long title
	}
	n, err := c.total(line, total)
	if err != nil {
		return err
	}
	if nameless || !id.Marked && table.SumLabel(id.Text) {
		if c.sumRow != nil {
			return fmt.Errorf("%s, and so does line %d: delete such rows", unnamed(string(id.Text)), c.sumRow.line)
		}
		c.sumRow = &shown{line, string(id.Text), n}
		return nil
	}
	if err := c.checkID(line, id); err != nil {
		return err
	}
	if id.Changed {
		c.changed.see(line, video.Text)
	}
	if n.Doubt == 0 {
		c.sum += n.Value
	} else {
		c.mark(n.Doubt).sum += n.Value
	}
	if c.added++; c.added <= shownRows {
		c.first = append(c.first, shown{line, string(id.Text), n})
	}
	return c.file.add(id.Text, n, line)
}

func unnamed(label string) string {
	if table.SumLabel([]byte(label)) {
		return fmt.Sprintf("the row %q looks like a sum of other rows", label)
	}
	return "the row has a total but no video id"
}

func (c *checker) checkID(line int64, id table.ID) error {
	if err := likes.CheckVideoID(id.Text); err != nil {
		return fmt.Errorf("%.40q: %w", id.Text, err)
	}
	if id.Marked {
		return nil
	}
	if what := table.Mangled(id.Text); what != "" {
		return fmt.Errorf("the id %q looks like %s that a spreadsheet made of it: %s", id.Text, what, asText)
	}
	if n := table.LostDigits(id.Text); n > 0 {
		c.lost += n
		c.zeros.see(line, id.Text)
	} else if n < 0 {
		c.intact = true
	}
	return nil
}

func (c *checker) total(line int64, cell table.Cell) (table.Number, error) {
	if cell.Null() {
		c.nulls.see(line, nil)
		return table.Number{}, nil
	}
	n, err := cell.Number()
	switch {
	case err != nil:
		return n, fmt.Errorf("the total %.40q %w", bytes.TrimSpace(cell.Text), err)
	case n.Decimal != 0:
		c.mark(n.Decimal).proof.see(line, cell.Text)
	case n.Doubt != 0:
		m := c.mark(n.Doubt)
		if m.doubt.see(line, cell.Text); n.Value%1000 != 0 {
			m.fraction.see(line, cell.Text)
		}
	}
	return n, nil
}

// finish judges the file after its last row.
func (c *checker) finish(commas bool) error {
	if c.lost >= lostDigits && !c.intact {
		return fmt.Errorf("line %d: the id %q, like every long number here, has only zeros after 15 digits, as if a spreadsheet had rounded it: %s",
			c.zeros.line, c.zeros.text, asText)
	}
	if err := c.chooseDecimal(commas); err != nil {
		return err
	}
	if err := c.checkSumRow(); err != nil {
		return err
	}
	f := c.file
	if s := c.nulls; s.count > 0 {
		f.notef("empty or NULL totals read as 0: %d, the first on line %d", s.count, s.line)
	}
	if s := c.changed; s.count > 0 {
		f.notef("ids without their padding or their mark for spreadsheets: %d, the first on line %d: %q (--exact-ids keeps them)",
			s.count, s.line, s.text)
	}
	var first []string
	for _, r := range c.first {
		first = append(first, fmt.Sprintf("%q %d", r.video, f.settle(r.total)))
	}
	if first != nil {
		f.notef("first rows: %s", strings.Join(first, ", "))
	}
	return nil
}

// chooseDecimal decides what totals such as 1.234 mean.
func (c *checker) chooseDecimal(commas bool) error {
	doubt := c.point.doubt
	if doubt.count == 0 {
		doubt = c.comma.doubt
	}
	point, comma := c.point.proof.count > 0, c.comma.proof.count > 0
	f := c.file
	switch chosen := c.options.DecimalMark; {
	case doubt.count == 0:
		return nil
	case chosen == "point", chosen == "" && point && !comma:
		f.decimal = '.'
	case chosen == "comma", chosen == "" && comma && !point:
		f.decimal = ','
	case commas && !comma && c.point.doubt.count == 0: // where the comma is the decimal mark, files have semicolons
		f.decimal = '.'
	default:
		return fmt.Errorf("line %d: the total %q may have a thousands separator or decimals: pass --decimal-mark point if 1,000 is a thousand, or --decimal-mark comma if 1.000 is",
			doubt.line, doubt.text)
	}
	m := c.mark(f.decimal)
	if s := m.fraction; s.count > 0 {
		why := "--decimal-mark says"
		if c.options.DecimalMark == "" {
			why = fmt.Sprintf("%q on line %d shows", m.proof.text, m.proof.line)
		}
		return fmt.Errorf("line %d: the total %q %w, since the decimal mark is a %s, as %s",
			s.line, s.text, table.ErrFraction, m.name, why)
	}
	f.notef("decimal mark: %s", m.name)
	return nil
}

// checkSumRow accepts a row without a video only if it adds up the others.
func (c *checker) checkSumRow() error {
	r, f := c.sumRow, c.file
	if r == nil {
		return nil
	}
	sum := c.sum + f.settle(table.Number{Value: c.point.sum, Doubt: '.'}) +
		f.settle(table.Number{Value: c.comma.sum, Doubt: ','})
	if f.settle(r.total) == sum && c.added > 0 {
		f.notef("skipped as the sum of the other rows: line %d", r.line)
		return nil
	}
	remedy := "delete it"
	if r.video != "" {
		remedy += " or, if that is a video's id, pass --exact-ids"
	}
	return fmt.Errorf("line %d: %s, and the others add up to %d, not %d: %s",
		r.line, unnamed(r.video), sum, f.settle(r.total), remedy)
}
