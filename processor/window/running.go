package window

import (
	"cmp"
	"slices"

	"distributed-counter/likes"
)

// RunningCounts holds the counts of a video in the windows that are still open, and its
// total, as of the last folded record. Kafka Streams calls this an early result. The counts
// are absolute values, so a video's newest RunningCounts replaces all earlier ones.
type RunningCounts struct {
	ID string
	// Pane is the newest pane folded. The field Counts is for the windows that contain this pane.
	Pane   likes.Pane
	Total  int64                     // likes minus unlikes
	Counts [len(likes.Windows)]Count // indexed like likes.Windows
}

// TakeRunning returns the running counts of waiting videos, in the order of their ids. A video
// waits if its counts have changed since they were last taken. The argument limit is the greatest
// number of videos to return. If more videos wait, up to half of the limit goes to the videos with
// the most new likes. Up to a quarter goes to the videos that began to wait most recently, so that
// a burst of many videos does not delay later likes. The rest goes to the videos that have waited
// longest, so that no video waits forever. But while videos begin to wait about as fast as they are taken,
// most calls take only those that have waited longest. Videos that have only got likes outside of windows, as from
// an import, are sure of an eighth of the limit, and otherwise come last.
//
// The returned ids are valid until the next call of Fold or Pack.
//
// The argument published is the task's store. It must be up to date with the counter's position, and not ahead of it.
//
// The returned videos no longer wait. So if the transaction with their
// counts is not known to have committed, the caller must drop the counter.
func (c *Counter) TakeRunning(published Table, limit int) ([]RunningCounts, error) {
	c.unpackWaiting(limit)
	c.queues.mark(c.next, c.videos.packed.waiting())
	picked := c.queues.pick(limit)
	if len(picked) == 0 {
		return nil, nil
	}
	c.videos.prefetch(picked) // or the sort would wait for one cache miss at a time
	slices.SortFunc(picked, func(a, b *tally) int { return cmp.Compare(a.id(), b.id()) })
	states, err := c.lookUp(published, picked)
	if err != nil {
		return nil, err
	}
	running := make([]RunningCounts, len(picked))
	var buffer [2]paneCount
	for i, t := range picked {
		running[i] = c.running(c.taken.String(t.id()), states[i], t.panes(&buffer))
		c.videos.remember(t, states[i], c.epoch)
	}
	return running, nil
}

// RunningOf returns the running counts of the given videos, whether the counts have changed
// or not. The argument holds the videos' published states as of the counter's position.
func (c *Counter) RunningOf(published []Value) []RunningCounts {
	running := make([]RunningCounts, len(published))
	var buffer [2]paneCount
	for i := range published {
		v := &published[i]
		var open paneCounts
		if t := c.videos.byID.find(c.videos.byID.hash([]byte(v.ID)), []byte(v.ID)); t != nil {
			open = t.panes(&buffer)
		} else if len(c.videos.packed) > 0 {
			open = c.videos.packed.counts(v.ID)
		}
		running[i] = c.running(v.ID, &v.Video, open)
	}
	return running
}

// AllRunningSent notes that the running counts of all videos in the store have been sent to a topic.
// The next position will name that topic.
func (c *Counter) AllRunningSent(topic TopicID) { c.pos.Running = topic }

// Taken returns an offset before which no like waits for its running counts, or 0. It follows the video that has
// waited longest, as of the last call of TakeRunning.
func (c *Counter) Taken() int64 { return c.queues.passed() }

// HasRunning reports whether TakeRunning may return anything.
func (c *Counter) HasRunning() bool { return c.queues.any() || c.videos.packed.waiting() }

// lookUp returns the published state of each of the given videos. It reads the table only for videos whose tally has no
// up-to-date copy of that state. The videos must be in the order of their ids. The result is valid until the next call
// of lookUp, Fold, Apply, Follow or Limit.
func (c *Counter) lookUp(published Table, videos []*tally) ([]*Video, error) {
	c.videos.prefetch(videos)
	c.answers = slices.Grow(c.answers[:0], len(videos))[:len(videos)]
	c.ids, c.states = c.ids[:0], c.states[:0]
	for _, t := range videos {
		if d := t.details; d != nil && d.known == c.epoch {
			c.states = append(c.states, &d.published)
			continue
		}
		c.states = append(c.states, &c.answers[len(c.ids)])
		c.ids = append(c.ids, t.id())
	}
	if len(c.ids) == 0 {
		return c.states, nil
	}
	return c.states, published.Videos(c.ids, c.answers[:len(c.ids)])
}

// running returns the running counts of a video, given its published state and
// its counts in unpublished panes.
func (c *Counter) running(id string, v *Video, open paneCounts) RunningCounts {
	r := RunningCounts{ID: id, Pane: c.newest, Total: v.Total()}
	if v.Liked() {
		r.Pane = max(r.Pane, v.Newest) // c.newest can be older, for example if nothing has been folded yet
	} else if r.Pane == likes.Never {
		r.Pane = max(c.progress.Frontier, 0) // a total that was only imported has no pane
	}
	for i, w := range likes.Windows {
		first := w.First(r.Pane)
		if v.Liked() {
			for p := max(first, v.Newest-likes.LongestWindow+1); p <= v.Newest && p-first < likes.Pane(w.Panes); p++ {
				r.Counts[i].add(v.At(p))
			}
		}
		for _, o := range open {
			if o.pane >= first { // no upper bound is needed: no pane is after r.Pane
				r.Counts[i].add(o.Count)
			}
		}
	}
	for _, o := range open {
		r.Total += o.Net() + o.imported
	}
	return r
}
