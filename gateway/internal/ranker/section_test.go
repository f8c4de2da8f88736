package ranker

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/likes"
)

var oneClient = slices.Values([]string{""})

func (r *rig) like(id likes.VideoID, minutesAgo int) {
	r.must(r.history.Add(0, &likes.Final{Video: id, Start: time.Now().Add(time.Duration(-minutesAgo) * time.Minute), Count: 1}))
}

func TestChartsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		const windows = 1000
		for i := range windows {
			r.like("a/1", i+1)
		}
		for i := range 2 * mostWindows / windows {
			q := ChartOf(history.Section{Prefix: "a/"}, history.Chart{From: time.Now().Add(time.Duration(-windows-i) * time.Minute), To: time.Now()})
			r.Get(q, oneClient)
			r.drain()
			if got := len(r.Get(q, oneClient).Chart.Counts); got != windows {
				t.Fatalf("chart %d has %d counts, want %d", i, got, windows)
			}
		}
		if kept := len(r.rankings) * windows; kept > mostWindows || kept < mostWindows/2 {
			t.Errorf("%d counts are kept, want nearly %d", kept, mostWindows)
		}
	})
}

func TestOnlyEarlierErasuresOutdateASum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.like("a/1", 1)
		r.like("a/2", 1)
		q := SumOf(history.Selection{From: time.Now().Add(-time.Hour), Prefix: "a/", Widen: true})
		r.must(r.history.Erase("a/1", time.Now()))
		first := r.history.LastErasure()
		r.GetSince(first, q, oneClient)
		r.drain()
		r.must(r.history.Erase("a/2", time.Now()))
		if got := r.GetSince(r.history.LastErasure(), q, oneClient); got.Known || got.Next == nil {
			t.Errorf("a request after the second erasure: got %+v, want to wait", got)
		}
		if got := r.GetSince(first, q, oneClient).Sum().Likes; got != 1 {
			t.Errorf("a request from before it: got %d likes, want 1", got)
		}
	})
}
