package window

import (
	"math"
	"math/bits"
	"slices"
)

// ranks is the number of queues, one for each rank. A rank measures how busy a waiting video is. A video reaches
// rank r when it has at least 2^(r−1) new likes and unlikes.
const ranks = 15

// lastRank is the rank of a waiting video whose news are only likes that count in no window, or that was packed.
// Nobody has just clicked on it, and an import brings a million, so it must not stand in the way of other videos.
const lastRank = 0

func rankOf(likes uint16) uint8 { return uint8(min(bits.Len16(likes), ranks)) }

// runningQueues holds the videos that wait for their running counts to be taken, in one queue per
// rank. A video enters the queue of rank 1 with its first new like. Whenever its rank rises, it also
// enters the queue of the new rank. If a video's running counts are taken or its rank rises, the video is not removed
// from its old queues; pick skips it there later. So adding a like never requires a search through a queue. A video is
// never in one queue twice, so the number of videos with unpublished likes bounds the length of each queue.
type runningQueues struct {
	queues [ranks + 1]queue // by rank
	// latest has the videos that began to wait most recently, with the newest at the end. Some may no longer
	// wait.
	latest []*tally

	entered int // videos that have begun to wait since the last pick
	crowded int // picks in a row that have found the queue refilled
}

// After burstPicks crowded picks in a row, the load counts as steady, and only one pick in favorEvery has favors.
const burstPicks, favorEvery = 2, 8

// favors reports whether a pick may take videos out of turn. A busy video is back at once, so under steady load favors
// use up the limit, and the quiet videos wait ever longer. In turn, each video is sent once in a round of the queue.
func (a *runningQueues) favors(limit int) bool {
	if a.entered > limit*3/4 {
		a.crowded++
	} else {
		a.crowded = 0
	}
	a.entered = 0
	return a.crowded <= burstPicks || a.crowded%favorEvery == 0
}

// maxLatest bounds runningQueues.latest. When the list is full, its older half is dropped.
const maxLatest = 2048

type queue struct {
	tallies   []*tally
	compactAt int // length at which videos that no longer wait are removed

	marks  []queueMark // the oldest first
	passed int64       // the offset of the last mark that has reached the head
}

// queueMark says that each waiting video with likes before an offset is among the first videos of the queue.
type queueMark struct {
	next  int64
	ahead int
}

// mark notes that the queue has all videos with likes before an offset.
func (q *queue) mark(next int64) {
	if n := len(q.marks); n > 0 && q.marks[n-1].ahead == len(q.tallies) {
		q.marks = q.marks[:n-1]
	}
	q.marks = append(q.marks, queueMark{next, len(q.tallies)})
}

// pop removes the first n videos.
func (q *queue) pop(n int) {
	clear(q.tallies[:n]) // so that the queue's array does not keep these tallies alive
	q.tallies = q.tallies[n:]
	for i := range q.marks {
		q.marks[i].ahead -= n
	}
	for len(q.marks) > 0 && q.marks[0].ahead <= 0 {
		q.passed = q.marks[0].next
		q.marks = q.marks[1:]
	}
}

func (a *runningQueues) any() bool {
	return len(a.queues[1].tallies)+len(a.queues[lastRank].tallies) > 0
}

// mark notes that the queues have all videos with likes before an offset, unless some are missing because they are
// packed. Those will enter the last queue.
func (a *runningQueues) mark(next int64, missing bool) {
	a.queues[1].mark(next)
	if !missing {
		a.queues[lastRank].mark(next)
	}
}

// noteMissing notes that waiting videos have left the queues, because they were packed.
func (a *runningQueues) noteMissing() {
	last := &a.queues[lastRank]
	last.marks, last.passed = nil, a.passed()
}

// passed returns an offset before which no like waits.
func (a *runningQueues) passed() int64 { return min(a.queues[1].passed, a.queues[lastRank].passed) }

// addLast notes a change of a video that does not raise its rank.
func (a *runningQueues) addLast(t *tally) {
	t.unsent = min(t.unsent, maxUnsent-1) + 1
	if t.rank == lastRank {
		a.queues[lastRank].push(t, lastRank)
	}
}

// add notes new likes and unlikes of a video.
func (a *runningQueues) add(t *tally, n uint64) {
	t.unsent = uint16(min(uint64(t.unsent)+n, maxUnsent))
	rank := rankOf(t.unsent)
	if rank <= t.rank {
		return
	}
	if t.rank == 0 {
		a.entered++
		if len(a.latest) == maxLatest {
			a.latest = slices.Delete(a.latest, 0, maxLatest/2)
		}
		a.latest = append(a.latest, t)
	}
	t.rank = rank
	a.queues[1].push(t, 1)
	if rank > 1 {
		a.queues[rank].push(t, rank)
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
	kept, seen := q.tallies[:0], 0
	keepUpTo := func(end int) {
		for _, t := range q.tallies[seen:end] {
			if t.stayOrLeave(rank) {
				kept = append(kept, t)
			}
		}
		seen = end
	}
	for i, m := range q.marks {
		keepUpTo(m.ahead)
		q.marks[i].ahead = len(kept)
	}
	keepUpTo(len(q.tallies))
	clear(q.tallies[len(kept):])
	q.tallies = kept
	q.compactAt = 2 * len(q.tallies)
}

// compact removes the videos that no longer wait from all queues.
func (a *runningQueues) compact() {
	for i := range a.queues {
		a.queues[i].compact(uint8(i))
	}
}

// stayOrLeave reports whether a video still waits in the queue of a rank. The two lowest queues keep
// it even if its rank rises, since their marks must not pass it. Any other keeps it only while it has that rank. If
// the video no longer waits there, stayOrLeave marks the video as removed from that queue.
func (t *tally) stayOrLeave(rank uint8) bool {
	if t.unsent > 0 && (t.rank == rank || rank <= 1 && t.rank > rank) {
		return true
	}
	t.queued &^= 1 << rank
	return false
}

// pick removes up to limit videos from the queues and returns them.
func (a *runningQueues) pick(limit int) []*tally {
	var picked []*tally
	take := func(rank uint8, upTo int) {
		q := &a.queues[rank]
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
		q.pop(n)
	}
	if a.favors(limit) {
		for rank := uint8(ranks); rank > 1; rank-- {
			take(rank, limit/2)
		}
		picked = a.pickLatest(picked, len(picked)+limit/4)
	}
	take(lastRank, len(picked)+limit/8)
	take(1, limit)
	take(lastRank, limit)
	if len(a.queues[1].tallies) == 0 {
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
