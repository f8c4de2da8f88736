package totals

import (
	"bytes"
	"fmt"
	"math/big"
	"strings"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/table"
	"distributed-counter/likes"
)

const shownRows = 3

// softHyphen is in the label that YouTube Studio gives its first row, the sum. An export may lack rows of that sum.
const softHyphen = "\u00ad"

// A mark collects what the totals say about the point, or about the comma.
type mark struct {
	name     string
	proof    table.Sighting // totals that prove it to be the decimal mark
	doubt    table.Sighting // totals such as 1.234
	fraction table.Sighting // those of them that are not whole if it is the decimal mark
	sum      int64          // of the doubtful totals, read with thousands separators
}

// shown is a row that a note or a message shows.
type shown struct {
	line  int64
	video string
	total table.Number
}

// end is a row that may be the sum of the others.
type end struct {
	line  int64 // 0 if the id is marked as text
	video []byte
	total int64 // of all rows of the video
}

// A checker adds rows to a File, and judges what only the whole file can tell.
type checker struct {
	file         *File
	in           *table.Reader
	options      Options
	isLog        bool // each row is one like
	added        int64
	sum          int64 // of the totals without doubt; it may wrap, since it is only compared
	point, comma mark
	first        []shown
	sumRow       *shown
	liked        int64  // the videos whose totals are not 0
	ends         [2]end // the first and the last row, where a sum would stand

	ids              table.IDs
	nulls, negatives table.Sighting
}

func newChecker(f *File, in *table.Reader, o Options) *checker {
	return &checker{file: f, in: in, options: o, isLog: len(in.Guessed) == 1,
		ids:   table.IDs{In: in, Role: "video", Valid: likes.CheckVideoID},
		point: mark{name: "point"}, comma: mark{name: "comma"}}
}

func (c *checker) mark(b byte) *mark {
	if b == '.' {
		return &c.point
	}
	return &c.comma
}

