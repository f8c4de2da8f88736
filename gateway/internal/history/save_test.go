package history_test

import (
	"testing"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
)

// The site's old hours stay trusted across a restart. Without that, each read of them would first add up their day.
func TestRestartKeepsTheTrustInOldHours(t *testing.T) {
	const bound, span = 100, 5 // so small that the videos' hours are dropped
	f := newFolder(kv.Capacity{KeepsDays: true})
	h, now := f.open(bound), firstDay.Add(span*day)
	for at := firstDay; at.Before(now); at = at.Add(6 * time.Hour) {
		addToAll(h, tenMinutes("cat", at, 1))
	}
	f.save(h)
	readsOfAnHour := func(h *history.History) int {
		f.reads = 0
		got, err := h.Sum(history.Site, firstDay, firstDay.Add(time.Hour), now)
		if err != nil || got.Likes != 1 {
			t.Errorf("the site's first hour: %+v, %v, want one like", got, err)
		}
		return f.reads
	}
	// The hour is one row, which stays in memory once it has changed.
	before, after := readsOfAnHour(h), readsOfAnHour(f.open(bound))
	f.state.SiteHours = nil // as in an old state
	if untrusted := readsOfAnHour(f.open(bound)); before != 0 || after != 1 || untrusted <= 1 {
		t.Errorf("%d reads before a restart, %d after it, and %d without trust", before, after, untrusted)
	}
}
