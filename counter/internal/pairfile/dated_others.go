package pairfile

import (
	"errors"
	"regexp"
	"time"

	"distributed-counter/counter/internal/table"
)

// This file watches the columns that are not read. Their cells show whether one of them may be the real column of
// counts or of times.

// watched is how many cells of each column are sampled.
const watched = 1000

var (
	likesName   = regexp.MustCompile(`(?i)likes|votes|hearts|reactions|favou?rites|thumbs|(like|vote).?(count|total|sum)|^(count|sum)\b|^totals$`)
	unlikesName = regexp.MustCompile(`(?i)(dis|un)like|down|removed|lost`)
	// idName matches the name of a column that says which video or viewer is meant, as votes_post and likes_user_id do.
	idName  = regexp.MustCompile(`(?i:(^|[\W_])(u?u?id|video|post|item|page|slug|user|viewer|voter|liker))$|[a-z]I[dD]$`)
	perName = regexp.MustCompile(`(?i)[\W_]per[\W_]`) // likes_per_post is no id
	// tableName matches what a database writes before the name of a column, as in likes.video.
	tableName  = regexp.MustCompile(`^(\w+\.)+\b`)
	ratingName = regexp.MustCompile(`(?i)rating|^stars?$`)
	dayName    = regexp.MustCompile(`(?i)date|day`)
	// otherDateName matches the name of a date that says nothing about the likes, such as published_at.
	otherDateName = regexp.MustCompile(`(?i)publi|posted|(post|video).?(date|time|creat)|upload|releas|updat|modif|export`)
)

// namesLikes reports whether a column's name suggests a number of likes.
func namesLikes(name string) bool {
	name = tableName.ReplaceAllString(name, "")
	isID := idName.MatchString(name) && !perName.MatchString(name)
	return likesName.MatchString(name) && !unlikesName.MatchString(name) && !isID
}

// otherColumn describes a column that is not read, by counting the kinds of its first cells.
type otherColumn struct {
	table.Head
	cells          int64 // the sampled cells, none of which is null
	numbers, ones  int64 // whole numbers, and how many of them are 1
	last, numbered int64 // the last number, and how many numbers were their predecessor plus one
	sum            int64 // of the numbers in all rows, up to table.MaxNumber
	days, hours    period
	far            int64 // times that are more than a week and a day from that of their row

	// A table that was joined with the table of videos has columns that describe the video and not the row: each row
	// of a video carries the same total, or the same date of its creation.
	varies bool // some video has two different cells
}

// period counts the cells that begin a day, or those that begin an hour.
type period struct {
	cells  int64
	others int64 // those for which the row's time is not in that day or hour
}

func (p *period) see(hasRow bool) {
	p.cells++
	if !hasRow {
		p.others++
	}
}

// watchOthers notes the unread cells of a row, whose time 'at' was read from timeCell.
func (c *datedChecker) watchOthers(video []byte, at int64, timeCell table.Cell) {
	c.in.Follow(video)
	c.in.EachIgnored(func(i int, name string, cell table.Cell, splits bool) {
		if i == len(c.others) {
			c.others = append(c.others, otherColumn{Name: name})
		}
		o := &c.others[i]
		o.varies = splits
		if cell.Null() {
			return
		}
		if o.cells < watched {
			o.cells++
			if !o.seeTime(cell, c.clock, at, timeCell) {
				o.seeNumber(cell)
			}
		}
		if c.count < 0 && most(o.numbers, o.cells) && (c.dated.before == 0 || at < c.dated.before) {
			n, _ := cell.Number() // 0 for anything else
			o.sum = min(o.sum+max(n.Value, 0), table.MaxNumber)
		}
	})
}

// seeTime compares a cell with the time of its row. It reports whether the cell has a time.
func (o *otherColumn) seeTime(cell table.Cell, clock table.Clock, at int64, timeCell table.Cell) bool {
	if dayName.MatchString(o.Name) || !idName.MatchString(o.Name) { // an id such as 20240331 is no date
		cell = cell.WithDashes()
	}
	ms, _, err := cell.Time(clock)
	if err != nil || ms == 0 {
		return false
	}
	// The row 2024-03-20T00:00+01:00,2024-03-20 has one day, although its time is on March 19 in UTC. So a cell without
	// a zone is also read in the zone of the row's time.
	own := clock
	own.Zone = timeCell.Zone(clock.Zone)
	ownMs, _, _ := cell.Time(own) // it has a time in any zone
	begin, ownBegin := time.UnixMilli(ms).In(clock.Zone), time.UnixMilli(ownMs).In(own.Zone)
	if time.UnixMilli(at).Sub(begin).Abs() > 8*24*time.Hour {
		o.far++
	}
	within := func(from, to time.Time) bool { return at >= from.UnixMilli() && at < to.UnixMilli() }
	if isMidnight(ms, clock.Zone) || writtenMidnight.Match(cell.Text) {
		o.days.see(within(begin, begin.AddDate(0, 0, 1)) || within(ownBegin, ownBegin.AddDate(0, 0, 1)))
	}
	if begin.Minute() == 0 && begin.Second() == 0 {
		o.hours.see(within(begin, begin.Add(time.Hour)) || within(ownBegin, ownBegin.Add(time.Hour)))
	}
	return true
}

func (o *otherColumn) seeNumber(cell table.Cell) {
	n, err := cell.Number()
	if !cell.Numeric() || errors.Is(err, table.ErrFraction) {
		return
	}
	o.numbers++
	if n.Value == 1 {
		o.ones++
	}
	if o.numbers > 1 && n.Value == o.last+1 {
		o.numbered++
	}
	o.last = n.Value
}

// periods returns the days or the hours that the column has in all its cells. It is empty for any other column.
func (o *otherColumn) periods() period {
	switch o.cells {
	case o.days.cells:
		return o.days
	case o.hours.cells:
		return o.hours
	}
	return period{}
}

func most(some, of int64) bool { return 2*some > of }
