package pipeline

import "time"

// A like waits twice on its way to a running count: for a transaction of PARTITION, and for one of
// COUNT. If each task kept its own pace, the like would wait half a commit interval each time, on average.
// To save one of these waits, all tasks follow the same beat: time is divided into intervals. In each
// interval, a task that has no backlog begins one transaction with sums or running counts. All PARTITION tasks
// with likes to send commit together, at the start of an interval. A COUNT task commits as soon as the sums of
// these PARTITION tasks have arrived.
//
// Only speed depends on the beat. If the processors' clocks differ, a like
// waits as long as it would without a beat.

// beatOf returns the beginning of the interval that contains t. Like t, the result follows the
// monotonic clock, so setting the system clock cannot prolong a wait.
func beatOf(t time.Time, interval time.Duration) time.Time {
	return t.Add(-t.Sub(t.Truncate(interval)))
}

// nextBeat returns the beginning of the interval after the one that contains t.
func nextBeat(t time.Time, interval time.Duration) time.Time {
	return beatOf(t, interval).Add(interval)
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
