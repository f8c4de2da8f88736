package feed_test

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// publishHours publishes a final count of the video "cat" every minute, for some hours of fake time.
func (w *world) publishHours(hours int) {
	w.Helper()
	for i := range uint64(hours * 60) {
		time.Sleep(pane)
		w.final(0, "cat", i+1, i+1)
	}
}

// At its start, a feed reads the final counts of past windows from Kafka. From then on, it adds newly
// published final counts to the history.
func TestHistoryIsReadFromKafka(t *testing.T) {
	inWorld(t, func(w *world) {
		w.history = 1 << 20
		w.create()
		w.publishHours(3)
		f, stop := w.feed()
		defer stop()
		time.Sleep(10 * time.Second)
		w.final(0, "dog", 7, 7)
		time.Sleep(time.Second)
		now := time.Now()
		got := historyOf(f, 0, "cat", now.Add(-4*time.Hour), now)
		if n := len(got.Counts); n != 180 || got.Counts[0].Count != 1 || got.Counts[179].Count != 180 || got.CompleteSince.Year() != 1970 {
			t.Errorf("got %d counts, complete since %v, want all 180", n, got.CompleteSince)
		}
		if got := historyOf(f, 0, "dog", now.Add(-pane), now).Counts; len(got) != 1 || got[0].Total != 7 {
			t.Errorf("dog: got %v, want the count published after the start", got)
		}
		if got := historyOf(f, 1, "cat", now.Add(-4*time.Hour), now).Counts; len(got) != 0 {
			t.Errorf("5min: got %v, want none", got)
		}

		// The topics are replaced by empty ones.
		if _, err := kadm.NewClient(w.client).DeleteTopics(context.Background(), append(w.topics.Aggregations[:], w.topics.Live)...); err != nil {
			t.Fatal(err)
		}
		w.create()
		time.Sleep(time.Minute)
		if got := historyOf(f, 0, "cat", now.Add(-4*time.Hour), now).Counts; len(got) != 0 {
			t.Errorf("after the topics were replaced: got %d counts, want none", len(got))
		}
	})
}

// Counts can be missing because Kafka's retention has deleted them, or because they do not
// fit into memory. In both cases, all missing counts belong to windows before CompleteSince.
func TestHistoryIsCompleteSince(t *testing.T) {
	for _, tc := range []struct {
		name    string
		bytes   int
		deleted int64
		least   int // the minimum number of counts in the history
	}{
		{"retention", 1 << 20, 100, 80},
		{"memory", 2_200, 0, 60},
	} {
		t.Run(tc.name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.history = tc.bytes
				w.create()
				w.publishHours(3)
				if tc.deleted > 0 {
					var until kadm.Offsets
					until.AddOffset(w.topics.Aggregations[0], 0, tc.deleted, -1)
					if _, err := kadm.NewClient(w.client).DeleteRecords(context.Background(), until); err != nil {
						t.Fatal(err)
					}
				}
				f, stop := w.feed()
				defer stop()
				time.Sleep(10 * time.Second)
				now := time.Now()
				got := historyOf(f, 0, "cat", now.Add(-4*time.Hour), now)
				missing := got.CompleteSince.Sub(w.start.Truncate(pane)) / pane
				if n := len(got.Counts); n < tc.least || n >= 180 || int(missing)+n < 180 {
					t.Errorf("got %d of 180 counts, and CompleteSince is %v after the start; "+
						"want at least %d but not all, and none missing from CompleteSince on",
						n, got.CompleteSince.Sub(w.start), tc.least)
				}
				if last := got.Counts[len(got.Counts)-1].Count; last != 180 {
					t.Errorf("the last count is number %d, want 180", last)
				}
			})
		})
	}
}
