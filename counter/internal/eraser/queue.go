package eraser

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/erasures"
)

// Queue holds the requests that wait. It follows from the topic's records alone, without I/O or a clock.
type Queue struct {
	lanes []lane // by partition; the eraser creates only one, but somebody else may have created the topic
	// lastRound is the time of the newest mark, by the brokers' clock.
	lastRound time.Time
	foreign   int // records that are neither requests nor marks
}

type lane struct {
	start    int64 // the partition's first offset
	lastMark int64 // the offset of the newest mark, or else start
	waiting  []request
}

type request struct {
	key    string
	offset int64
	at     time.Time
	videos []string
}

// newQueue returns an empty queue for partitions that begin at the given offsets.
func newQueue(starts ...int64) *Queue {
	q := new(Queue)
	for _, start := range starts {
		q.lanes = append(q.lanes, lane{start: start, lastMark: start})
	}
	return q
}

// add enters the next record of a partition.
func (q *Queue) add(rec *kgo.Record) error {
	l := &q.lanes[rec.Partition]
	r, err := erasures.Parse(rec.Key, rec.Value)
	switch {
	case errors.Is(err, erasures.ErrNewer):
		return fmt.Errorf("read %s/%d at offset %d: %w: upgrade counter", rec.Topic, rec.Partition, rec.Offset, err)
	case err != nil:
		q.foreign++
	case r.Through == "":
		l.waiting = append(l.waiting, request{string(rec.Key), rec.Offset, rec.Timestamp, r.Videos})
	default:
		// If the request is deleted already, so are those before it.
		last := slices.IndexFunc(l.waiting, func(w request) bool { return w.key == r.Through })
		l.waiting = l.waiting[last+1:]
		l.lastMark = rec.Offset
		if rec.Timestamp.After(q.lastRound) {
			q.lastRound = rec.Timestamp
		}
	}
	return nil
}

// Waiting returns the videos that wait, and the time of the oldest request, which is zero if there is none.
func (q *Queue) Waiting() (videos map[string]bool, since time.Time) {
	videos = make(map[string]bool)
	for _, l := range q.lanes {
		for _, r := range l.waiting {
			for _, v := range r.videos {
				videos[v] = true
			}
			if since.IsZero() || r.at.Before(since) {
				since = r.at
			}
		}
	}
	return videos, since
}

// longestBacklog is how long rounds that end excuse the wait of a request behind them.
const longestBacklog = 24 * time.Hour

// Stalled returns since when requests have waited while no round has ended, or the zero time if none waits.
func (q *Queue) Stalled() time.Time {
	_, since := q.Waiting()
	if since.IsZero() {
		return since
	}
	return since.Add(min(max(q.lastRound.Sub(since), 0), longestBacklog))
}

// round is the work of one round.
type round struct {
	videos  []string         // sorted, each once
	through map[int32]string // the key of each partition's last request in the round
	full    bool             // requests are left for the next round
}

// next returns the first request of each partition, and as many further ones as have room. It splits none.
func (q *Queue) next(room int) round {
	videos, through, full := make(map[string]bool), make(map[int32]string), false
	for p, l := range q.lanes {
		for i, r := range l.waiting {
			if i > 0 && len(videos)+len(r.videos) > room {
				full = true
				break
			}
			for _, v := range r.videos {
				videos[v] = true
			}
			through[int32(p)] = r.key
		}
	}
	return round{slices.Sorted(maps.Keys(videos)), through, full}
}

// obsolete returns the offset before which records can be deleted, for each partition that has such records. The newest
// mark stays, since it tells the next eraser when the last round was.
func (q *Queue) obsolete() map[int32]int64 {
	before := make(map[int32]int64)
	for p, l := range q.lanes {
		keep := l.lastMark
		if len(l.waiting) > 0 {
			keep = min(keep, l.waiting[0].offset)
		}
		if keep > l.start {
			before[int32(p)] = keep
		}
	}
	return before
}
