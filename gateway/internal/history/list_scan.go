package history

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

// A local day is made of hours, whose rows are 24 times as many as those of UTC days. So the scan of a list reads the
// rows of days first. A day's bitmap says when its likes came, and usually all came within one of the sums that are
// wanted. Only for the other days does the scan read the video's shorter windows.

// listScan adds up the counts of a list's videos, both for each of several covers and for each video.
type listScan struct {
	scale
	ids    []likes.VideoID // in order
	covers []calendar.Cover
	sums   []closedCount // for each cover; their totals mean nothing
	videos []listed      // for each id
}

// listed is what a scan knows of one video.
type listed struct {
	closedCount
	newest int64 // the start of the window that the total is from
	// divided has a bit for each day of the current period of days whose count has to come from shorter windows.
	divided uint32
}

// reading says what a scan takes from the rows of one period. Its arrays have an element for each window.
type reading struct {
	period
	cover [perPeriod]int // 1 + the index of the cover that has the window, or 0
	// day is the bit in [listed.divided] without which the window is passed over. It is 0 if every video needs it.
	day [perPeriod]uint32
	// parts are those of a day that belong to covers. Only a period of days has them.
	parts [perPeriod][]dayPart
}

// dayPart is a run of bits in the bitmap of a day that belongs to one cover.
type dayPart struct{ first, end, cover int }

// scanList adds up a list in the covers that 'plan' chooses, which must be in order and must not overlap. It begins
// again if windows that it needs are dropped meanwhile. It needs [HasSums].
func (h *History) scanList(
	ctx context.Context, list Section, now time.Time, plan func(*calendar.Stock) []calendar.Cover,
) (*listScan, error) {
	ids := slices.Collect(list.IDs())
	for {
		wholeDays, stock := h.wholeDaysSince(), h.stock(anyVideo, now)
		s := &listScan{scale: h.scale, ids: ids, covers: plan(&stock), videos: make([]listed, len(ids))}
		s.sums = make([]closedCount, len(s.covers))
		if err := s.run(ctx, h.readingsOf(s.covers, &stock, wholeDays), h.pick); err != nil {
			return nil, err
		}
		before := stock.Levels
		stock.Levels = h.stock(anyVideo, now).Levels
		intact := slices.Equal(before, stock.Levels) || slices.EqualFunc(s.covers, plan(&stock), sameCover)
		if intact && wholeDays == h.wholeDaysSince() {
			return s, nil
		}
	}
}

func sameCover(a, b calendar.Cover) bool {
	return a.Since == b.Since && slices.Equal(a.Pieces, b.Pieces)
}

// wholeDaysSince returns the instant from which on each day has all counts that its hours have, in ms.
func (h *History) wholeDaysSince() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return max(h.rows.dropped[days], h.sums.lost[days])
}

// readingsOf returns what must be read for some covers. Each period of days is followed by the shorter ones within it.
func (h *History) readingsOf(covers []calendar.Cover, stock *calendar.Stock, wholeDays int64) []*reading {
	all := make(map[period]*reading)
	of := func(p period) *reading {
		if all[p] == nil {
			all[p] = &reading{period: p}
		}
		return all[p]
	}
	day, bit := h.length(days), h.length(source)
	for i, cover := range covers {
		for _, piece := range cover.Pieces {
			h.mu.Lock()
			periods := h.periodsIn(piece)
			h.mu.Unlock()
			length := h.length(piece.Level)
			for _, p := range periods {
				r := of(p)
				for start := max(piece.From, h.start(p)); start < min(piece.To, h.end(p)); start += length {
					window, n := start/length%perPeriod, start/day
					r.cover[window] = i + 1
					isInDay := p.level == source || p.level == hours
					if isInDay && n*day >= wholeDays && start >= stock.Levels[p.level].Dropped {
						r.day[window] = 1 << (n % perPeriod)
						part := dayPart{first: int(start % day / bit), end: int((start%day + length) / bit), cover: i}
						of(period{days, n / perPeriod}).addPart(n%perPeriod, part)
					}
				}
			}
		}
	}
	return slices.SortedFunc(maps.Values(all), func(a, b *reading) int {
		return cmp.Or(cmp.Compare(h.start(a.period), h.start(b.period)), cmp.Compare(b.level, a.level))
	})
}

// addPart appends a part to those of a day, or lengthens the last one.
func (r *reading) addPart(day int64, next dayPart) {
	parts := r.parts[day]
	if last := len(parts) - 1; last >= 0 && parts[last].cover == next.cover && parts[last].end == next.first {
		parts[last].end = next.end
		return
	}
	r.parts[day] = append(parts, next)
}

// coverOfDay returns the cover that has all windows of a day's count, if there is one.
func coverOfDay(parts []dayPart, day *sum) (cover int, found bool) {
	first, last := day.first(), day.last()
	for _, part := range parts {
		if last < part.end {
			return part.cover, first >= part.first
		}
	}
	return 0, false
}

// needs returns the bits of the days for which a video's row must be read, or reports that every row must.
func (r *reading) needs() (divided uint32, all bool) {
	for window, cover := range r.cover {
		divided |= r.day[window]
		all = all || cover > 0 && r.day[window] == 0
	}
	return divided, all || r.level == days
}

// picker calls the function 'use' with the rows that some videos have in a period, and with the indexes of their ids.
type picker func(p period, ids []likes.VideoID, use func(i int, row []byte)) error

func (s *listScan) run(ctx context.Context, readings []*reading, pick picker) error {
	var ids []likes.VideoID
	var indexes []int
	for _, r := range readings {
		if err := ctx.Err(); err != nil {
			return err
		}
		divided, all := r.needs()
		ids, indexes = ids[:0], indexes[:0]
		for i := range s.videos {
			if r.level == days {
				s.videos[i].divided = 0
			}
			if all || s.videos[i].divided&divided != 0 {
				ids = append(ids, s.ids[i])
				indexes = append(indexes, i)
			}
		}
		if err := pick(r.period, ids, func(i int, row []byte) { s.take(r, &s.videos[indexes[i]], row) }); err != nil {
			return err
		}
	}
	return nil
}

// take adds what a reading wants of a video's row.
func (s *listScan) take(r *reading, v *listed, row []byte) {
	start, length := s.start(r.period), s.length(r.level)
	for rest := reader(row); len(rest.Rest) > 0; {
		window := rest.Rest[0] % perPeriod
		entry := rest.entry(r.level)
		cover, wanted := r.cover[window]-1, r.cover[window] > 0
		switch {
		case len(r.parts[window]) > 0:
			if cover, wanted = coverOfDay(r.parts[window], &entry); !wanted {
				v.divided |= 1 << window
			}
		case r.day[window] != 0:
			wanted = v.divided&r.day[window] != 0
		}
		if wanted {
			s.sums[cover].add(entry.closedCount)
			v.include(entry.closedCount, start+int64(window)*length)
		}
	}
}

// include adds the count of a window. The windows may come in any order.
func (v *listed) include(c closedCount, start int64) {
	if start < v.newest {
		c.total = v.total
	}
	v.add(c)
	v.newest = max(v.newest, start)
}

// finals returns the sum of each video that has any count, in the order of their ids.
func (s *listScan) finals(from, to int64) (all []likes.Final) {
	for i, v := range s.videos {
		if v.closedCount != (closedCount{}) {
			all = append(all, v.final(s.ids[i], from, to))
		}
	}
	return all
}
