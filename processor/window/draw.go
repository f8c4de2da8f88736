package window

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"distributed-counter/likes"
)

// String returns the counter's state for tests and debugging: its position,
// the progress of its ingestion partitions, and the unpublished counts.
//
//	next 3 frontier 2 published 1 cursor "cat" replay 0
//	ingestion 0 watermark 135000 next 7
//	ingestion 1 silent
//	pane 2: cat=2 dog=4(1 late)
func (c *Counter) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "next %d frontier %s published %s cursor %q replay %d\n",
		c.next, name(c.progress.Frontier), name(c.pos.Published), c.pos.Cursor, c.pos.Replay)
	for i, m := range c.progress.Ingestion {
		if m.Known {
			fmt.Fprintf(&b, "ingestion %d watermark %d next %d\n", i, m.Watermark, m.Next)
		} else {
			fmt.Fprintf(&b, "ingestion %d silent\n", i)
		}
	}
	for _, p := range c.panes.byNumber {
		fmt.Fprintf(&b, "pane %d:", p.number)
		counts := make(map[string]Count)
		for _, t := range p.videos {
			counts[t.id()] = t.in(p.number)
		}
		if packed := c.videos.packed.find(p.number); packed != nil {
			for _, block := range packed.blocks {
				for e := range block.each {
					counts[string(e.id(new(idBuffer)))] = e.count(p.number).Count
				}
			}
		}
		for _, id := range slices.Sorted(maps.Keys(counts)) {
			fmt.Fprintf(&b, " %s=%v", id, counts[id])
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// String returns a text such as "4", "4-1" with an unlike, or "4(1 late)".
func (c Count) String() string {
	s := fmt.Sprint(c.Likes)
	if c.Unlikes > 0 {
		s += fmt.Sprintf("-%d", c.Unlikes)
	}
	if c.Late > 0 {
		s += fmt.Sprintf("(%d late)", c.Late)
	}
	return s
}

func name(p likes.Pane) string {
	if p == likes.Never {
		return "never"
	}
	return fmt.Sprint(int64(p))
}
