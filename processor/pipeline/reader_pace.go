package pipeline

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A broker answers a waiting fetch as soon as one record arrives. Under a steady stream of likes, a reader would
// therefore fetch about a thousand times a second, and these requests would cost more than the counting. But PARTITION
// needs the likes only at its next beat, which is the time of its next commit. So the reader of likes rests (does not
// poll) until shortly before that beat.

const (
	// leadShare ends each rest early: the reader never rests in the last 1/leadShare of a commit interval.
	leadShare = 5
	// mostRest bounds one rest. Without it, a long commit interval would make a task seem stuck.
	mostRest = 100 * time.Millisecond
	// behindFor is how long the reader stays awake after a poll that left records unread. The next poll alone
	// cannot show that the reader has caught up: each broker answers separately, so that poll may not include the
	// partition that is behind.
	behindFor = time.Second
)

// pacer decides when the reader of likes rests.
type pacer struct {
	behindAt time.Time // when a poll last failed, or left committed records unread
}

// rest returns how long the reader should rest after a poll that lasted from began until now. It
// returns 0 after a slow poll. In that case, either likes are rare and should not wait, or
// the broker is so far away that a fetch might not return before the beat.
func (p *pacer) rest(fetches kgo.Fetches, began, now time.Time, interval time.Duration) time.Duration {
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		if n := len(f.Records); f.Err != nil || n > 0 && f.Records[n-1].Offset+1 < f.LastStableOffset {
			p.behindAt = now
		}
	})
	lead := interval / leadShare
	if fetches.Empty() || now.Sub(p.behindAt) < behindFor || now.Sub(began) >= min(lead, mostRest) {
		return 0
	}
	return min(max(nextBeat(now, interval).Sub(now)-lead, 0), mostRest)
}
