package window

import (
	"hash/maphash"
	"maps"
	"math"

	"distributed-counter/likes"
)

// A Combiner can hold its watermark back, while likes with earlier times are still expected behind the records that it
// reads. Its commits then carry the held watermark, in their batches and in their position. So a successor sees that
// the panes are still open, and can go on with the hold.
//
// COUNT keeps all open panes in memory. If they do not fit, it reads the repartition topic several times for each pane.
// So the Combiner estimates what it has sent into the held panes, and its caller ends the hold in time.

// notHeld is the limit of a watermark that is not held.
const notHeld = math.MaxInt64

// heldPanes estimates the memory that COUNT needs for the sums in held panes. It errs on the high side.
type heldPanes struct {
	bytes  map[likes.Pane]int
	total  int
	newest map[uint64]likes.Pane // by the hash of a video's id: its newest held pane, which is charged for the video
}

// What COUNT needs at most for one video, apart from a long id, and for its count in one pane. An index has up to three
// slots of two words for each video, and a video's details begin with room for four counts.
const (
	heldVideoBytes = videoBytes + 48 + detailsBytes + 2*wideBytes
	heldCountBytes = countBytes + wideBytes
)

// Hold keeps the watermark of later commits at or before ms, in milliseconds since the epoch. A later call may raise
// that limit. It must not lie before the watermark of the last commit.
func (c *Combiner) Hold(ms int64) {
	c.limit = ms
	if c.held == nil {
		c.held = &heldPanes{bytes: make(map[likes.Pane]int), newest: make(map[uint64]likes.Pane)}
	}
}

// Release ends a hold.
func (c *Combiner) Release() { c.limit, c.held = notHeld, nil }

// HeldBytes estimates the memory that all tasks of COUNT together need for the committed sums of the panes that this
// Combiner holds open. It is 0 without a hold.
func (c *Combiner) HeldBytes() int {
	if c.held == nil {
		return 0
	}
	return c.held.total
}

// sending returns the watermark that a commit would carry, before the grace is subtracted.
func (c *Combiner) sending() int64 { return min(c.pos.Watermark, c.limit) }

// chargeHeld adds the sums of a commit to the held panes, and drops the panes that the commit closes.
func (c *Combiner) chargeHeld() {
	h := c.held
	open := likes.PaneOf(c.sending()-c.cfg.Grace.Milliseconds(), c.pos.Pane)
	if c.passed(c.sent, c.sending()) {
		h.dropBefore(open)
	}
	for at, s := range c.sums.all() {
		if at.pane >= open {
			id := c.videos.id(s.id)
			h.add(maphash.Bytes(c.videos.seed, id), len(id), at.pane)
		}
	}
}

func (h *heldPanes) add(video uint64, idBytes int, p likes.Pane) {
	size := heldVideoBytes + idBytes
	switch newest, known := h.newest[video]; {
	case !known:
		h.newest[video] = p
		h.charge(p, size+heldCountBytes)
	case p > newest:
		h.newest[video] = p
		h.charge(newest, -size)
		h.charge(p, size+heldCountBytes)
	case p < newest:
		h.charge(p, heldCountBytes) // too much, if the video has a count there already
	}
}

func (h *heldPanes) charge(p likes.Pane, bytes int) {
	h.bytes[p] += bytes
	h.total += bytes
}

func (h *heldPanes) dropBefore(open likes.Pane) {
	for p, bytes := range h.bytes {
		if p < open {
			h.total -= bytes
			delete(h.bytes, p)
		}
	}
	maps.DeleteFunc(h.newest, func(_ uint64, newest likes.Pane) bool { return newest < open })
}
