package pairfile

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"distributed-counter/counter/internal/table"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/terminal"
)

// This file checks whether the rows of a table fit the way in which it was read. Names of columns can mislead: daily
// counts in a column "votes" would be read as one like a day, and snapshots of a total would be added up. A doubt never
// changes how the table is read, since a wrong guess would go unnoticed. It is a warning, which names the option that
// settles it. It stops the command only where the usual reading is nearly always wrong.

// shape describes how the rows of a video follow each other in time. A step leads from one row to the next of the same
// video, and of the same viewer if the table has viewers.
type shape struct {
	steps        int64
	sameTime     int64 // steps to a row of the same time
	nextDay      int64 // steps to the next day in UTC
	nextHour     int64 // steps of exactly an hour
	rises, falls int64 // steps to a higher count, and to a lower one
	fallen       int64 // by how much the counts fall in all
}

func (s *shape) step(from, to timedCount) {
	s.steps++
	hour := time.Hour.Milliseconds()
	if to.at-from.at == hour {
		s.nextHour++
	}
	if day := 24 * hour; to.at/day == from.at/day+1 {
		s.nextDay++
	}
	switch {
	case to.at == from.at:
		s.sameTime++
	case to.count > from.count:
		s.rises++
	case to.count < from.count:
		s.falls++
		s.fallen += from.count - to.count
	}
}

// manySteps is the number of steps from which a pattern in them is no chance.
const manySteps = 10

// isRegular reports whether the videos have a row for nearly every day or hour, and for too long to be chance.
func (s *shape) isRegular() bool {
	return s.steps >= manySteps && 10*max(s.nextDay, s.nextHour) >= 9*s.steps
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
		c.doubtCounts()
	}
	return nil
}

// doubtCountColumn looks for an unread column that may have the likes of each row.
func (c *datedChecker) doubtCountColumn() error {
	d := c.dated
	// A table of pairs has no counts. But if no video has two viewers, or most rows repeat a pair, the column that was
	// taken for the viewer may be the video's owner.
	if c.viewer >= 0 && d.Likes > d.Videos && d.repeated < d.Likes {
		return nil
	}
	var names, ofLikes []string
	stop := false
	for i := range c.others {
		o := &c.others[i]
		// Beside a column of counts, or pairs that never repeat, only a name can raise a doubt.
		if !o.mayCount() || !namesLikes(o.Name) && (c.count >= 0 || c.viewer >= 0 && d.repeated == 0) {
			continue
		}
		names = append(names, strconv.Quote(o.Name))
		if namesLikes(o.Name) {
			ofLikes = append(ofLikes, terminal.Argument(o.Name))
		}
		stop = stop || c.count < 0 && c.surelyCounts(o)
	}
	if names == nil || c.count >= 0 && namesLikes(c.in.Name(c.count)) {
		return nil
	}
	choice := "NAME"
	if len(ofLikes) == 1 {
		choice = ofLikes[0]
	}
	question := fmt.Sprintf("the numbers in %s are not read. If a column has each row's likes, pass --count-column %s, "+
		"and also --cumulative if that is the total so far", strings.Join(names, ", "), choice)
	if stop {
		return fmt.Errorf("the rows look like counts of days or hours, but %s. If each row is one like, pass --count-column none", question)
	}
	c.file.notef("Warning: %s.", question)
	return nil
}

// surelyCounts reports whether a column of numbers nearly always has counts: it varies, beside one row for each video
// and day, or hour. Unless its name says so too, hardly any day or hour may be missing, because a site with few likes
// has one like at most on a day.
func (c *datedChecker) surelyCounts(o *otherColumn) bool {
	d, s := c.dated, c.dated.shape
	daily := d.Grain() == "day"
	switch {
	case s.sameTime > 0:
		return false
	case s.steps == 0: // a single day's file has no two rows of a video that could differ
		return daily && d.Oldest == d.Newest && c.viewer < 0 && namesLikes(o.Name)
	case namesLikes(o.Name):
		return o.varies && (daily || d.wholeHours && s.steps >= manySteps || s.isRegular())
	}
	return o.varies && s.isRegular() && !o.describes()
}

// doubtTimeColumn looks for an unread column that may have the day or the hour of each count. A table of daily counts
// often has both date and created_at. The latter is read by default, but there it only says when the row was written,
// which may be on the next day.
func (c *datedChecker) doubtTimeColumn() error {
	found := table.Head{Name: c.in.Name(1)}
	if found.Is("date", "day", "hour", "likedat") {
		return nil
	}
	d, s := c.dated, c.dated.shape
	written := found.Is(createdNames...) && d.Grain() != "day" // a plain date is no instant at which a row was written
	severalDays := d.Newest-d.Oldest >= 24*time.Hour.Milliseconds()
	for i := range c.others {
		o := &c.others[i]
		p, named := o.periods(), o.Is("date", "day", "hour")
		// If a video's rows span several days, but this column has only one, choosing it would put all likes there.
		describesVideo := !o.varies && s.steps > s.sameTime && severalDays
		if p.others == 0 || otherDateName.MatchString(o.Name) || describesVideo {
			continue
		}
		question := fmt.Sprintf("the column %q has other times than %q: choose the one that says when the likes were given, "+
			"as in --time-column %s", o.Name, found.Name, terminal.Argument(o.Name))
		// Counts of hours may well stand beside the date of another zone, or beside the first day of their week.
		finer := d.Grain() == "hour" && o.days.cells == o.cells && s.steps > 0 && !most(s.nextDay, s.steps)
		ofEachRow := named || p.others == p.cells && dayName.MatchString(o.Name) && written
		if ofEachRow && !finer && most(p.others, p.cells) {
			return errors.New(question)
		}
		c.file.notef("Warning: %s.", question)
	}
	return nil
}

// doubtCounts says that the counts are added up, and asks the gateway to check that against the totals if the rows
// allow another reading. The rows alone cannot decide: the new likes of a growing site rise as snapshots do.
func (c *datedChecker) doubtCounts() {
	d, s := c.dated, c.dated.shape
	d.AddsCounts = true
	// A total seldom falls, and then loses only a few likes. The new likes of a steady site fall every other day.
	hardlyFall := s.falls <= max(1, s.steps/3) && backfill.IsSlight(s.fallen, c.sum)
	d.MayBeCumulative = c.highest > 1 && s.steps > s.sameTime && hardlyFall
	if d.MayBeCumulative {
		c.file.notef("Warning: the counts of a video are added up, but they hardly fall, like snapshots of its total. " +
			"If each is the total so far, pass --cumulative.")
		return
	}
	c.file.notef("the counts of a video are added up (--cumulative reads each as the total so far)")
	if c.highest > 1 && s.steps == 0 && d.Oldest < d.Newest {
		c.file.notef("Warning: each video has only one row. If that has its total, all its likes are put at that one time.")
	}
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
