package pairfile

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"time"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/table"
)

// DatedOptions say how to read the file of counter backfill. ViewerColumn and CountColumn may be "none".
type DatedOptions struct {
	Options
	CountColumn string
	DecimalMark string // point or comma
	Before      string // rows at this time or later are left out
	Cumulative  *bool  // whether each count is the video's total so far; nil if the user has not said
	// WithoutTotals says that the gateway will not tell two readings apart by the totals, so the reader must ask.
	WithoutTotals bool
}

var (
	decimalMarks = map[string]byte{"": 0, "point": '.', "comma": ','}
	// countNames are the names of a column of counts. Those in the first list take precedence.
	countNames = [][]string{
		{"count", "likes", "likecount", "likescount", "numlikes"}, {"n", "cnt", "sum", "total", "totallikes"},
	}
	// writtenMidnight matches a time that is written as 00:00 with a zone or an offset, whichever that is.
	writtenMidnight = regexp.MustCompile(`[T ]00:00(:00([.,]0+)?)? ?(Z|UTC|GMT|[-+]\d)`)
)

// datedColumns adapts the columns of a file of pairs to a backfill, which needs a time but no viewer.
func (o *DatedOptions) datedColumns() (viewer, video, at table.Column) {
	columns := o.columns()
	viewer, video, at = columns[0], columns[1], columns[2]
	others := slices.Concat(slices.Concat(viewer.Names, countNames)...)
	// A table of only dates and counts has no videos. Without this check, its counts could be taken for ids.
	video.Doubt = func(found table.Head, all []table.Head) string {
		bare := table.Head{Name: tableName.ReplaceAllString(found.Name, "")}
		counts := namesLikes(found.Name) || bare.Is(slices.Concat(countNames...)...)
		if found.Is(others...) || counts && found.First.Numeric() {
			return fmt.Sprintf("the column %q does not seem to hold videos", found.Name)
		}
		return doubtVideo(found, all)
	}
	at.Optional = false
	at.Sparse = true
	at.Names = append(at.Names, []string{"day", "hour"})
	at.Fits = func(cell table.Cell) bool {
		ms, _, err := cell.Time(table.Clock{Zone: time.UTC, Order: cmp.Or(o.DateOrder, "dmy")})
		return err == nil && ms > 0
	}
	return viewer, video, at
}

// datedChecker checks the rows of a table, and adds them to a Dated.
type datedChecker struct {
	checker
	dated         *Dated
	viewer, count int            // the indexes of these cells in a row, or -1 if the column is not read
	decimal       byte           // the mark that --decimal-mark names, or 0
	sum, highest  int64          // of all counts
	nulls         table.Sighting // the rows whose count is empty or NULL
	timesOfDay    bool           // at least one time does not match writtenMidnight
	others        []otherColumn
	unread        string // asks about numbers that are not read, if there are any
}

// ReadDated is like [Read], for the file of a backfill. Each row has a video and a time, and may have a viewer or a
// count.
func ReadDated(ctx context.Context, path string, stdin io.Reader, o DatedOptions) (*Dated, error) {
	clock, before, err := o.check()
	if err != nil {
		return nil, err
	}
	viewer, video, at := o.datedColumns()
	in, err := table.Open(ctx, path, stdin, o.Options.Options, video, at)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	c := &datedChecker{checker: *newChecker(nil, in, clock), viewer: -1, count: -1,
		decimal: decimalMarks[o.DecimalMark],
		dated:   &Dated{before: before, midnights: []*time.Location{clock.Zone, time.UTC}, wholeHours: true}}
	c.dated.cumulative = o.Cumulative != nil && *o.Cumulative
	c.withoutTime = "choose another column with --time-column, or delete the row"
	// In a table with viewers, each row is one like, and a number beside it is most likely the video's total. So counts
	// are read only if there is no column of viewers, or if an option asks for them.
	counted := o.CountColumn != "" && o.CountColumn != "none" || c.dated.cumulative
	if o.ViewerColumn != "none" && !counted {
		c.viewer, err = in.Extra(viewer)
	}
	if err == nil && o.CountColumn != "none" && c.viewer < 0 {
		c.count, err = in.Extra(table.Column{Flag: "--count-column", Choice: o.CountColumn, Names: countNames})
	}
	if err == nil && c.dated.cumulative && c.count < 0 {
		err = errors.New("--cumulative needs a column of totals: name it with --count-column")
	}
	if err == nil {
		err = c.eachRow(ctx, c.row)
	}
	if err == nil {
		err = c.finish(ctx)
	}
	if err == nil {
		err = c.checkShape(o)
	}
	if err == nil {
		rows := table.Likes
		if c.count >= 0 {
			rows = table.Totals
		}
		// A column that seems to rate each like, as score does, may instead have the counts.
		if c.dated.Notes, err = in.Finish(rows); err != nil && c.unread != "" {
			err = fmt.Errorf("%s.\nBesides, %w", c.unread, err)
		}
	}
	if err != nil {
		c.dated.Close()
		return nil, in.Explain(err)
	}
	return c.dated, nil
}

// check returns what the options say about times, and the time of --before.
func (o *DatedOptions) check() (clock table.Clock, before int64, err error) {
	clock, err = o.Clock()
	switch _, valid := decimalMarks[o.DecimalMark]; {
	case err != nil:
	case !valid:
		err = fmt.Errorf("--decimal-mark %q: choose point or comma", o.DecimalMark)
	case o.TimeColumn == "none":
		err = errors.New("--time-column none: a like without a time belongs to no period")
	case cmp.Or(o.ViewerColumn, "none") != "none" && cmp.Or(o.CountColumn, "none") != "none":
		err = errors.New("a viewer likes a video once: leave out --viewer-column or --count-column")
	default:
		if before, _, err = (table.Cell{Text: []byte(o.Before)}).WithDashes().Time(clock); err != nil {
			err = fmt.Errorf("--before %q %w", o.Before, err)
		}
	}
	return clock, before, err
}

