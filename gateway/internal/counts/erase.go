package counts

import (
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// erasures remembers the videos that an operator has erased, so that the feed can ignore their old
// final counts. Kafka keeps these counts for a while, and the feed reads each partition at its own
// pace. So the feed may read a final count after the tombstone that has erased that count.
// There is one entry for each erased video, under a hash of the id.
type erasures struct {
	seed  maphash.Seed
	until map[uint64]time.Time

	mu      sync.Mutex        // guards the rest
	applied uint64            // the number of calls of [Counts.Erase]
	last    map[uint64]uint64 // the number of each video's last call
}

func (e *erasures) markApplied(id likes.VideoID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.last == nil {
		e.last = make(map[uint64]uint64)
	}
	e.applied++
	e.last[maphash.String(e.seed, string(id))] = e.applied
}

// Erasures returns how many erasures have been applied.
func (c *Counts) Erasures() uint64 {
	c.erasures.mu.Lock()
	defer c.erasures.mu.Unlock()
	return c.erasures.applied
}

// ErasedAfter reports whether a video was erased after [Counts.Erasures] returned n.
func (c *Counts) ErasedAfter(id likes.VideoID, n uint64) bool {
	c.erasures.mu.Lock()
	defer c.erasures.mu.Unlock()
	return c.erasures.last[maphash.String(c.erasures.seed, string(id))] > n
}

// WithoutErased returns a copy of a ranking, without the videos for which [Counts.ErasedAfter] holds.
func (c *Counts) WithoutErased(videos []Ranked, n uint64) []Ranked {
	return slices.DeleteFunc(slices.Clone(videos), func(r Ranked) bool { return c.ErasedAfter(r.Video, n) })
}

func (e *erasures) add(id likes.VideoID, until time.Time) {
	video := maphash.String(e.seed, string(id))
	if e.until == nil {
		e.until = make(map[uint64]time.Time)
	}
	if until.After(e.until[video]) {
		e.until[video] = until
	}
}

// Erased reports whether a known erasure covers a final count.
func (c *Counts) Erased(final *likes.Final) bool {
	return len(c.erasures.until) > 0 && !final.End.After(c.ErasedUntil(final.Video))
}

// ErasedUntil returns the cutoff of a video's last known erasure, or the zero time.
func (c *Counts) ErasedUntil(id likes.VideoID) time.Time {
	return c.erasures.until[maphash.String(c.erasures.seed, string(id))]
}

// NoteErasure makes an erasure known to [Counts.Erased]. It changes no count.
func (c *Counts) NoteErasure(id likes.VideoID, until time.Time) { c.erasures.add(id, until) }

// Erase deletes a video's final counts of windows that have ended by an instant, and perhaps its running counts.
func (c *Counts) Erase(id likes.VideoID, until time.Time, running bool) error {
	c.values.change(id, func(*values) {}) // keeps the video in memory, since only whole values can be erased
	if err := c.values.view(id, kv.Store.Get, func(*values) {}); err != nil {
		return err
	}
	c.values.change(id, func(v *values) { v.erase(until, running) })
	if running {
		c.allTime.update(id, 0)
	}
	for i := range c.boards {
		c.boards[i].erase(id, until, running)
	}
	c.erasures.markApplied(id)
	return nil
}

// None returns the running counts that a video without likes has at an instant.
func (c *Counts) None(id likes.VideoID, at time.Time) likes.RunningCounts {
	none := likes.RunningCounts{Video: id, AsOf: at}
	for i := range none.Windows {
		none.Windows[i] = empty(i, at, c.pane)
	}
	return none
}

// erase deletes the final counts of windows that have ended by the given instant.
// If the argument 'running' is true, erase also deletes the running counts.
func (v *values) erase(until time.Time, running bool) {
	if running {
		left := values{id: v.id, finals: v.finals, changed: v.changed, generation: v.generation}
		if v.rare != nil {
			left.rare = &rare{finalUnlikes: v.rare.finalUnlikes}
		}
		*v = left
	}
	for i := range v.finals {
		if v.finals[i].end <= until.UnixMilli() {
			v.finals[i] = final{}
			v.setRare(0, func(r *rare) *uint64 { return &r.finalUnlikes[i] })
		}
	}
}

// empty reports whether a video has no counts.
func (v *values) empty() bool { return !v.live && v.finals == [len(likes.Windows)]final{} }

func (b *board) erase(id likes.VideoID, until time.Time, running bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, k := range []*Ranking{&b.newest, &b.before} {
		if running || !k.End.After(until) {
			k.Videos = slices.DeleteFunc(k.Videos, func(r Ranked) bool { return r.Video == id })
		}
	}
}
