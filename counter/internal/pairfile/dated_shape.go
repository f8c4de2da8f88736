package pairfile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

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

// A verdict says how much an unread column calls the reading into doubt.
type verdict int

const (
	silent verdict = iota
	warn
	stop // only where the usual reading is nearly always wrong
)

// A rule is a row of a table, in which the first rule that applies decides. The last one applies always.
type rule struct {
	name    string
	applies bool
	then    verdict
}

func when(all ...bool) bool { return !slices.Contains(all, false) }

func decide(rules []rule) verdict {
	return rules[slices.IndexFunc(rules, func(r rule) bool { return r.applies })].then
}

// asCounts decides whether an unread column may have the likes of each row.
func (c *datedChecker) asCounts(o *otherColumn, options DatedOptions) verdict {
	d, s := c.dated, c.dated.shape
	viewers, counts, named := c.viewer >= 0, c.count >= 0, namesLikes(o.Name)
	daily := d.Grain() == "day"
	long := s.steps >= 10 // a pattern in fewer steps may be chance
	regular := long && 10*max(s.nextDay, s.nextHour) >= 9*s.steps
	return decide([]rule{
		{"an option has chosen the counts", when(options.CountColumn != ""), silent},
		{"an option has chosen the viewers", when(viewers, options.ViewerColumn != ""), silent},
		{"the viewers are not the videos' owners", when(viewers, d.Likes > d.Videos, d.repeated < d.Likes), silent},
		{"likes are read already", counts && namesLikes(c.in.Name(c.count)), silent},
		{"no numbers", when(!most(o.numbers, o.cells)), silent},
		{"only ones, which give the same result", when(o.ones == o.numbers), silent},
		{"a key", when(o.IsKey()), silent},
		{"other numbers beside counts", when(counts, !named), silent},
		{"other numbers beside pairs that never repeat", when(viewers, d.repeated == 0, !named), silent},

		{"likes beside other counts", when(counts), warn},
		{"a video has two rows at one time", when(s.sameTime > 0), warn},
		{"the likes of a single day", when(named, daily, s.steps == 0, d.Oldest == d.Newest, !viewers), stop},
		{"no two rows to compare", when(s.steps == 0), warn},
		{"each row carries its video's total", when(!o.varies), warn},
		{"daily likes", when(named, daily), stop},
		{"hourly likes", when(named, d.wholeHours, long), stop},
		{"missing days, as between the likes of a quiet site", when(!regular), warn},
		{"regular likes", when(named), stop},
		{"a rating", when(ratingName.MatchString(o.Name)), warn},
		{"row numbers", when(o.numbered == o.numbers-1), warn},
		{"an id", when(idName.MatchString(o.Name)), warn},
		{"regular numbers", when(), stop},
	})
}

// asTimes decides whether an unread column may have the day or the hour of each count. A table of daily counts often
// has both date and created_at. The latter is read by default, but there it only says when the row was written.
func (c *datedChecker) asTimes(o *otherColumn, options DatedOptions) verdict {
	d, s, p := c.dated, c.dated.shape, o.periods()
	read := table.Head{Name: c.in.Name(1)}
	span := time.Duration(d.Newest-d.Oldest) * time.Millisecond
	hours := when(d.Grain() == "hour", s.steps > 0, !most(s.nextDay, s.steps))
	written := when(read.Is(createdNames...), d.Grain() != "day") // a plain date is no instant of writing
	return decide([]rule{
		{"an option has chosen the times", when(options.TimeColumn != ""), silent},
		{"the times of the likes are read already", when(read.Is("date", "day", "hour", "likedat")), silent},
		{"no other days or hours", when(p.others == 0), silent},
		{"the date of something else", when(otherDateName.MatchString(o.Name)), silent},
		{"one date for all days of a video", when(!o.varies, s.steps > s.sameTime, span >= 24*time.Hour), silent},

		{"hours beside their week, or the date of another zone", when(hours, o.days.cells == o.cells), warn},
		{"most rows agree", when(!most(p.others, p.cells)), warn},
		{"a plain name", when(o.Is("date", "day", "hour")), stop},
		{"old dates, unless all were loaded at once", when(most(o.longBefore, o.cells), span >= time.Hour), warn},
		{"days that were written on other days", when(written, dayName.MatchString(o.Name), p.others == p.cells), stop},
		{"other times", when(), warn},
	})
}