func (c *datedChecker) row(cells []table.Cell) error {
	line := c.in.Line()
	video, err := c.videos.Read(cells[0])
	if err != nil {
		return err
	}
	at, err := c.time(line, cells[1].WithDashes())
	if err != nil {
		return err
	}
	var viewer []byte
	count := int64(1)
	if c.viewer >= 0 {
		viewer, err = c.viewers.Read(cells[c.viewer])
		if err != nil && cells[c.viewer].Null() {
			err = fmt.Errorf("%w, or pass --viewer-column none to count every row", err)
		}
	} else if c.count >= 0 {
		count, err = c.number(line, cells[c.count])
	}
	if err != nil {
		return err
	}
	c.rows++
	if at == 0 {
		c.timeless.See(line, nil)
		return nil
	}
	c.watchOthers(video, at, cells[1])
	// An empty cell may be a missing snapshot. Read as 0, it would look like a total that has fallen.
	if c.count >= 0 && cells[c.count].Null() {
		return nil
	}
	when := time.UnixMilli(at)
	if len(c.first) < shownRows {
		c.first = append(c.first, fmt.Sprintf("%q %d at %s", video, count, when.UTC().Format(time.RFC3339)))
	}
	c.timesOfDay = c.timesOfDay || !writtenMidnight.Match(cells[1].Text)
	c.dated.wholeHours = c.dated.wholeHours && at%60_000 == 0 && when.In(c.clock.Zone).Minute() == 0
	return c.dated.add(video, viewer, at, count)
}

// number returns the count in a cell.
func (c *datedChecker) number(line int64, cell table.Cell) (int64, error) {
	if cell.Null() {
		c.nulls.See(line, nil)
		return 0, nil
	}
	n, err := cell.Number()
	switch {
	case err != nil:
	case n.Value < 0:
		err = errors.New("is negative: a backfill takes only likes, so correct or delete the row")
	case n.Doubt == 0:
	// The cell is ambiguous, as 1.000 and 1,000 are. Only "1,000" in a file that separates its cells with commas needs
	// no option: where the comma is the decimal mark, spreadsheets separate cells with semicolons.
	case c.decimal == 0 && (n.Doubt != ',' || !c.in.Commas()):
		err = doubt.DecimalMark.Errorf("may have a thousands separator or decimals: " +
			"pass --decimal-mark point if 1,000 is a thousand, or --decimal-mark comma if 1.000 is")
	case n.Doubt == c.decimal && n.Value%1000 != 0:
		err = table.ErrFraction
	case n.Doubt == c.decimal:
		n.Value /= 1000
	}
	c.sum += n.Value
	c.highest = max(c.highest, n.Value)
	if err == nil && c.sum > table.MaxNumber {
		err = errors.New("takes the sum of all counts beyond the limit of 2^53")
	}
	if err != nil {
		return 0, fmt.Errorf("the count %.40q %w", bytes.TrimSpace(cell.Text), err)
	}
	return n.Value, nil
}

// finish makes the checks that need all rows, sorts the rows, and notes for the user how they were read.
func (c *datedChecker) finish(ctx context.Context) error {
	d := c.dated
	d.Local = c.local.Count > 0
	d.hourly = d.wholeHours && c.count >= 0
	// Times such as 2024-03-31T00:00+02:00 stand for whole days, but are recognized as days only if they are midnights
	// in UTC or in --time-zone. Otherwise the gateway would look for the fleet's own counts in just the first hour of
	// each day. Likes that the fleet has counted later that day are in the row too, and would count twice.
	if !c.timesOfDay && len(d.midnights) == 0 {
		return fmt.Errorf("all times are midnights, but not in %v: name the zone of these days, "+
			"as in --time-zone Europe/Berlin, or write only the dates", c.clock.Zone)
	}
	c.in.NoteAny(c.timeless, "Note: rows without a time are left out")
	c.in.NoteAny(c.nulls, "empty or NULL counts, which add nothing")
	if c.viewer < 0 && c.count < 0 {
		c.in.Notef("each row is one like (--count-column names a column of counts)")
		c.in.DoubtUnread(doubt.UnreadTotals, countNames, "If it has each row's likes, pass --count-column NAME")
	}
	if err := d.sort(func(n int64) error { return c.in.Tick(ctx, n) }); err != nil {
		return err
	}
	if d.repeated > 0 {
		c.in.Notef("rows that repeat a like, which counts once, at its earliest time: %d", d.repeated)
	}
	if d.later > 0 {
		c.in.Notef("likes that --before leaves out: %d", d.later)
	}
	return c.checkVideoColumn()
}

// checkVideoColumn refuses a column that was left for the videos if it seems to have times, or the figures of a whole
// site: numbers, with at most one row for each day or hour.
func (c *datedChecker) checkVideoColumn() error {
	d, guessed := c.dated, c.in.Guessed[0]
	period := time.Hour
	if d.Grain() == "day" {
		period = 23 * time.Hour // the shortest day
	}
	periods := 1 + (d.Newest-d.Oldest)/period.Milliseconds()
	figures := guessed.First.Numeric() && d.wholeHours && c.rows-c.timeless.Count-d.later <= periods
	if (figures || guessed.SeemsTimes()) && !idName.MatchString(guessed.Name) {
		return table.NoVideos(guessed)
	}
	return nil
}
