package schedule

import (
	"time"

	"distributed-counter/processor/internal/commit"
)

// senders maps each ingestion partition whose last sums had likes to the time when the task folded them.
type senders map[int]time.Time

func (s *senders) folded(now time.Time, from int, hadLikes bool) {
	if *s == nil {
		*s = make(senders)
	}
	if hadLikes {
		(*s)[from] = now
	} else {
		delete(*s, from)
	}
}

// wait returns how long running counts should wait for more sums. A partition that sent likes in
// the previous interval is expected to send more in the first half of the current interval.
func (s *senders) wait(now time.Time, interval time.Duration) time.Duration {
	beat := commit.BeatOf(now, interval)
	for _, at := range *s {
		if ago := beat.Sub(at); ago > 0 && ago <= interval {
			return max(beat.Add(interval/2).Sub(now), 0)
		}
	}
	return 0
}
