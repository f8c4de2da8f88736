package history

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"distributed-counter/likes"
)

// A level is a length of windows in the history. The first levels are those of likes.Windows. UTC hours and days
// follow, which are sums of the final counts of the level 'source'.
const (
	source = len(likes.Windows) - 1 + iota
	hours
	days
	levels
)

// HasSums reports whether hours and days can be summed with panes of this length: no window may span two hours.
func HasSums(pane time.Duration) bool { return time.Hour%(likes.LongestWindow*pane) == 0 }

// sum is the count of an hour or a day. It knows which windows it includes, so it can take them in any order and
// any number of times, and does not depend on how long the history keeps them.
//
// Recomputing an hour from its windows would be simpler. But a flood of videos can evict the short windows, and would
// then damage the days too.
//
// Sums are those of UTC. Any other range, such as a local day, is put together from the longest stored windows that
// fit.
type sum struct {
	closedCount
	skipped int    // the number of zero bytes that are left out before the field 'parts'
	parts   []byte // a bit for each included window, counted from the start of the hour or day; no zeros at the end
}

func (s *sum) has(part int) bool {
	i := part/8 - s.skipped
	return i >= 0 && i < len(s.parts) && s.parts[i]&(1<<(part%8)) != 0
}

// last returns the newest included window, or -1.
func (s *sum) last() int {
	part := 8*(s.skipped+len(s.parts)) - 1
	for part >= 0 && !s.has(part) {
		part--
	}
	return part
}

// include adds the count of a window. If the window is included already, c replaces 'old', the count that the
// window had; if that is not known, old is nil, and nothing changes.
func (s *sum) include(part int, c closedCount, old *closedCount) {
	if s.has(part) {
		if old == nil {
			return
		}
		s.count, s.late, s.unlikes = s.count-old.count, s.late-old.late, s.unlikes-old.unlikes
	}
	if part < s.last() {
		c.total = s.total
	}
	s.add(c)
	first, end := part/8, part/8+1
	if len(s.parts) == 0 {
		s.skipped = first
	}
	first, end = min(first, s.skipped), max(end, s.skipped+len(s.parts))
	parts := make([]byte, end-first) // the old bytes belong to a row, which others may be reading
	copy(parts[s.skipped-first:], s.parts)
	parts[part/8-first] |= 1 << (part % 8)
	s.skipped, s.parts = first, parts
}

// add adds the count of a later window.
func (c *closedCount) add(later closedCount) {
	*c = closedCount{c.count + later.count, c.late + later.late, c.unlikes + later.unlikes, later.total}
}

// entry reads the next entry of a row. In the levels of sums, a closedCount is followed by the fields 'skipped' and
// 'parts', the latter with its length.
func (r *rowReader) entry(level int) sum {
	s := sum{closedCount: r.closedCount()}
	if level > source {
		s.skipped = int(r.Unsigned())
		size := min(r.Unsigned(), uint64(len(r.Rest)))
		s.parts, r.Rest = r.Rest[:size], r.Rest[size:]
	}
	return s
}

// changeSum returns a row in which the function 'by' has changed the sum with the given index.
func changeSum(row []byte, index byte, by func(*sum)) []byte {
	rest := keepFrom(row, hours, index)
	before, s := row[:len(row)-len(rest)], sum{}
	if len(rest) > 0 && rest[0] == index {
		r := reader(rest)
		s = r.entry(hours)
		rest = r.Rest
	}
	by(&s)
	var entry []byte
	if len(s.parts) > 0 {
		entry = binary.AppendUvarint(s.append(make([]byte, 0, 64), index), uint64(s.skipped))
		entry = append(binary.AppendUvarint(entry, uint64(len(s.parts))), s.parts...)
	}
	return slices.Concat(before, entry, rest)
}

// addToSums adds the count of window n of the level 'source' to its hour and its day. See [sum.include] for 'old'.
// The caller holds mu.
func (h *History) addToSums(id likes.VideoID, n int64, c closedCount, old *closedCount) error {
	if !HasSums(h.pane) {
		return nil
	}
	var before, after closedCount // of the day
	for level := hours; level < levels; level++ {
		parts := h.length(level) / h.length(source)
		if n/parts*h.length(level) < h.dropped[level] {
			continue
		}
		err := h.change(period{level, n / parts / perPeriod}, id, func(row []byte) []byte {
			return changeSum(row, byte(n/parts%perPeriod), func(s *sum) {
				before = s.closedCount
				s.include(int(n%parts), c, old)
				after = s.closedCount
			})
		})
		if err != nil {
			return err
		}
	}
	hour := n * h.length(source) / h.length(hours)
	if h.room.KeepsDays && hour*h.length(hours) < h.dropped[hours] {
		return h.addToSiteHour(hour, before, after)
	}
	return nil
}

// eraseWithin removes the windows that have ended by an instant from the sum that contains this instant. A sum
// cannot be taken apart, so it is made again from its later windows. If the history has dropped one of them, the
// level is no longer complete. The caller holds mu.
func (h *History) eraseWithin(level int, id likes.VideoID, until int64) error {
	n, parts := until/h.length(level), h.length(level)/h.length(source)
	first := int(until / h.length(source) % parts) // the first window that stays
	later := make(map[int]closedCount)
	err := h.each(h.row, source, id, n*parts+int64(first), (n+1)*parts, func(window int64, c closedCount) {
		later[int(window%parts)] = c
	})
	if err != nil {
		return err
	}
	return h.change(period{level, n / perPeriod}, id, func(row []byte) []byte {
		return changeSum(row, byte(n%perPeriod), func(s *sum) {
			if !s.keepFrom(first, later) {
				h.lost[level] = max(h.lost[level], (n+1)*h.length(level))
			}
		})
	})
}

// keepFrom removes the windows before 'first', given the counts of later ones. It reports whether it had all that
// it needed.
func (s *sum) keepFrom(first int, later map[int]closedCount) bool {
	kept, erased, whole := sum{}, false, true
	for part, last := 8*s.skipped, s.last(); part <= last; part++ {
		switch c, known := later[part]; {
		case !s.has(part):
		case part < first:
			erased = true
		case known:
			kept.include(part, c, nil)
		default:
			whole = false
		}
	}
	if erased {
		*s = kept
	}
	return whole || !erased
}

// SumOldRows makes the hours and days of a store of format 1, which has none.
func (h *History) SumOldRows() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lost[hours], h.lost[days] = h.dropped[source], h.dropped[source]
	for _, p := range h.periodsOf(source) {
		var failed error
		err := h.scan(p, h.unsavedRows(p), func(id likes.VideoID, row []byte) {
			eachCount(row, source, func(i byte, c closedCount) {
				if failed == nil {
					failed = h.addToSums(id, p.number*perPeriod+int64(i), c, nil)
				}
			})
		})
		if err = cmp.Or(err, failed); err != nil {
			return err
		}
	}
	return h.makeRoom()
}
