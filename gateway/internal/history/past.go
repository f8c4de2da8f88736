package history

import (
	"slices"
	"time"

	"distributed-counter/likes"
)

// Past has the likes that a backfill gives a video in one of the longest windows. Times are Unix milliseconds.
type Past struct {
	Video likes.VideoID
	Start int64
	Panes [likes.LongestWindow]uint64 // the likes in each pane of the window
	Total int64                       // the video's total before these likes
	// From and To delimit when the likes may have been given: the window itself, or the whole day or hour if the file
	// says no more. A count of the video anywhere in that range may be of the same likes.
	From, To int64
}

// count returns the count of the i-th window of a level within p, such as its second five minutes.
func (p *Past) count(level, i int) closedCount {
	panes := likes.Windows[level].Panes
	c := closedCount{total: p.Total}
	for pane, n := range p.Panes[:(i+1)*panes] {
		c.total += int64(n)
		if pane >= i*panes {
			c.count += n
		}
	}
	return c
}

// Likes returns the sum of the panes.
func (p *Past) Likes() int64 { return int64(p.count(source, 0).count) }

// AddPast adds likes to all levels. If the history has a count of the video at their time, it adds nothing, because
// those may be the same likes. It needs [HasSums]. After an error, it may be called again.
func (h *History) AddPast(p *Past) (added bool, err error) {
	err = h.change(func() error {
		if known, err := h.sums.knows(p); known || err != nil {
			return err
		}
		// The longest window comes last, because it marks the likes as known: see [summer.knows].
		for level := range likes.Windows {
			for i := range int(h.length(source) / h.length(level)) {
				c := p.count(level, i)
				if c.count == 0 {
					continue
				}
				if err := h.sums.set(level, p.Video, p.Start/h.length(level)+int64(i), c); err != nil {
					return err
				}
			}
		}
		added = true
		return h.evict()
	})
	return added, err
}

// Knows reports whether [History.AddPast] would leave the likes out.
func (h *History) Knows(p *Past) (bool, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.sums.knows(p)
}

// knows reports whether the history has a count of the video at the time of p. It asks the days, because each day
// records which of the longest windows it includes, and still does when those windows are dropped.
func (m *summer) knows(p *Past) (known bool, err error) {
	parts := m.length(days) / m.length(source)
	var day sum
	for n := p.From / m.length(source); n < p.To/m.length(source); n++ {
		if n == p.From/m.length(source) || n%parts == 0 {
			if day, err = m.day(p.Video, n/parts); err != nil {
				return false, err
			}
		}
		if day.has(int(n % parts)) {
			return true, nil
		}
	}
	// Next to a gap, the history may have short windows whose longest window never arrived, so that the day does not
	// show them. A short window that equals p's own does not count: a failed call of AddPast has left it, and this call
	// must finish that work.
	for level := 0; level < source && err == nil; level++ {
		begin, end := p.Start/m.length(level), (p.Start+m.length(source))/m.length(level)
		err = eachWindow(m.rows.row, level, p.Video, begin, end, func(n int64, c closedCount) {
			known = known || c != p.count(level, int(n-begin))
		})
	}
	return known, err
}

// day returns the sum of a video on day n.
func (m *summer) day(id likes.VideoID, n int64) (sum, error) {
	row, err := m.rows.row(period{days, n / perPeriod}, id)
	r := reader(keepFrom(row, days, byte(n%perPeriod)))
	if len(r.Rest) == 0 || r.Rest[0] != byte(n%perPeriod) {
		return sum{}, err
	}
	return r.entry(days), nil
}

// mostPastPeriods bounds the periods that a backfill adds to each level below hours. Every save writes the list of all
// periods, so years of minutes would make every save slow. The bounds keep at least eleven days of minutes, and over a
// year of ten-minute windows, which are needed for zones whose days begin within a UTC hour, such as India's.
var mostPastPeriods = [hours]int{512, 512, 2048}

// Footprint is the set of the periods of the shortest level in which a backfill has likes, by their numbers.
type Footprint map[int64]struct{}

// Add notes a like, at a time in Unix milliseconds.
func (f Footprint) Add(at int64, pane time.Duration) {
	f[at/pane.Milliseconds()/perPeriod] = struct{}{}
}

// MakeRoom prepares for a backfill that would add more periods than mostPastPeriods allows. In each such level, it
// drops all windows before the newest periods that fit, from the start of a UTC day. The backfill's older likes then go
// only into the longer levels.
//
// This drops the fleet's own old windows too. Skipping just those of the backfill would give wrong sums: a read takes a
// level to be complete after the instant up to which it is dropped, and would miss the skipped likes.
func (h *History) MakeRoom(f Footprint) {
	h.mu.Lock()
	defer h.mu.Unlock()
	defer h.publish()
	for level, most := range mostPastPeriods {
		var added []int64
		for n := range f {
			if p := (period{level, n / int64(likes.Windows[level].Panes)}); h.rows.periods[p] == nil {
				added = append(added, p.number)
			}
		}
		slices.Sort(added)
		added = slices.Compact(added)
		if len(added) > most {
			start := added[len(added)-most] * perPeriod * h.length(level)
			h.rows.dropBefore(level, start-start%h.length(days))
		}
	}
}

// DroppedBefore returns the instant before which even the days are dropped.
func (h *History) DroppedBefore() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return at(h.rows.dropped[days])
}
