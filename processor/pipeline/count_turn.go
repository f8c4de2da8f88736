package pipeline

import (
	"cmp"
	"time"

	"distributed-counter/likes"
)

// turnSize bounds the size of a COUNT task's transactions while the task is not in a backlog. Running counts
// wait for the transaction under way, so that transaction must be short even on a narrow link. A smaller
// transaction does not make the round trips to the broker shorter, so turnSize subtracts the time of
// these round trips from the measured duration of a transaction.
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
	s.bytes = int(min(max(next, leastTransaction), mostTransaction))
}

// endTurn is called when the task has finished with a transaction that was committed at the given time.
func (c *countRun) endTurn(committed time.Time) {
	took := committed.Sub(c.txnBegan)
	c.turn.done(c.producer.records.Size(), took, time.Since(c.turnBegan)-took, c.producer.txn.RoundTrip())
}

// room returns how many records the next transaction may have. In a backlog, the limit of turnSize does
// not apply: running counts are old anyway, and the task catches up sooner with large transactions.
func (c *countRun) room() int {
	records := c.size.records()
	if p := c.counter.Position().Published; p != likes.Never && c.w.behind((p + 1).Start(c.w.cfg.Pane)) {
		return records
	}
	return min(records, max(c.turn.limit()/c.size.record, 1))
}

// untilRunning returns how long running counts have to wait. They wait for the next interval to
// begin, and then for the sums that are on their way. After a time without likes, running
// counts do not wait at all.
func (c *countRun) untilRunning() time.Duration {
	now, interval := time.Now(), c.w.tempo.interval(c.w.cfg.LiveInterval)
	if wait := nextBeat(c.takenAt, interval).Sub(now); wait > 0 {
		return wait
	}
	return c.senders.wait(now, interval)
}

// busySenders maps each ingestion partition whose last batch had likes to the time when a COUNT
// task folded that batch.
type busySenders map[int]time.Time

// folded is called when COUNT has folded a batch from the given ingestion partition.
func (b busySenders) folded(partition int, hadLikes bool, now time.Time) {
	if hadLikes {
		b[partition] = now
	} else {
		delete(b, partition)
	}
}

// wait returns how long running counts should wait for more sums. A partition that sent likes in
// the previous interval is expected to send more in the first half of the current interval.
func (b busySenders) wait(now time.Time, interval time.Duration) time.Duration {
	beat := beatOf(now, interval)
	for _, at := range b {
		if ago := beat.Sub(at); ago > 0 && ago <= interval {
			return max(beat.Add(interval/2).Sub(now), 0)
		}
	}
	return 0
}
