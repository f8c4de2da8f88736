package schedule

import (
	"cmp"
	"time"

	"distributed-counter/processor/internal/commit"
)

// turnSize bounds the bytes of a turn. Running counts wait for the transaction under way, so that transaction must be
// short even on a narrow link. A smaller one has the same [commit.Overhead], so that does not count.
//
// A small fixed size would starve the final counts if the broker is far away.
type turnSize struct {
	probes prober
	first  int // replaces firstTurn, unless it is 0
	most   int // what [Facts.Most] allowed the turn under way, in bytes

	// looksUp is set for running counts, whose own work grows with their number: each may be read from the disk.
	looksUp bool

	// The last full turn.
	bytes     int
	took, own time.Duration
}

const (
	// firstTurn is the limit, in bytes, until a transaction has shown how fast the link is.
	firstTurn = 64 << 10
	// turnTime is the target time for making and sending a transaction, if the overhead is small.
	turnTime = 50 * time.Millisecond
	// turnGrowth is the largest factor by which the size may grow from one transaction to the next.
	turnGrowth = 8
	// smallTurn is the size, in bytes, below which the task's own work does not make transactions smaller.
	smallTurn = 256 << 10
)

// limit returns the most bytes of the next turn.
func (s *turnSize) limit() int {
	if s.bytes == 0 {
		return cmp.Or(s.first, firstTurn)
	}
	// If the overhead is large, small transactions would hardly shorten the wait of running counts, and would slow the
	// publication down. So the goal for a transaction's duration grows with it.
	fixed := s.probes.overhead.Estimate()
	goal := turnTime + fixed
	// Running counts also wait for the task's own work. But that work may not shrink with the transaction, for example
	// on a slow disk. So it counts for no more than the sending, and not at all if the transaction is small already.
	sending := s.took - fixed
	fitting := func(spent time.Duration) int64 {
		return int64(s.bytes) * int64(goal) / int64(max(spent, goal/turnGrowth))
	}
	next := fitting(sending)
	switch {
	case s.looksUp:
		next = min(next, max(fitting(sending+s.own), smallTurn))
	case s.bytes >= smallTurn:
		next = fitting(sending + min(s.own, sending))
	}
	return int(min(max(next, commit.LeastTransaction), commit.MostTransaction))
}

// done notes a committed transaction: its size and its duration. The argument own is the time that the task needed to
// prepare the transaction, and to update its store afterwards. done reports whether the turn counts as full.
func (s *turnSize) done(bytes int, took, own time.Duration) bool {
	if bytes < min(s.limit(), s.most)/4 { // the records of a full turn may be much smaller than expected
		return false // a small transaction does not show how fast the link is
	}
	s.bytes = bytes
	s.took = took
	s.own = own
	return true
}
