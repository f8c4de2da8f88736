package window

import (
	"cmp"
	"math"
	"math/bits"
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
// longest, so that no video waits forever. The returned ids are valid until the next call of Fold.
//
// The argument published is the task's store. It must be up to date with the counter's position, and not ahead of it.
//
// The returned videos no longer wait. So if the transaction with their
// counts is not known to have committed, the caller must drop the counter.
func (c *Counter) TakeRunning(published Table, limit int) ([]RunningCounts, error) {
	picked := c.queues.pick(limit)
	if len(picked) == 0 {
		return nil, nil
	}
	slices.SortFunc(picked, func(a, b *tally) int { return cmp.Compare(a.id(), b.id()) })
	states, err := c.lookUp(published, picked)
	if err != nil {
		return nil, err
	}
	running := make([]RunningCounts, len(picked))
	var buffer [2]paneCount
	for i, t := range picked {
		running[i] = c.running(t.id(), states[i], t.panes(&buffer))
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
		}
		running[i] = c.running(v.ID, &v.Video, open)
	}
	return running
}

// AllRunningSent notes that the running counts of all videos in the store have been sent to a topic.
// The next position will name that topic.
func (c *Counter) AllRunningSent(topic TopicID) { c.pos.Running = topic }

// HasRunning reports whether TakeRunning may return anything.
func (c *Counter) HasRunning() bool { return c.queues.any() }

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

// ranks is the number of queues, one for each rank. A rank measures how busy a waiting video is. A video reaches
// rank r when it has at least 2^(r−1) new likes and unlikes.
const ranks = 15

func rankOf(likes uint16) uint8 { return uint8(min(bits.Len16(likes), ranks)) }

// runningQueues holds the videos that wait for their running counts to be taken, in one queue per
// rank. A video enters the queue of rank 1 with its first new like. Whenever its rank rises, it also
// enters the queue of the new rank. If a video's running counts are taken or its rank rises, the video is not removed
// from its old queues; pick skips it there later. So adding a like never requires a search through a queue. A video is
// never in one queue twice, so the number of videos with unpublished likes bounds the length of each queue.
type runningQueues struct {
	queues [ranks]queue
	// latest has the videos that began to wait most recently, with the newest at the end. Some may no longer
	// wait.
	latest []*tally
}

// maxLatest bounds runningQueues.latest. When the list is full, its older half is dropped.
const maxLatest = 2048

type queue struct {
	tallies   []*tally
	compactAt int // length at which videos that no longer wait are removed
}

func (a *runningQueues) any() bool { return len(a.queues[0].tallies) > 0 }

// add notes new likes and unlikes of a video.
func (a *runningQueues) add(t *tally, n uint64) {
	t.unsent = uint16(min(uint64(t.unsent)+n, maxUnsent))
	rank := rankOf(t.unsent)
	if rank <= t.rank {
		return
	}
	if t.rank == 0 {
		if len(a.latest) == maxLatest {
			a.latest = slices.Delete(a.latest, 0, maxLatest/2)
		}
		a.latest = append(a.latest, t)
	}
	t.rank = rank
	a.queues[0].push(t, 1)
	if rank > 1 {
		a.queues[rank-1].push(t, rank)
	}
}

// sent notes that running counts include the first n of a video's new likes.
func (t *tally) sent(n uint16) {
	t.unsent -= min(n, t.unsent)
	if t.unsent == 0 {
		t.rank = 0
	}
}

// allSent notes that running counts include all likes of a video.
func (t *tally) allSent() { t.unsent, t.rank = 0, 0 }

// maxUnsent is the value at which tally.unsent stops growing.
//
// Once a chunk is committed, [Counter.Apply] subtracts the likes that the chunk has reported from tally.unsent. More
// likes may have been folded during the commit. If tally.unsent was at its maximum, it does not show these likes,
// and the video must keep waiting. So Apply subtracts at most maxUnsent-1.
const maxUnsent = math.MaxUint16

// minCompact is the length below which compacting a queue is not worth the
// work.
const minCompact = 1024

func (q *queue) push(t *tally, rank uint8) {
	if t.queued&(1<<rank) != 0 {
		return // the video is still in this queue from an earlier push
	}
	if len(q.tallies) >= max(q.compactAt, minCompact) {
		q.compact(rank)
	}
	t.queued |= 1 << rank
	q.tallies = append(q.tallies, t)
}

// compact removes the videos that no longer wait in the queue of a rank.
func (q *queue) compact(rank uint8) {
	q.tallies = slices.DeleteFunc(q.tallies, func(t *tally) bool { return !t.stayOrLeave(rank) })
	q.compactAt = 2 * len(q.tallies)
}

// compact removes the videos that no longer wait from all queues.
func (a *runningQueues) compact() {
	for i := range a.queues {
		a.queues[i].compact(uint8(i + 1))
	}
}

// stayOrLeave reports whether a video still waits in the queue of a rank. The queue of rank 1 keeps
// every waiting video. Any other queue keeps a video only while the video has the queue's rank. If
// the video no longer waits there, stayOrLeave marks the video as removed from that queue.
func (t *tally) stayOrLeave(rank uint8) bool {
	if t.rank == rank || rank == 1 && t.rank > 0 {
		return true
	}
	t.queued &^= 1 << rank
	return false
}

// pick removes up to limit videos from the queues and returns them.
func (a *runningQueues) pick(limit int) []*tally {
	var picked []*tally
	take := func(rank uint8, upTo int) {
		q := &a.queues[rank-1]
		n := 0
		for ; n < len(q.tallies) && len(picked) < upTo; n++ {
			t := q.tallies[n]
			if !t.stayOrLeave(rank) {
				continue
			}
			t.queued &^= 1 << rank
			t.allSent()
			picked = append(picked, t)
		}
		clear(q.tallies[:n]) // so that the queue's array does not keep these tallies alive
		q.tallies = q.tallies[n:]
	}
	for rank := uint8(ranks); rank > 1; rank-- {
		take(rank, limit/2)
	}
	picked = a.pickLatest(picked, len(picked)+limit/4)
	take(1, limit)
	if !a.any() {
		a.latest = slices.Delete(a.latest, 0, len(a.latest))
	}
	return picked
}

// pickLatest appends to the slice picked the videos that began to wait most recently. It stops when the slice has upTo
// elements.
func (a *runningQueues) pickLatest(picked []*tally, upTo int) []*tally {
	n := len(a.latest)
	for ; n > 0 && len(picked) < upTo; n-- {
		if t := a.latest[n-1]; t.rank > 0 {
			t.allSent()
			picked = append(picked, t)
		}
	}
	a.latest = slices.Delete(a.latest, n, len(a.latest))
	return picked
}
