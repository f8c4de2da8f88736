package ranker

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
)

// laneLengths has the longest list of each lane but the last.
var laneLengths = [...]int{100, 1000, 10_000}

// mostInLane bounds the ids of all lists that wait or run in one lane, and so their memory.
const mostInLane = 500_000

// Lanes bound how many lists are scanned at once for callers who are trusted, and so have no budget of time. A list
// waits only for lists of a similar length, in the order of arrival. Lanes are safe for concurrent use.
type Lanes struct {
	patience time.Duration
	lanes    [len(laneLengths) + 1]lane
}

type lane struct {
	scans *semaphore.Weighted
	ids   atomic.Int64
}

// NewLanes returns Lanes that each run so many scans at once, and in which a list waits at most that long.
func NewLanes(width int, patience time.Duration) *Lanes {
	l := &Lanes{patience: patience}
	for i := range l.lanes {
		l.lanes[i].scans = semaphore.NewWeighted(int64(width))
	}
	return l
}

// Run calls scan in the turn of a list with so many ids. It returns [ErrBusy] if the lane is full, or if the turn has
// not come in time.
func (l *Lanes) Run(ctx context.Context, ids int, scan func() error) error {
	i := 0
	for i < len(laneLengths) && ids > laneLengths[i] {
		i++
	}
	lane := &l.lanes[i]
	defer lane.ids.Add(-int64(ids))
	if lane.ids.Add(int64(ids)) > mostInLane {
		return ErrBusy
	}
	waiting, cancel := context.WithTimeout(ctx, l.patience)
	defer cancel()
	if lane.scans.Acquire(waiting, 1) != nil {
		return ErrBusy
	}
	defer lane.scans.Release(1)
	return scan()
}
