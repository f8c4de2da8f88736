package pipeline

import (
	"testing"
	"time"
)

func TestRunningCountsWaitForBusySenders(t *testing.T) {
	const interval = 100 * time.Millisecond
	at := func(ms int) time.Time { return time.UnixMilli(1_800_000_000_000 + int64(ms)) }
	type batch struct {
		from  int
		likes bool
		ms    int
	}
	for _, tc := range []struct {
		name      string
		batches   []batch
		now, wait int
	}{
		{"nobody sent likes in the previous interval", []batch{{0, true, 5}, {1, true, 205}}, 205, 0},
		{"a sender of the previous interval has not sent yet",
			[]batch{{0, true, 5}, {1, true, 7}, {0, true, 105}}, 105, 45},
		{"all senders have sent", []batch{{0, true, 5}, {1, true, 7}, {0, true, 105}, {1, true, 108}}, 108, 0},
		{"the last sender's batch has no likes", []batch{{0, true, 5}, {1, true, 7}, {0, true, 105}, {1, false, 108}}, 108, 0},
		{"a sender whose last batch had no likes is not waited for",
			[]batch{{1, false, 7}, {0, true, 105}}, 105, 0},
		{"half of the interval is over", []batch{{1, true, 7}, {0, true, 160}}, 160, 0},
	} {
		b := make(busySenders)
		for _, x := range tc.batches {
			b.folded(x.from, x.likes, at(x.ms))
		}
		if got, want := b.wait(at(tc.now), interval), time.Duration(tc.wait)*time.Millisecond; got != want {
			t.Errorf("%s: wait %v, want %v", tc.name, got, want)
		}
	}
}
