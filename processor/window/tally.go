package window

import (
	"math"
	"sort"
	"unsafe"

	"distributed-counter/likes"
)

// tally holds the unpublished likes of one video. A counter may have a million tallies, so a tally has room only
// for the usual case: an id no longer than a UUID, and plain likes in at most two panes. Everything else is in
// the tally's [details].
type tally struct {
	short  [shortID]byte // the id, if it fits
	length uint8         // length of the id in the field short; 0 if the id is in the details
	wide   bool          // the counts are in the details, and the field small is unused
	idle   bool          // the tally is in tallies.idle
	rank   uint8         // the highest queue in which the video waits, see runningQueues; 0 if it does not wait
	queued uint32        // bit r is set if the tally is in the queue of rank r
	unsent uint32        // likes and unlikes that no running count has included yet, up to maxUnsent

	small   [2]smallCount // in ascending order of panes; unused elements come last, and have no likes
	details *details      // nil for most videos
}

// shortID is the length of the longest id that fits into a tally. It is the length of a UUID.
const shortID = 36

// smallCount is a video's count in one pane. It cannot hold late likes, unlikes, or numbers beyond 32 bits.
type smallCount struct{ pane, likes uint32 }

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
func (t *tally) hasCounts() bool { return t.wide || t.small[0].likes > 0 }

// panes returns the video's unpublished counts. The result may point into the buffer.
func (t *tally) panes(buffer *[2]paneCount) paneCounts {
	if t.wide {
		return t.details.panes
	}
	for i, s := range t.small {
		if s.likes == 0 {
			return buffer[:i]
		}
		buffer[i] = paneCount{likes.Pane(s.pane), Count{Likes: uint64(s.likes)}}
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

// addSmall adds a count to the field small, and reports whether the count fits there. If it does not fit, the
// tally is unchanged. The result first is true if the video had no count in pane p before.
func (t *tally) addSmall(p likes.Pane, c Count) (first, fits bool) {
	if t.wide || c.Late|c.Unlikes != 0 || uint64(p) > math.MaxUint32 {
		return false, false
	}
	pane, s := uint32(p), &t.small[0]
	if s.likes > 0 && s.pane != pane {
		s = &t.small[1]
	}
	first = s.likes == 0
	if !first && s.pane != pane || c.Likes > uint64(math.MaxUint32-s.likes) {
		return false, false
	}
	*s = smallCount{pane, s.likes + uint32(c.Likes)}
	if pane < t.small[0].pane {
		t.small[0], t.small[1] = t.small[1], t.small[0]
	}
	return first, true
}

// dropSmall removes the count in pane p from the field small.
func (t *tally) dropSmall(p likes.Pane) {
	switch p {
	case likes.Pane(t.small[0].pane):
		t.small = [2]smallCount{t.small[1]}
	case likes.Pane(t.small[1].pane):
		t.small[1] = smallCount{}
	}
}

// paneCounts holds a video's counts, in ascending order of their panes.
type paneCounts []paneCount

type paneCount struct {
	pane likes.Pane
	Count
}

// search returns the number of counts before pane p, and reports whether p itself has a count.
func (all paneCounts) search(p likes.Pane) (i int, found bool) {
	if len(all) > 0 && all[0].pane < p { // rarely true, since the oldest pane is published first
		i = sort.Search(len(all), func(i int) bool { return all[i].pane >= p })
	}
	return i, i < len(all) && all[i].pane == p
}

// add adds a count to a pane, and reports whether the pane had no count before.
func (all *paneCounts) add(p likes.Pane, c Count) (first bool) {
	s := *all
	i := len(s)
	for i > 0 && s[i-1].pane > p {
		i--
	}
	if i > 0 && s[i-1].pane == p {
		s[i-1].add(c)
		return false
	}
	s = append(s, paneCount{})
	copy(s[i+1:], s[i:])
	s[i] = paneCount{p, c}
	*all = s
	return true
}

// drop removes the count in pane p, and reports whether there was one.
func (all *paneCounts) drop(p likes.Pane) bool {
	s := *all
	i, found := s.search(p)
	switch {
	case !found:
	case i == 0 && len(s) > manyPanes:
		*all = s[1:]
	default:
		*all = append(s[:i], s[i+1:]...) // in place, so that the array can be used again
	}
	return found
}

// If a video has more than manyPanes counts, [paneCounts.drop] removes the first count without moving the rest.
// Counts are dropped one by one, and it would take long to move very many remaining counts at each drop.
const manyPanes = 16
