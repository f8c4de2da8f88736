package schedule

import (
	"cmp"
	"time"

	"distributed-counter/processor/internal/commit"
)

// turnSize bounds the bytes of a turn. Running counts wait for the transaction under way, so that transaction must be
// short even on a narrow link. A smaller one does not shorten the round trips to the broker, so these do not count.
//
// On a link of 1 MB a second, a running count waits at most 0.2 s, and 2.2 s without turnSize. The last final count
// comes 0.1 s later for it (TestBothKindsOfCountsComeInTime, under fake time).
//
// A small fixed size would starve the final counts if the broker is far away.
type turnSize struct {
	bytes     int           // the limit; 0 means firstTurn
	roundTrip time.Duration // average duration of a small request
}

const (
	// firstTurn is the limit, in bytes, until a transaction has shown how fast the link is.
	firstTurn = 64 << 10
	// turnTime is the target time for making and sending a transaction, if round trips to the broker are short.
	turnTime = 50 * time.Millisecond
	// turnGrowth is the largest factor by which the size may grow from one transaction to the next.
	turnGrowth = 8
	// smallTurn is the size, in bytes, below which the task's own work does not make transactions smaller.
	smallTurn = 256 << 10
)

func (s *turnSize) limit() int { return cmp.Or(s.bytes, firstTurn) }

// done notes a committed transaction: its size, its duration, and the duration of its last request. The
// argument own is the time that the task needed to prepare the transaction, and to update its store afterwards.
func (s *turnSize) done(bytes int, took, own, roundTrip time.Duration) {
	s.roundTrip += (roundTrip - s.roundTrip) / 4
	if bytes < s.limit()/2 {
		return // a small transaction does not show how fast the link is
	}
	// Even the smallest transaction takes two round trips. If round trips are long, small
	// transactions would hardly shorten the wait of running counts, and would slow the publication down.
	// So the goal for a transaction's duration grows with the round trips.
	fixed := 2 * s.roundTrip
	goal := turnTime + fixed
	// Running counts also wait for the task's own work. But that work may not shrink with the transaction, for example
	// on a slow disk. So it counts for no more than the sending, and not at all if the transaction is small already.
	spent := took - fixed
	if bytes >= smallTurn {
		spent += min(own, spent)
	}
	next := int64(bytes) * int64(goal) / int64(max(spent, goal/turnGrowth))
	s.bytes = int(min(max(next, commit.LeastTransaction), commit.MostTransaction))
}
