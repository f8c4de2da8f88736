package window

import (
	"slices"
	"sort"
)

// A tally is quick to change, but takes over 100 bytes, and over 300 if it is wide. An import brings a million videos,
// and most get nothing more until their pane is published. So a counter that is full packs its videos: it moves their
// counts into the sorted blocks of a [packedPane], and forgets their tallies.
//
// A video has either a tally or packed counts, never both. It is unpacked when it gets another like, and just before
// its running counts are taken or its pane is published. So all counting is done on tallies, and no count depends on
// whether, or when, a video was packed.
//
// Sending the sums of imported pairs straight to the store would not do: a position would have to say which of them
// are applied, and many clicked videos would still not fit.

// mostPackedPanes is the number of open panes beyond which nothing is packed. A video is looked for in each packed
// pane, and with counts in many panes, it would be dear to unpack for each like.
const mostPackedPanes = 8

// Pack makes room in a counter that is full, and reports whether an eighth of its memory is free afterwards. If not,
// its [Counter.Successor] should take over. Pack must not be called between Plan and Apply.
func (c *Counter) Pack() bool {
	if c.part.done || len(c.heldPanes()) > mostPackedPanes {
		return false
	}
	c.taken.End()
	enough := c.videos.limit - c.videos.limit/8
	c.pack(func(t *tally) bool { return t.rank > 0 }) // a packed video would lose its place in the queues
	if c.Memory() > enough {
		c.pack(func(*tally) bool { return false })
	}
	return c.Memory() <= enough
}

// pack packs all videos but those that stay.
func (c *Counter) pack(stays func(*tally) bool) {
	for _, p := range c.heldPanes() {
		var kept, leaving []*tally
		for _, t := range p.ordered() {
			if stays(t) {
				kept = append(kept, t)
			} else {
				leaving = append(leaving, t)
			}
		}
		if len(leaving) == 0 {
			continue
		}
		packed := c.videos.packed.find(p.number)
		if packed == nil {
			packed = &packedPane{number: p.number}
			c.videos.packed = append(c.videos.packed, packed)
		}
		packed.add(leaving)
		p.videos, p.sorted = kept, len(kept)
	}
	c.videos.keepOnly(stays)
	if c.videos.packed.waiting() {
		c.queues.noteMissing()
	}
	c.queues.compact()
}

// tallyOf returns the tally of a video. If there is none, it makes one, and moves the video's packed counts into it.
func (c *Counter) tallyOf(hash uint64, id []byte) *tally {
	t := c.videos.byID.find(hash, id)
	if t == nil {
		t = c.videos.create(hash, id)
		if len(c.videos.packed) > 0 {
			c.moveCounts(t)
		}
	}
	return t
}

// moveCounts moves the packed counts of a video, if it has any, into its new tally.
func (c *Counter) moveCounts(t *tally) {
	var buffer idBuffer
	key := appendKey(buffer[:0], t.id())
	for _, p := range c.videos.packed {
		e, b := p.find(t.id(), key)
		if e == nil {
			continue
		}
		n := e.count(p.number)
		c.videos.add(t, n.pane, n.Count, n.shift)
		c.panes.find(n.pane).add(t)
		if e.waits() {
			c.queues.addLast(t)
		}
		p.remove(e, b)
	}
}

// unpack gives the video of an entry a tally.
func (c *Counter) unpack(e entry) {
	var buffer idBuffer
	id := e.id(&buffer)
	c.moveCounts(c.videos.create(c.videos.byID.hash(id), id))
}

// atOnce returns how many of n videos may be unpacked at once. Their tallies get the eighth that Pack has freed.
func (c *Counter) atOnce(n int) int {
	if c.videos.limit == 0 {
		return n
	}
	return min(n, 1+c.videos.limit/8/(videoBytes+detailsBytes+wideBytes))
}

// unpackFirst sees to it that the first n videos of a pane have tallies, or as many as there is room for. It returns
// the least id of the pane that is still packed, or "".
func (c *Counter) unpackFirst(p *pane, n int) string {
	packed := c.videos.packed.find(p.number)
	if packed == nil || packed.first() == nil {
		return ""
	}
	var buffer idBuffer
	first, videos := string(packed.first().id(&buffer)), p.ordered()
	n = c.atOnce(n) - sort.Search(len(videos), func(i int) bool { return videos[i].id() > first })
	for e := packed.first(); e != nil; e = packed.first() {
		if n--; n < 0 {
			return string(e.id(&buffer))
		}
		c.unpack(e)
	}
	return ""
}

// unpackWaiting unpacks videos that wait for their running counts, until up to n wait in the last queue.
func (c *Counter) unpackWaiting(n int) {
	for _, p := range c.videos.packed {
		for p.waiting > 0 && len(c.queues.queues[lastRank].tallies) < c.atOnce(n) {
			c.unpack(p.firstWaiting())
		}
	}
}

// dropPacked removes the packed counts that the counter's position covers.
func (c *Counter) dropPacked() {
	c.videos.packed = slices.DeleteFunc(c.videos.packed, func(p *packedPane) bool { return p.number < c.pos.Published })
	if p := c.videos.packed.find(c.pos.Published); p != nil {
		var buffer idBuffer
		for e := p.first(); e != nil && string(e.id(&buffer)) <= c.pos.Cursor; e = p.first() {
			p.remove(e, &p.blocks[p.filledAt])
		}
	}
}
