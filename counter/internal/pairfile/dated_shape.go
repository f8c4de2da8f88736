package pairfile

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/table"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/terminal"
)

// This file checks whether the rows of a table fit the way in which it was read. Names of columns can mislead: daily
// counts in a column "votes" would be read as one like a day, and snapshots of a total would be added up. A doubt never
// changes how the table is read, since a wrong guess would go unnoticed. It names the option that settles it.

// shape describes how the rows of a video follow each other in time. A step leads from one row to the next of the same
// video, and of the same viewer if the table has viewers.
type shape struct {
	steps        int64
	sameTime     int64 // steps to a row of the same time
	nextDay      int64 // steps to the next day in UTC
	withinDay    int64 // steps to a later time, of less than a day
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
	if to.at > from.at && to.at-from.at < 23*hour { // a day may lack an hour
		s.withinDay++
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

// A verdict says how much an unread column calls the reading into doubt.
type verdict int

const (
	silent verdict = iota
	note
	stop
)

// asCounts decides whether an unread column may have the likes of each row.
func (c *datedChecker) asCounts(o *otherColumn, options DatedOptions) verdict {
	d, viewers, counts := c.dated, c.viewer >= 0, c.count >= 0
	switch {
	case options.CountColumn != "", viewers && options.ViewerColumn != "":
		return silent
	case !most(o.numbers, o.cells), o.ones == o.numbers, o.IsKey(): // ones would give the same result
		return silent
	case viewers && d.Likes > d.Videos && d.repeated < d.Likes: // these are real viewers, not the videos' owners
		return silent
	case counts && namesLikes(c.in.Name(c.count)):
		return silent
	case namesLikes(o.Name):
		return stop
	case counts, viewers && d.repeated == 0:
		return silent
	case d.shape.regular() && o.varies && !o.describesRows():
		return stop
	}
	return note
}

// regular reports whether each video has one row for nearly every day or hour, as a table of counts has.
func (s *shape) regular() bool {
	const chance = 10 // a pattern in fewer steps may be chance
	return s.sameTime == 0 && s.steps >= chance && 10*max(s.nextDay, s.nextHour) >= 9*s.steps
}

// describesRows reports whether the column's numbers are ratings, ids or the numbers of the rows.
func (o *otherColumn) describesRows() bool {
	return ratingName.MatchString(o.Name) || idName.MatchString(o.Name) || o.numbered == o.numbers-1
}

// asTimes decides whether an unread column may have the day or the hour of each count. A table of daily counts often
// has both date and created_at. The latter is read by default, but there it only says when the row was written.
func (c *datedChecker) asTimes(o *otherColumn, options DatedOptions) verdict {
	d, s, p := c.dated, c.dated.shape, o.periods()
	span := time.Duration(d.Newest-d.Oldest) * time.Millisecond
	hours := d.Grain() == "hour" && s.withinDay > 0 && !most(s.nextDay, s.steps)
	switch {
	case options.TimeColumn != "", table.Head{Name: c.in.Name(1)}.Is("date", "day", "hour", "likedat"):
		return silent
	case p.others == 0, otherDateName.MatchString(o.Name):
		return silent
	case !o.varies && s.steps > s.sameTime && span >= 24*time.Hour: // one date for all days of a video
		return silent
	case hours && o.days.cells == o.cells && o.far == 0: // hours beside their week, or beside the date of another zone
		return note
	case !most(p.others, p.cells):
		return note
	}
	return stop
}

// checkShape raises the doubts that no option has settled. It needs the shape, which [Dated.sort] has gathered.
func (c *datedChecker) checkShape(options DatedOptions) error {
	if err := c.checkCountColumn(options); err != nil || c.count < 0 {
		return err
	}
	for i := range c.others {
		o, read := &c.others[i], c.in.Name(1)
		question := fmt.Sprintf("the column %q has other times than %q, and is not read. "+
			"If it says when the likes were given, "+
			"pass --time-column %s", o.Name, read, terminal.Argument(o.Name))
		switch c.asTimes(o, options) {
		case stop:
			if err := c.in.Ask(doubt.UnreadTimes, o.Name, "%s", question); err != nil {
				return err
			}
		case note:
			c.in.Notef("Note: %s.", question)
		case silent:
		}
	}
	c.noteCounts(options)
	return nil
}

// checkCountColumn names all unread columns that may have the likes of each row, in one message.
func (c *datedChecker) checkCountColumn(options DatedOptions) error {
	var names, ofLikes []string
	worst := silent
	for i := range c.others {
		o := &c.others[i]
		v := c.asCounts(o, options)
		if v == silent {
			continue
		}
		worst = max(worst, v)
		names = append(names, o.Name)
		if !o.describesRows() && (o.varies || c.dated.shape.steps == 0) {
			c.dated.Unread = append(c.dated.Unread, backfill.Column{Name: o.Name, Sum: o.sum})
		}
		if namesLikes(o.Name) {
			ofLikes = append(ofLikes, terminal.Argument(o.Name))
		}
	}
	choice := "NAME"
	if len(ofLikes) == 1 {
		choice = ofLikes[0]
	}
	question := fmt.Sprintf("the numbers in %s are not read. If a column has each row's likes, pass --count-column %s, "+
		"and also --cumulative if that is the total so far", table.Quoted(names), choice)
	switch {
	case worst == stop, c.dated.Unread != nil && options.WithoutTotals:
		c.dated.Unread = nil // an answer leaves the gateway nothing to ask
		return c.in.Ask(doubt.UnreadCounts, strings.Join(names, ","), "%s", question)
	case worst == note:
		c.unread = question
		c.in.Notef("Note: %s.", question)
	}
	return nil
}

// noteCounts says how the counts are read. It asks the gateway to check that against the totals if the rows allow
// another reading. The rows alone cannot decide: the new likes of a growing site rise as snapshots do.
func (c *datedChecker) noteCounts(options DatedOptions) {
	d, s := c.dated, c.dated.shape
	d.AddsCounts = options.Cumulative == nil
	// A total seldom falls, and then loses only a few likes. The new likes of a steady site fall every other day.
	hardlyFall := s.falls <= max(1, s.steps/3) && backfill.IsSlight(s.fallen, c.sum)
	d.MayBeCumulative = d.AddsCounts && c.highest > 1 && s.steps > s.sameTime && hardlyFall

	switch {
	case d.cumulative:
		c.in.Notef("each count is a total so far: a video's first one counts in full, and each later one with its rise")
	case d.MayBeCumulative:
		c.in.Notef("Note: the counts of a video are added up, but they hardly fall, like snapshots of its total. " +
			"If each is the total so far, pass --cumulative.")
	case d.AddsCounts:
		c.in.Notef("the counts of a video are added up (--cumulative reads each as the total so far)")
	}
	if d.cumulative && s.falls > 0 {
		c.in.Notef("Note: totals that fall: %d, beside %d that rise. A video's likes add up to its last total.", s.falls, s.rises)
	}
	if d.AddsCounts && c.highest > 1 && s.steps == 0 && d.Oldest < d.Newest {
		c.in.Notef("Note: each video has only one row. If that has its total, all its likes are put at that one time.")
	}
	// The answer names all columns that can tell such rows apart, so that a further one is asked about again.
	columns := cmp.Or(strings.Join(c.in.Unread(), ","), c.in.Name(1))
	switch {
	case s.sameTime == 0:
	case d.cumulative:
		c.in.Doubt(doubt.RepeatedTime, columns, "rows that repeat a video and a time, and are read as later "+
			"snapshots: %d. If they are parts of one total, add them up", s.sameTime)
	case d.Grain() != "":
		c.in.Doubt(doubt.RepeatedTime, columns, "rows that repeat a video and a time, and are added up: %d. "+
			"If some are copies, or count other things than likes, leave them out", s.sameTime)
	}
}
