package pairfile

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"distributed-counter/counter/internal/table"
	"distributed-counter/internal/terminal"
)

// This file checks whether the rows of a table fit the way in which it was read. Names of columns can mislead: daily
// counts in a column "votes" would be read as one like a day, and snapshots of a total would be added up. A doubt never
// changes how the table is read, since a wrong guess would go unnoticed. It stops the command and names the option that
// settles it or, if the reading is still plausible, becomes a warning.

const (
	watchedCells = 1000 // how many cells of each unread column are sampled
	// convincingRises is how often counts must rise, while they hardly fall, to be too steady for each day's new likes.
	convincingRises = 50
)

var (
	likesName   = regexp.MustCompile(`(?i)likes|votes|hearts|reactions|favou?rites|thumbs|(like|vote).?(count|total|sum)|^(count|sum)\W`)
	unlikesName = regexp.MustCompile(`(?i)(dis|un)like|down|removed|lost`)
	idName      = regexp.MustCompile(`(?i:[\W_]id)$|[a-z]I[dD]$`) // as in likes.video_id
	ratingName  = regexp.MustCompile(`(?i)rating|^(stars?|score|weight)$`)
	// otherDateName matches the name of a date that says nothing about the likes, such as published_at.
	otherDateName = regexp.MustCompile(`(?i)publi|posted|upload|releas|updat|modif|export`)
)

// namesLikes reports whether a column's name suggests a number of likes.
func namesLikes(name string) bool {
	return likesName.MatchString(name) && !unlikesName.MatchString(name) && !idName.MatchString(name)
}

// shape describes how the rows of a video follow each other in time. A step leads from one row to the next of the same
// video, and of the same viewer if the table has viewers. Each field counts the steps of one kind. Regular steps
// suggest daily or hourly counts, and counts that only rise suggest snapshots.
type shape struct {
	steps        int64
	sameTime     int64
	wholeHours   int64 // whole hours apart, give or take the minutes by which a scheduled job varies
	nextDay      int64 // to the next day in UTC
	rises, falls int64 // to a higher count, and to a lower one
}

func (s *shape) step(from, to timedCount) {
	s.steps++
	gap := time.Duration(to.at-from.at) * time.Millisecond
	if hours := gap.Round(time.Hour); hours > 0 && (gap-hours).Abs() < 5*time.Minute {
		s.wholeHours++
	}
	if day := 24 * time.Hour.Milliseconds(); to.at/day == from.at/day+1 {
		s.nextDay++
	}
	switch {
	case gap == 0:
		s.sameTime++
	case to.count > from.count:
		s.rises++
	case to.count < from.count:
		s.falls++
	}
}

// otherColumn describes a column that is not read, by counting the kinds of its first cells. That shows whether it may
// be the real column of counts or of times.
type otherColumn struct {
	table.Head
	cells          int64 // the sampled cells, none of which is null
	numbers, ones  int64 // whole numbers, and how many of them are 1
	highest        int64
	last, numbered int64 // the last number, and how many numbers were their predecessor plus one
	dates          int64 // without a time of day
	otherDays      int64 // cells for which the row's time is not in the day that they begin
	hours          int64 // times at a whole hour
	otherHours     int64 // cells for which the row's time is not in the hour that they begin
	perVideo       perVideo
}

// watchOthers notes the unread cells of a row that has a time.
func (c *datedChecker) watchOthers(video []byte, at int64) {
	c.in.EachIgnored(func(i int, name string, cell table.Cell) {
		if i == len(c.others) {
			c.others = append(c.others, otherColumn{Head: table.Head{Name: name}})
		}
		o := &c.others[i]
		o.perVideo.see(video, cell)
		if o.cells == watchedCells || cell.Null() {
			return
		}
		o.cells++
		if ms, _, err := cell.Time(c.clock); err == nil && ms > 0 {
			if isMidnight(ms, c.clock.Zone) || writtenMidnight.Match(cell.Text) {
				o.dates++
			}
			if at < ms || at >= time.UnixMilli(ms).In(c.clock.Zone).AddDate(0, 0, 1).UnixMilli() {
				o.otherDays++
			}
			if _, minute, second := time.UnixMilli(ms).In(c.clock.Zone).Clock(); minute == 0 && second == 0 {
				o.hours++
			}
			if at < ms || at >= ms+time.Hour.Milliseconds() {
				o.otherHours++
			}
		} else if n, err := cell.Number(); cell.Numeric() && !errors.Is(err, table.ErrFraction) {
			o.numbers++
			if n.Value == 1 {
				o.ones++
			}
			if o.numbers > 1 && n.Value == o.last+1 {
				o.numbered++
			}
			o.last = n.Value
			o.highest = max(o.highest, n.Value)
		}
	})
}

// mayCount reports whether the column could hold counts: most cells are numbers, and it is not a key. A column of only
// ones does not matter, because reading it would give the same result.
func (o *otherColumn) mayCount() bool {
	return 2*o.numbers > o.cells && o.ones < o.numbers && !o.IsKey()
}

// describes reports whether the column's numbers seem to be an attribute of a single like, and not a count: a rating, a
// row number, or a user's id.
func (o *otherColumn) describes() bool {
	rating := ratingName.MatchString(o.Name) && o.highest <= 10
	rowNumber := o.numbers > 1 && o.numbered == o.numbers-1
	return rating || rowNumber || o.Is("user", "viewer", "voter", "liker")
}

