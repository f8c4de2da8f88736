package viewer

import (
	"context"
	"math"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/pairs"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/viewer/ledger"
	"distributed-counter/processor/window"
)

// After a resize, an intent may wait in a partition that no longer owns its viewer. That partition forwards it, so it
// can arrive behind later intents of the viewer.

// sentHeader is on a forwarded intent: the time of the first record that had it, in Unix milliseconds.
const sentHeader = "sent"

func forwardedAt(rec *kgo.Record) (ms int64, ok bool) {
	for _, h := range rec.Headers {
		if h.Key == sentHeader {
			ms, err := strconv.ParseInt(string(h.Value), 10, 64)
			return ms, err == nil && ms > 0
		}
	}
	return 0, false
}

// dropOvertaken lets each forwarded entry yield to the later intents that have come before it. The result depends only
// on the topic, so a replay repeats it.
func (r *leader) dropOvertaken(ctx context.Context, entries []ledger.Entry) error {
	forwards, since, end := make(map[string][]*ledger.Entry), int64(math.MaxInt64), int64(0)
	for i := range entries {
		if e := &entries[i]; e.Sent > 0 {
			forwards[e.Viewer], since, end = append(forwards[e.Viewer], e), min(since, e.Sent), e.Offset
		}
	}
	in := at(r.intents, r.Partition)
	from, err := r.stage.Readers.Offset(ctx, fetch.AtTime(since), in, window.NoEpoch)
	if err != nil {
		return err
	}
	return r.stage.Readers.ReadRange(ctx, in, from, end, func(rec *kgo.Record) error {
		waiting := forwards[string(rec.Key)]
		if len(waiting) == 0 || rec.Attrs.IsControl() {
			return nil
		}
		other, err := pairs.ParseIntent(rec.Key, rec.Value)
		if sent, ok := forwardedAt(rec); ok {
			other.Sent = sent
		} else {
			other.Sent = rec.Timestamp.UnixMilli()
		}
		for _, e := range waiting {
			if err == nil && rec.Offset < e.Offset {
				e.YieldTo(other)
			}
		}
		return nil
	})
}
