package feed_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/feed"
	"distributed-counter/likes"
)

// takeVideos gives a feed one final count for each of n videos, whose ids have the given length.
func takeVideos(f *feed.Feed, n, length int, start time.Time) {
	for i := range n {
		c := likes.Final{Type: "1min", Video: likes.VideoID(fmt.Sprintf("%0*d", length, i)),
			Start: start, End: start.Add(pane), Count: 1, Total: 1}
		f.Take(&kgo.Record{Topic: likes.DefaultTopics().Aggregations[0], Value: c.Append(nil)})
	}
}

// A history that has to drop its newest window records nothing until that window ends. The operator is told once.
func TestHistoryWarnsWhenItPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		f, err := feed.New(feed.Config{Topics: likes.DefaultTopics(), Pane: pane, Audience: noAudience{},
			HistoryBytes: 10_000, Log: slog.New(slog.NewTextHandler(&log, nil))})
		if err != nil {
			t.Fatal(err)
		}
		now := time.Now()
		takeVideos(f, 200, 8, now.Add(-100*pane))
		if log.Len() > 0 {
			t.Errorf("an old period was dropped: got the log %q, want none", &log)
		}
		takeVideos(f, 200, 8, now)
		if since := history(f, 0, "cat", now, now.Add(pane)).CompleteSince; !since.Equal(now.Add(pane)) {
			t.Errorf("complete since %v, want a pane after %v", since, now)
		}
		if n := strings.Count(log.String(), "COUNTER_GATEWAY_HISTORY_MIB"); n != 1 {
			t.Errorf("got the log %q, want one line with the remedy", &log)
		}
	})
}

// The longest ids do not make a history larger than its bound.
func TestMemoryOfHistoryWithLongIDs(t *testing.T) {
	const bound, videos = 1 << 20, 500
	f := newFeedWith(t, bound)
	start := time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC)
	takeVideos(f, videos, likes.MaxVideoID, start) // fills the table, which is not part of the history
	before := heap()
	for i := range 30 {
		takeVideos(f, videos, likes.MaxVideoID, start.Add(time.Duration(i+1)*32*pane))
	}
	got := heap() - before
	t.Logf("%d of %d bytes", got, bound)
	if got > bound {
		t.Errorf("%d bytes, want at most %d", got, bound)
	}
	id := likes.VideoID(strings.Repeat("0", likes.MaxVideoID))
	if h := history(f, 0, id, start, start.Add(pane)); len(h.Counts) > 0 {
		t.Error("the history still has the first window; want it dropped for lack of space")
	}
}
