package history

import (
	"encoding/binary"
	"slices"
)

// sum is the count of an hour or a day. A bitmap records which windows it includes. So it can take them in any order
// and any number of times, and does not depend on how long the history keeps them.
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

// first returns the oldest included window.
func (s *sum) first() int {
	part := 8 * s.skipped
	for last := s.last(); part < last && !s.has(part); {
		part++
	}
	return part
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
		c.total = s.total // a sum has the total of its newest window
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

// keepFrom removes the windows before 'first' from the sum, by adding it up again from the counts of the later ones. It
// reports false if 'later' lacks a window that it needed, so that the sum is now too low.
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