// checkShape raises the doubts that no option has settled. It needs the shape, which [Dated.sort] has gathered.
func (c *datedChecker) checkShape(options DatedOptions) error {
	if err := c.doubtCountColumn(options); err != nil || c.count < 0 {
		return err
	}
	for i := range c.others {
		o := &c.others[i]
		v := c.asTimes(o, options)
		doubt := fmt.Sprintf("the column %q has other times than %q", o.Name, c.in.Name(1))
		option := "--time-column " + terminal.Argument(o.Name)
		if v == stop {
			return fmt.Errorf("%s: choose the one that says when the likes were given, as in %s", doubt, option)
		}
		c.noteIf(v == warn, "Warning: %s, and is not read. Only if it says when the likes were given, pass %s.", doubt, option)
	}
	c.noteCounts(options)
	return nil
}

// doubtCountColumn names all unread columns that may have the likes of each row, in one message.
func (c *datedChecker) doubtCountColumn(options DatedOptions) error {
	var names, ofLikes []string
	worst := silent
	for i := range c.others {
		o := &c.others[i]
		v := c.asCounts(o, options)
		if v == silent {
			continue
		}
		worst = max(worst, v)
		names = append(names, strconv.Quote(o.Name))
		if namesLikes(o.Name) {
			ofLikes = append(ofLikes, terminal.Argument(o.Name))
		}
	}
	choice := "NAME"
	if len(ofLikes) == 1 {
		choice = ofLikes[0]
	}
	question := fmt.Sprintf("the numbers in %s are not read. If a column has each row's likes, pass --count-column %s, "+
		"and also --cumulative if that is the total so far", strings.Join(names, ", "), choice)
	if worst == stop {
		return fmt.Errorf("the rows look like counts of days or hours, but %s. If each row is one like, pass --count-column none", question)
	}
	c.noteIf(worst == warn, "Warning: %s.", question)
	return nil
}

// noteCounts says how the counts are read. It asks the gateway to check that against the totals if the rows allow
// another reading. The rows alone cannot decide: the new likes of a growing site rise as snapshots do.
func (c *datedChecker) noteCounts(options DatedOptions) {
	d, s := c.dated, c.dated.shape
	d.AddsCounts = options.Cumulative == nil
	// A total seldom falls, and then loses only a few likes. The new likes of a steady site fall every other day.
	hardlyFall := when(s.falls <= max(1, s.steps/3), backfill.IsSlight(s.fallen, c.sum))
	d.MayBeCumulative = when(d.AddsCounts, c.highest > 1, s.steps > s.sameTime, hardlyFall)

	c.noteIf(d.cumulative, "each count is a total so far: a video's first one counts in full, and each later one with its rise")
	c.noteIf(when(d.cumulative, s.falls > 0),
		"Warning: totals that fall: %d, beside %d that rise. A video's likes add up to its last total.", s.falls, s.rises)
	c.noteIf(when(d.cumulative, s.sameTime > 0),
		"Warning: rows that repeat a video and a time, and are not added up: %d", s.sameTime)
	c.noteIf(when(!d.cumulative, s.sameTime > 0, d.Grain() != ""),
		"Warning: rows that repeat a video and a time are added up: %d. If some are copies, or count other things than likes, leave them out.", s.sameTime)
	c.noteIf(d.MayBeCumulative,
		"Warning: the counts of a video are added up, but they hardly fall, like snapshots of its total. If each is the total so far, pass --cumulative.")
	c.noteIf(when(d.AddsCounts, !d.MayBeCumulative),
		"the counts of a video are added up (--cumulative reads each as the total so far)")
	c.noteIf(when(d.AddsCounts, c.highest > 1, s.steps == 0, d.Oldest < d.Newest),
		"Warning: each video has only one row. If that has its total, all its likes are put at that one time.")
}

func (c *datedChecker) noteIf(applies bool, format string, args ...any) {
	if applies {
		c.file.notef(format, args...)
	}
}
