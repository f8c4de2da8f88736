package commit

import (
	"sync/atomic"
	"time"
)

// A like waits twice on its way to a running count: for a transaction of PARTITION, and for one of
// COUNT. If each task kept its own pace, the like would wait half a commit interval each time, on average.
// To save one of these waits, all tasks follow the same beat: time is divided into intervals. In each
// interval, a task that has no backlog begins one transaction with sums or running counts. All PARTITION tasks
// with likes to send commit together, at the start of an interval. A COUNT task commits as soon as the sums of
// these PARTITION tasks have arrived.
//
// Only speed depends on the beat. If the processors' clocks differ, a like
// waits as long as it would without a beat.
//
// A task that has not used an interval's commit commits at once, so a like that follows a whole interval without
// commits never waits. deploy/one-server makes use of that with an interval of a second, since each of its transactions
// is flushed to the disk about seven times. COUNT needs no pace of its own there, because it has nothing to send until
// PARTITION commits.
//
// In a backlog, PARTITION's interval is at least a second, because a longer interval merges more likes into each sum.

// BeatOf returns the beginning of the interval that contains t. Like t, the result follows the
// monotonic clock, so setting the system clock cannot prolong a wait.
func BeatOf(t time.Time, interval time.Duration) time.Time {
	return t.Add(-t.Sub(t.Truncate(interval)))
}

// NextBeat returns the beginning of the interval after the one that contains t.
func NextBeat(t time.Time, interval time.Duration) time.Time {
	return BeatOf(t, interval).Add(interval)
}

// Tempo chooses the interval of the beat. While transactions are quick, the brokers and this process have room
// for more of them, so tasks use the short interval. If they are slow, or the [Load] is heavy, tasks return to
// the configured intervals. In a wide fleet, those can [stretch]. A tempo is safe for concurrent use.
//
// Under fake time, at 500 likes a second and with commits of 10 ms, the median like is in a running count after 45 ms,
// and after 71 ms without the short interval. With commits of 30 ms it takes 111 ms; an interval that is always short
// takes 128 ms, and twice the transactions.
type Tempo struct {
	Short time.Duration // pipeline.Config.ShortInterval
	// Wide is the commit interval if the fleet has so many partitions that commits can be slow for their number alone.
	// Otherwise it is 0.
	Wide time.Duration
	// Heavy is the number of running counts a second from which a task is under a heavy load. If it is 0, none is.
	Heavy int

	usual   atomic.Int64 // moving average of the duration of this process's transactions
	stretch stretch
}

// Interval returns the interval to use now in place of a configured one. The short interval
// must have room for two transactions in a row: one of PARTITION, and then one of COUNT.
func (t *Tempo) Interval(configured time.Duration) time.Duration {
	if 2*time.Duration(t.usual.Load()) < t.Short {
		return min(t.Short, configured)
	}
	if t.Wide > 0 {
		return max(t.stretch.interval(time.Now(), t.Wide), configured)
	}
	return configured
}

// Stretched reports whether the intervals are longer than configured.
func (t *Tempo) Stretched() bool { return t.stretch.interval(time.Now(), t.Wide) > 0 }

// Rest returns how long a task should begin no transaction after one that took the given time. Kafka writes a
// transaction's markers after it has confirmed the commit, and refuses the next transaction until then. Many tasks that
// keep trying leave busy brokers no time for those markers.
func (t *Tempo) Rest(took time.Duration) time.Duration {
	if t.Wide == 0 {
		return 0
	}
	return t.stretch.rest(took)
}

// Committed notes how long a transaction took. If two calls overlap, one of them may have no effect.
func (t *Tempo) Committed(took time.Duration) {
	if t.Wide > 0 {
		t.stretch.committed(time.Now(), took, t.Wide)
	}
	t.CommittedFull(took)
}

// CommittedFull is like Committed, for a transaction that may be slow for its size, such as a chunk. Its time does not
// show that transactions wait for each other.
func (t *Tempo) CommittedFull(took time.Duration) {
	usual := time.Duration(t.usual.Load())
	took = min(took, 2*t.Short) // capped, so that a single pause of a broker is not mistaken for load
	t.usual.Store(int64(usual + (took-usual)/16))
}