// checkShape raises the doubts that no option has settled. It needs the shape, which [Dated.sort] has gathered.
func (c *datedChecker) checkShape(o DatedOptions) error {
	if o.CountColumn == "" && (c.viewer < 0 || o.ViewerColumn == "") {
		if err := c.doubtCountColumn(); err != nil {
			return err
		}
	}
	if c.count < 0 {
		return nil
	}
	if o.TimeColumn == "" {
		if err := c.doubtTimeColumn(); err != nil {
			return err
		}
	}
	if c.dated.cumulative {
		c.noteSnapshots()
		return nil
	}
	if n := c.dated.shape.sameTime; n > 0 && c.dated.Grain() != "" {
		c.file.notef("Warning: rows that repeat a video and a time are added up: %d. "+
			"If some are copies, or count other things than likes, leave them out.", n)
	}
	if o.Cumulative == nil {
		return c.doubtCounts()
	}
	return nil
}

// doubtCountColumn looks for an unread column that may have the likes of each row.
func (c *datedChecker) doubtCountColumn() error {
	d, s := c.dated, c.dated.shape
	// A table of pairs has no counts. But if half of the rows or more repeat a pair, the column that was taken for the
	// viewer may be the video's owner, in a table of daily counts.
	if c.viewer >= 0 && d.repeated < d.Likes {
		return nil
	}
	daily := d.Grain() == "day"
	// Single likes come at any time. Counts come in a rhythm: all are dates, or nine steps in ten are whole hours long
	// or lead to the next day.
	periodic := daily || s.steps > 1 && 10*s.wholeHours >= 9*s.steps || s.steps >= 10 && 10*s.nextDay >= 9*s.steps
	oncePerPeriod := periodic && s.sameTime == 0 && (daily || s.steps >= 10)
	var names, ofLikes []string
	doubt := false
	for _, o := range c.others {
		if !o.mayCount() {
			continue
		}
		names = append(names, strconv.Quote(o.Name))
		if namesLikes(o.Name) {
			ofLikes = append(ofLikes, terminal.Argument(o.Name))
		}
		if !o.perVideo.constant() {
			doubt = doubt || periodic && namesLikes(o.Name) || oncePerPeriod && !o.describes()
		}
	}
	choice := "NAME"
	if len(ofLikes) == 1 {
		choice = ofLikes[0]
	}
	question := fmt.Sprintf("the numbers in %s are not read. If a column has each row's likes, pass --count-column %s",
		strings.Join(names, ", "), choice)
	switch {
	// Stop only if each row is read as one like, and that is probably wrong. Lesser doubts get a warning.
	case c.count < 0 && doubt:
		return fmt.Errorf("the rows look like counts of days or hours, but %s. If each row is one like, pass --count-column none", question)
	case c.count < 0 && periodic && names != nil, ofLikes != nil && (c.count < 0 || !namesLikes(c.in.Name(c.count))):
		c.file.notef("Warning: %s.", question)
	}
	return nil
}

// doubtTimeColumn looks for an unread column that may have the day or the hour of each count. A table of daily counts
// often has both date and created_at. The latter is read by default, but there it only says when the row was written,
// which may be on the next day.
func (c *datedChecker) doubtTimeColumn() error {
	found := table.Head{Name: c.in.Name(1)}
	if found.Is("date", "day", "hour", "likedat") {
		return nil
	}
	for _, o := range c.others {
		daily := o.dates == o.cells
		differs := daily && o.otherDays > 0 || !daily && o.hours == o.cells && o.otherHours > 0
		if !differs || otherDateName.MatchString(o.Name) {
			continue
		}
		question := fmt.Sprintf("the column %q has other times than %q: choose the one that says when the likes were given, "+
			"as in --time-column %s", o.Name, found.Name, terminal.Argument(o.Name))
		if daily && found.Is(createdNames...) || o.Is("date", "day", "hour") {
			return errors.New(question)
		}
		c.file.notef("Warning: %s.", question)
	}
	return nil
}

// doubtCounts notices counts that may be snapshots of a total, which would be far too many likes if they were added up.
// Many rises stop the command. A few may be chance, so it then only warns, and lets the gateway decide by the totals.
func (c *datedChecker) doubtCounts() error {
	const question = "the counts of a video hardly ever fall, like snapshots of its total. If each is the total so far, " +
		"pass --cumulative. If each has only new likes, pass --cumulative=false"
	d, s := c.dated, c.dated.shape
	switch {
	case s.rises >= convincingRises && 10*s.falls <= s.rises:
		return errors.New(question)
	case s.steps > s.sameTime && 3*s.falls <= s.rises && c.sum > c.rows:
		d.MayBeCumulative = true
		c.file.notef("Warning: %s.", question)
	case s.steps == 0 && d.Oldest < d.Newest && d.Videos > 2 && c.sum > c.rows:
		c.file.notef("Warning: each video has only one row. If that has its total, all its likes are put at that one time.")
	}
	return nil
}

func (c *datedChecker) noteSnapshots() {
	s := c.dated.shape
	c.file.notef("each count is a total so far: a video's first one counts in full, and each later one with its rise")
	if s.falls > 0 {
		c.file.notef("Warning: totals that fall: %d, beside %d that rise. A video's likes add up to its last total.", s.falls, s.rises)
	}
	if s.sameTime > 0 {
		c.file.notef("Warning: rows that repeat a video and a time, and are not added up: %d", s.sameTime)
	}
}
