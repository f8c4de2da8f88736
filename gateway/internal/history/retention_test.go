package history_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// addVideos gives a history one final count for each of n videos, whose ids have the given length.
func addVideos(h *history.History, n, length int, start time.Time) {
	for i := range n {
		c := likes.Final{Type: "1min", Video: likes.VideoID(fmt.Sprintf("%0*d", length, i)),
			Start: start, End: start.Add(pane), Count: 1, Total: 1}
		add(h, 0, c)
	}
}

// A history that has to drop its newest window records nothing until that window ends. The operator is told once.
func TestHistoryWarnsWhenItPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		h := history.New(10_000, pane, nil, slog.New(slog.NewTextHandler(&log, nil)))
		now := time.Now()
		addVideos(h, 200, 8, now.Add(-100*pane))
		if log.Len() > 0 {
			t.Errorf("an old period was dropped: got the log %q, want none", &log)
		}
		addVideos(h, 200, 8, now)
		if since := windows(h, 0, "cat", now, now.Add(pane)).CompleteSince; !since.Equal(now.Add(pane)) {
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
	h := newHistory(bound)
	start := time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC)
	before := heap()
	for i := range 30 {
		addVideos(h, videos, likes.MaxVideoID, start.Add(time.Duration(i)*32*pane))
	}
	got := heap() - before
	t.Logf("%d of %d bytes", got, bound)
	if got > bound {
		t.Errorf("%d bytes, want at most %d", got, bound)
	}
	id := likes.VideoID(strings.Repeat("0", likes.MaxVideoID))
	if s := windows(h, 0, id, start, start.Add(pane)); len(s.Counts) > 0 {
		t.Error("the history still has the first window; want it dropped for lack of space")
	}
}

// A full history takes about as much memory as its bound allows.
func TestMemoryOfHistory(t *testing.T) {
	race.SkipSlow(t)
	for _, videos := range []int{2, 1000} {
		const bound = 2 << 20
		h := newHistory(bound)
		start := time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC)
		before := heap()
		for i := range 100_000 {
			begin := start.Add(time.Duration(i/videos) * pane)
			c := likes.Final{Type: "1min", Video: likes.VideoID(fmt.Sprint(i % videos)), Start: begin, End: begin.Add(pane), Count: 1 << 40, Unlikes: 1 << 40, Total: 1 << 40}
			add(h, 0, c)
		}
		got := heap() - before
		t.Logf("%d videos: %d of %d bytes", videos, got, bound)
		if got > bound*5/4 {
			t.Errorf("%d videos: %d bytes, want at most about %d", videos, got, bound)
		}
		if s := windows(h, 0, "1", start, start.Add(pane)); len(s.Counts) > 0 {
			t.Errorf("%d videos: the history still has the first window; want it dropped for lack of space", videos)
		}
	}
}

// Minutes that overflow the history many times leave all days in place.
func TestDaysOutliveMinutes(t *testing.T) {
	start := time.Date(2026, 12, 20, 22, 0, 0, 0, time.UTC)
	h, now := newHistory(30_000), start
	for ; now.Before(start.AddDate(0, 0, 90)); now = now.Add(time.Hour) {
		for i, w := range likes.Windows {
			c := likes.Final{Type: w.Name, Video: "cat", Start: now, End: now.Add(time.Duration(w.Panes) * time.Minute), Count: 1}
			add(h, i, c)
		}
	}
	got, err := h.Sum("cat", start.Add(time.Minute), now, now)
	if err != nil || got.Likes != 90*24 || got.CompleteSince.Unix() != 0 || !got.From.Equal(start.Truncate(24*time.Hour)) {
		t.Errorf("got %+v, %v, want all %d likes, from the beginning of the first day", got, err, 90*24)
	}
}

func heap() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
