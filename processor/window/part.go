package window

import (
	"slices"
	"strings"

	"distributed-counter/likes"
)

// The open panes may have more videos than there is memory for, even packed. Then they are counted in parts, each
// of which is a range of ids. A partial counter folds the repartition topic from the position's replay
// offset like any counter, but holds only the videos of its range. It publishes the counts that these videos
// have in the first due pane. That pane is then partly published, and the position's cursor is the last id
// of the range. The next counter goes on from that position, with all remaining videos or with another part
// of them. So any number of videos can be counted with limited memory, but the topic is read several times.
//
// That takes a reading for each pane, and after an outage thousands may be open. So a counter with many panes first
// leaves out the later half of them, and publishes the earlier ones in one reading. It cannot know the videos' totals,
// so it has no running counts. Its positions ask for all of those to be sent again.

// part is the range of ids and of panes that a counter holds. The zero part has all.
type part struct {
	limited bool
	after   string // exclusive; the cursor of the position at which the counter began
	last    string // inclusive; "" means no end
	done    bool   // the part's counts in the first due pane, or in all its panes, are published

	cut    bool       // the part lacks the later panes
	before likes.Pane // the first of those
}

func (p *part) has(id []byte) bool {
	return !p.limited || string(id) > p.after && (p.last == "" || string(id) <= p.last)
}

func (p *part) lacks(pane likes.Pane) bool { return p.cut && pane >= p.before }

// heldPanes returns the open panes whose counts the counter holds.
func (c *Counter) heldPanes() []*pane {
	if c.part.cut {
		return c.panes.byNumber[:c.panes.search(c.part.before)]
	}
	return c.panes.byNumber
}

// Partial reports whether the counter holds only a part of the videos or of the panes. Such a
// counter has no running counts of the videos outside its part.
func (c *Counter) Partial() bool { return c.part.limited || c.part.cut }

// LacksPanes reports whether the counter holds only the earlier panes, and so has no running counts at all.
func (c *Counter) LacksPanes() bool { return c.part.cut }

// Limit sets the memory, in bytes, at which the counter is full. The value 0 means no limit.
func (c *Counter) Limit(bytes int) { c.videos.setLimit(bytes) }

// Full reports whether the counter has reached its limit, or has published its
// part. Then it needs [Counter.Pack].
func (c *Counter) Full() bool { return c.part.done || c.videos.full() }

// Memory returns how many bytes the counter's videos and their counts take.
func (c *Counter) Memory() int { return c.videos.memory() }

// Successor returns a new counter that continues at the position of c. Pack must have failed. The new counter
// starts to fold at [Position.Replay] again. If the videos of c cannot be divided, Successor returns nil, and c goes on
// without a limit. Successor must not be called between Plan and Apply.
func (c *Counter) Successor() *Counter {
	next := NewCounter(c.pos)
	rest := part{limited: true, after: c.pos.Cursor, cut: c.part.cut, before: c.part.before}
	switch held := c.heldPanes(); {
	case c.part.done && c.pos.Cursor == "":
	case c.part.done:
		// A partial counter skips the ids up to the cursor, so it needs less memory than a counter of all ids.
		next.part = rest
	case len(held) > mostPackedPanes:
		next.part = c.part
		next.part.cut, next.part.before = true, held[len(held)/2].number
	default:
		last, ok := c.split()
		if !ok {
			c.Limit(0)
			return nil
		}
		rest.last = last
		next.part = rest
	}
	next.Limit(c.videos.limit)
	return next
}

// split returns the last id of a new part that is smaller than the counter's current one. The
// new part gets about half of the videos that have unpublished likes and come after the cursor.
// split returns false if a new part could not hold fewer videos than the counter holds now.
func (c *Counter) split() (last string, ok bool) {
	var ids []string
	for _, s := range c.videos.byID.slots {
		if s.t != nil && s.t.hasCounts() && s.t.id() > c.pos.Cursor {
			ids = append(ids, s.t.id())
		}
	}
	ids = c.videos.packed.appendSample(ids, c.pos.Cursor)
	slices.Sort(ids)
	if ids = slices.Compact(ids); len(ids) < 2 {
		return c.part.last, c.pos.Cursor > c.part.after // the same part, without the videos up to the cursor
	}
	return strings.Clone(ids[len(ids)/2-1]), true
}
