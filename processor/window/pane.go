package window

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sort"

	"distributed-counter/likes"
)

// openPanes holds the panes with unpublished likes. There can be very many: if one ingestion
// partition is read long after the others, months of panes stay open. So a publication must
// find its panes without a search through all open panes.
type openPanes struct {
	byNumber []*pane // ascending
	// byAge has the panes in the order in which they got their first like. Published
	// panes may stay in it for a while, see removeBefore.
	byAge []*pane
}

// search returns how many panes have a number below the given one.
func (o *openPanes) search(number likes.Pane) int {
	n := len(o.byNumber)
	if n > 0 && o.byNumber[n-1].number < number {
		return n // a new pane is usually the newest
	}
	return sort.Search(n, func(i int) bool { return o.byNumber[i].number >= number })
}

// find returns the pane with the given number, or nil.
func (o *openPanes) find(number likes.Pane) *pane {
	if i := o.search(number); i < len(o.byNumber) && o.byNumber[i].number == number {
		return o.byNumber[i]
	}
	return nil
}

// add adds a pane, which must be new.
func (o *openPanes) add(p *pane) {
	o.byNumber = slices.Insert(o.byNumber, o.search(p.number), p)
	o.byAge = append(o.byAge, p)
}

// removeBefore removes the panes whose numbers are below the given one, and returns them.
func (o *openPanes) removeBefore(number likes.Pane) []*pane {
	n := o.search(number)
	removed := slices.Clone(o.byNumber[:n])
	clear(o.byNumber[:n]) // so that the garbage collector can free the removed panes
	o.byNumber = o.byNumber[n:]
	published := func(p *pane) bool { return p.number < number }
	for len(o.byAge) > 0 && published(o.byAge[0]) {
		o.byAge[0] = nil
		o.byAge = o.byAge[1:]
	}
	if len(o.byAge) > 2*len(o.byNumber) {
		o.byAge = slices.DeleteFunc(o.byAge, published)
	}
	return removed
}

// oldest looks at the panes with the given number or a higher one, and returns the pane that was the first to get a
// like. It returns nil if there is no such pane.
func (o *openPanes) oldest(number likes.Pane) *pane {
	for _, p := range o.byAge {
		if p.number >= number {
			return p
		}
	}
	return nil
}

// pane holds the videos that have unpublished likes in one pane.
type pane struct {
	number likes.Pane
	// from is the offset of the first record that has an unpublished count for this
	// pane. If the counter holds only a [part] of the videos, that count may belong to a video outside the part. A
	// replay that begins at this offset finds all unpublished counts of the pane.
	from int64
	at   Progress // the progress before that record

	videos []*tally // those that are not packed
	sorted int      // how many of the first videos are in the order of their ids
}

func (p *pane) add(t *tally) { p.videos = append(p.videos, t) }

// ordered returns the videos in the order of their ids' bytes. It sorts only those that were added since the last call.
// A pane that is due gets no more videos, apart from those that are unpacked.
func (p *pane) ordered() []*tally {
	// The first eight bytes of an id decide most comparisons. Keeping them
	// as an integer next to the pointer saves a memory access to the id.
	type key struct {
		head uint64
		t    *tally
	}
	keys := make([]key, len(p.videos)-p.sorted)
	for i, t := range p.videos[p.sorted:] {
		keys[i] = key{head(t.id()), t}
	}
	slices.SortFunc(keys, func(a, b key) int {
		if a.head != b.head {
			return cmp.Compare(a.head, b.head)
		}
		return cmp.Compare(a.t.id(), b.t.id())
	})
	old := p.videos[:p.sorted] // those that have not moved to their new places yet
	for i, k := range slices.Backward(keys) {
		at := len(old)
		if at > 0 && old[at-1].id() > k.t.id() {
			at = sort.Search(at, func(j int) bool { return old[j].id() > k.t.id() })
			copy(p.videos[at+i+1:], old[at:])
		}
		p.videos[at+i], old = k.t, old[:at]
	}
	p.sorted = len(p.videos)
	return p.videos
}

func head(id string) uint64 {
	var b [8]byte
	copy(b[:], id)
	return binary.BigEndian.Uint64(b[:])
}

// upTo removes from the pane all videos up to and including the given id, and
// returns them.
func (p *pane) upTo(last string) []*tally {
	videos := p.ordered()
	n := sort.Search(len(videos), func(i int) bool { return videos[i].id() > last })
	p.videos, p.sorted = videos[n:], len(videos)-n
	return videos[:n]
}
