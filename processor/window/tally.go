package window

import (
	"math"
	"sort"
	"unsafe"

	"distributed-counter/likes"
)

// tally holds the unpublished likes of one video. A counter may have a million tallies, so a tally has room only
// for the usual case: an id no longer than a UUID, and likes or unlikes of one kind in at most two panes. The rest
// is in the tally's [details]. A tally takes 64 bytes, which is one cache line.
//
// A plain list of likes without an index would be smaller, but could give no running counts. An array for each field
// could not shrink after a burst.
type tally struct {
	short  [shortID]byte // the id, if it fits
	length uint8         // length of the id in the field short; 0 if the id is in the details
	kind   likes.Kind    // of all likes in the field small, or wideKind
	idle   bool          // the tally is in tallies.idle
	rank   uint8         // highest rank of the runningQueues in which the video waits, or 0
	queued uint16        // bit r is set if the tally is in the queue of rank r
	unsent uint16        // likes and unlikes that no running count has included, up to maxUnsent; 0 unless it waits

	small   smallCounts
	details *details // nil for most videos
}

const (
	// takenBack is added to a tally's kind if its field small has unlikes in place of likes.
	takenBack likes.Kind = 1 << 7
	// wideKind says that a tally is wide: its counts are in its details, and its field small is unused.
	wideKind likes.Kind = math.MaxUint8
)

func (t *tally) wide() bool { return t.kind == wideKind }

// shortID is the length of the longest id that fits into a tally. It is the length of a UUID.
const shortID = 36

// smallCounts holds a video's likes in up to two panes, in ascending order of the panes. An element
// is unused if its likes are 0, and unused elements come last.
type smallCounts struct {
	panes [2]uint32
	likes [2]uint16
}

// details holds the parts of a video that do not fit into its tally.
type details struct {
	id    string     // set only if the id is longer than shortID
	panes paneCounts // used only while the tally is wide

	// published is a copy of the video's state in the store. The copy saves a look-up. It is valid only if the
	// field known equals the counter's epoch.
	known     uint64
	published Video
}

// id returns the video's id. The string is valid until the tally is forgotten.
func (t *tally) id() string {
	if t.length == 0 {
		return t.details.id
	}
	return unsafe.String(&t.short[0], t.length)
}

// hasCounts reports whether the video has unpublished likes or unlikes.
func (t *tally) hasCounts() bool { return t.wide() || t.small.likes[0] > 0 }

// panes returns the video's unpublished counts. The result may point into the buffer.
func (t *tally) panes(buffer *[2]paneCount) paneCounts {
	if t.wide() {
		return t.details.panes
	}
	for i, n := range t.small.likes {
		if n == 0 {
			return buffer[:i]
		}
		buffer[i].pane = likes.Pane(t.small.panes[i])
		buffer[i].Count, buffer[i].shift = countOf(t.kind, uint64(n))
	}
	return buffer[:]
}

// in returns the count in pane p, or zero if there is none.
func (t *tally) in(p likes.Pane) Count {
	var buffer [2]paneCount
	all := t.panes(&buffer)
	if i, found := all.search(p); found {
		return all[i].Count
	}
	return Count{}
}

// addSmall adds a count to pane p in the field small, and reports whether the count fits. If it does not fit, nothing
// changes. The result named first is true if pane p had no count before.
func (t *tally) addSmall(p likes.Pane, c Count, by shift) (first, fits bool) {
	kind, n := kindOf(c, by)
	if n == 0 || kind != t.kind && t.hasCounts() {
		return false, false
	}
	if first, fits = t.small.add(p, n); fits {
		t.kind = kind
	}
	return first, fits
}

// countOf returns what n likes of a tally's kind add.
func countOf(kind likes.Kind, n uint64) (Count, shift) {
	if kind&takenBack != 0 {
		return Count{Unlikes: n}.split(kind &^ takenBack)
	}
	return Count{Likes: n}.split(kind)
}

// kindOf undoes [countOf]. If that is impossible, as with late likes, n is 0.
func kindOf(c Count, by shift) (kind likes.Kind, n uint64) {
	if c.Late|c.Unlikes == 0 && by == (shift{}) {
		return likes.Other, c.Likes
	}
	var sign likes.Kind
	if n = max(c.Unlikes, uint64(max(by.share, -by.share))); c.Unlikes > 0 || by.share < 0 {
		sign = takenBack
	}
	for kind := range likes.Moved + 1 {
		if sameCount, sameBy := countOf(kind|sign, n); sameCount == c && sameBy == by {
			return kind | sign, n
		}
	}
	return 0, 0
}

// add is like [tally.addSmall], for n likes.
func (s *smallCounts) add(p likes.Pane, n uint64) (first, fits bool) {
	if uint64(p) > math.MaxUint32 {
		return false, false
	}
	pane, i := uint32(p), 0
	if s.likes[0] > 0 && s.panes[0] != pane {
		i = 1
	}
	first = s.likes[i] == 0
	if !first && s.panes[i] != pane || n > uint64(math.MaxUint16-s.likes[i]) {
		return false, false
	}
	s.panes[i] = pane
	s.likes[i] += uint16(n)
	if pane < s.panes[0] {
		s.panes[0], s.panes[1] = s.panes[1], s.panes[0]
		s.likes[0], s.likes[1] = s.likes[1], s.likes[0]
	}
	return first, true
}

// dropOldest removes the count of the oldest pane.
func (s *smallCounts) dropOldest() {
	*s = smallCounts{[2]uint32{s.panes[1]}, [2]uint16{s.likes[1]}}
}

// paneCounts holds a video's counts, in ascending order of their panes.
type paneCounts []paneCount

type paneCount struct {
	pane  likes.Pane
	Count // zero if the pane has only likes that count in no window
	shift
}

// search returns the number of counts before pane p, and reports whether p itself has a count.
func (all paneCounts) search(p likes.Pane) (i int, found bool) {
	if len(all) > 0 && all[0].pane < p { // rarely true: p is usually the oldest pane, which is published first
		i = sort.Search(len(all), func(i int) bool { return all[i].pane >= p })
	}
	return i, i < len(all) && all[i].pane == p
}

// add adds a count to a pane, and reports whether the pane had no count before.
func (all *paneCounts) add(p likes.Pane, c Count, by shift) (first bool) {
	s := *all
	i := len(s)
	for i > 0 && s[i-1].pane > p {
		i--
	}
	if i > 0 && s[i-1].pane == p {
		s[i-1].add(c)
		s[i-1].shift = shift{s[i-1].share + by.share, s[i-1].imported + by.imported}
		return false
	}
	s = append(s, paneCount{})
	copy(s[i+1:], s[i:])
	s[i] = paneCount{p, c, by}
	*all = s
	return true
}

// dropOldest removes the count of the oldest pane.
func (all *paneCounts) dropOldest() {
	if s := *all; len(s) > manyPanes {
		*all = s[1:]
	} else {
		*all = append(s[:0], s[1:]...) // in place, so that the array can be used again
	}
}

// If a video has more than manyPanes counts, [paneCounts.dropOldest] removes the first count without moving the rest.
// Counts are dropped one by one, so moving all remaining counts at each drop would be slow for a long list.
const manyPanes = 16