func (c *checker) row(cells []table.Cell) (err error) {
	line, id, n := c.in.Line(), c.ids.Of(cells[0]), table.Number{Value: 1}
	if !c.isLog {
		nameless := !id.Marked && cells[0].Null()
		if nameless && cells[1].Null() { // only other columns have something, such as the rest of a long title
			c.in.Skip()
			return nil
		}
		if n, err = c.total(line, cells[1]); err != nil {
			return err
		}
		if nameless || !id.Marked && table.SumLabel(id.Text) {
			if c.sumRow != nil {
				return fmt.Errorf("%s, and so does line %d: delete such rows", unnamed(string(id.Text)), c.sumRow.line)
			}
			c.sumRow = &shown{line, string(id.Text), n}
			return nil
		}
	}
	if _, err := c.ids.Read(cells[0]); err != nil {
		return err
	}
	if n.Value < 0 {
		c.negatives.See(line, nil)
	}
	if n.Doubt == 0 {
		c.sum += n.Value
	} else {
		c.mark(n.Doubt).sum += n.Value
	}
	c.added++
	c.in.Follow(id.Text)
	last := &c.ends[1]
	last.line, last.video = line, append(last.video[:0], id.Text...)
	if id.Marked {
		last.line = 0
	}
	if c.added == 1 {
		c.ends[0] = end{line: last.line, video: bytes.Clone(id.Text)}
	}
	if c.added <= shownRows {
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

func (c *checker) total(line int64, cell table.Cell) (table.Number, error) {
	if cell.Null() {
		c.nulls.See(line, nil)
		return table.Number{}, nil
	}
	n, err := cell.Number()
	switch {
	case err != nil:
		return n, fmt.Errorf("the total %.40q %w", bytes.TrimSpace(cell.Text), err)
	case n.Decimal != 0:
		c.mark(n.Decimal).proof.See(line, cell.Text)
	case n.Doubt != 0:
		m := c.mark(n.Doubt)
		if m.doubt.See(line, cell.Text); n.Value%1000 != 0 {
			m.fraction.See(line, cell.Text)
		}
	}
	return n, nil
}

// finish judges the file after its last row.
func (c *checker) finish() error {
	if err := c.ids.Finish(); err != nil {
		return err
	}
	if err := c.chooseDecimal(); err != nil {
		return err
	}
	if err := c.checkSumRow(); err != nil {
		return err
	}
	c.in.NoteAny(c.nulls, "empty or NULL totals read as 0")
	c.in.NoteAny(c.negatives, "negative totals, which later likes must first make up for")
	var first []string
	for _, r := range c.first {
		first = append(first, fmt.Sprintf("%q %d", r.video, c.file.settle(r.total)))
	}
	if first != nil {
		c.in.Notef("first rows: %s", strings.Join(first, ", "))
	}
	return nil
}

// chooseDecimal decides what totals such as 1.234 mean.
func (c *checker) chooseDecimal() error {
	first := c.point.doubt
	if first.Count == 0 {
		first = c.comma.doubt
	}
	point, comma := c.point.proof.Count > 0, c.comma.proof.Count > 0
	f := c.file
	switch chosen := c.options.DecimalMark; {
	case first.Count == 0:
		return nil
	case chosen == "point", chosen == "" && point && !comma:
		f.decimal = '.'
	case chosen == "comma", chosen == "" && comma && !point:
		f.decimal = ','
	case c.in.Commas() && !comma && c.point.doubt.Count == 0: // files with a decimal comma have semicolons
		f.decimal = '.'
	default:
		return doubt.DecimalMark.Errorf("line %d: the total %q may have a thousands separator or decimals: "+
			"pass --decimal-mark point if 1,000 is a thousand, or --decimal-mark comma if 1.000 is",
			first.Line, first.Text)
	}
	m := c.mark(f.decimal)
	if s := m.fraction; s.Count > 0 {
		why := "--decimal-mark says"
		if c.options.DecimalMark == "" {
			why = fmt.Sprintf("%q on line %d shows", m.proof.Text, m.proof.Line)
		}
		return fmt.Errorf("line %d: the total %q %w, since the decimal mark is a %s, as %s",
			s.Line, s.Text, table.ErrFraction, m.name, why)
	}
	c.in.Notef("decimal mark: %s", m.name)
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
		c.in.Notef("skipped as the sum of the other rows: line %d", r.line)
		return nil
	}
	fault := fmt.Sprintf("line %d: %s, and the others add up to %d, not %d",
		r.line, unnamed(r.video), sum, f.settle(r.total))
	if !table.SumLabel([]byte(r.video)) {
		return fmt.Errorf("%s: delete it", fault)
	}
	return c.in.Ask(doubt.SumLabel, r.video, "%s. If it is no video, delete it", fault)
}

// see takes the total of a video, after its rows were merged.
func (c *checker) see(video []byte, total int64) {
	if total != 0 {
		c.liked++
	}
	for i := range c.ends {
		if bytes.Equal(video, c.ends[i].video) {
			c.ends[i].total = total
		}
	}
}

// checkRows makes the checks that need the merged rows, and returns what the rows are.
func (c *checker) checkRows() table.Rows {
	if c.isLog {
		c.in.DoubtUnread(doubt.UnreadTotals, totalNames, "If it has each row's likes, pass --total-column NAME")
		c.in.DoubtViewers(table.Likes, "--total-column none")
		return table.Likes
	}
	if c.sumRow == nil && c.in.Manifest == nil { // an export has no row of sums
		c.doubtEnds()
	}
	if merged := c.added - c.file.Videos; merged > 0 {
		c.in.Notef("rows merged by --duplicates %s: %d", c.file.duplicates, merged)
		if c.file.duplicates == "sum" {
			c.in.DoubtViewers(table.Parts, "--duplicates sum")
			return table.Parts
		}
	}
	return table.Totals
}

// doubtEnds looks for a first or last row that adds up the others, whatever its label. It may also be a video's, so it
// is not skipped. Two small totals often add up to a third by chance, so that is only noted.
func (c *checker) doubtEnds() {
	const several = 3
	for i, r := range c.ends {
		addsUp := r.total > 0 && c.file.Sum.Cmp(big.NewInt(2*r.total)) == 0
		switch {
		case r.line == 0, i > 0 && bytes.Equal(r.video, c.ends[0].video):
		case table.SumLabel(bytes.ReplaceAll(r.video, []byte(softHyphen), nil)):
			c.in.Doubt(doubt.SumRow, string(r.video),
				"line %d is named like a row of sums. If it is one, delete it", r.line)
		case addsUp && c.liked > several:
			c.in.Doubt(doubt.SumRow, string(r.video), "line %d has the video %.40q, whose total is the sum of all others. "+
				"If it is a row of sums, delete it", r.line, r.video)
		case addsUp && c.file.Videos > 2:
			c.in.Notef("Note: line %d is read as a video, but its total is the sum of all other rows. "+
				"If it is a row of sums, delete it.", r.line)
		}
	}
}
