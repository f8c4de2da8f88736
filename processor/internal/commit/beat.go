package commit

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
//
// A task that has not used an interval's commit commits at once, so a like that follows a whole interval without
// commits never waits. deploy/one-server makes use of that with an interval of a second, since each of its transactions
// is flushed to the disk about seven times. COUNT needs no pace of its own there, because it has nothing to send until
// PARTITION commits.
//
// Package pace chooses the length of the interval.
//
// A fixed delay for COUNT would suit no two clusters. Saving up unused commits for a burst would need a setting, and
// the stages would lose their common beat. Each repartition partition commits in every interval, however few likes it
// has, which is why there are only three by default.

// BeatOf returns the beginning of the interval that contains t. Like t, the result follows the
// monotonic clock, so setting the system clock cannot prolong a wait.
func BeatOf(t time.Time, interval time.Duration) time.Time {
	return t.Add(-t.Sub(t.Truncate(interval)))
}

// NextBeat returns the beginning of the interval after the one that contains t.
func NextBeat(t time.Time, interval time.Duration) time.Time {
	return BeatOf(t, interval).Add(interval)
}
