package feed_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"pgregory.net/rapid"

	"distributed-counter/gateway/feed"
	"distributed-counter/internal/race"
	"distributed-counter/likes"
)

// The feed reads random final counts, in any order and with repetitions. Feed.History then returns exactly the
// counts of the requested video and time range. Counts may be missing because memory is bounded, but only in
// windows before CompleteSince.
func TestHistoryAgainstAModel(t *testing.T) {
	start := time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC)
	rapid.Check(t, func(rt *rapid.T) {
		bound := rapid.SampledFrom([]int{1 << 20, 1_000}).Draw(rt, "bound")
		f := newFeedWith(t, bound)
		type key struct {
			window int
			id     likes.VideoID
			start  time.Time
		}
		model := make(map[key]likes.Final)
		for range rapid.IntRange(0, 60).Draw(rt, "records") {
			i := rapid.IntRange(0, len(likes.Windows)-1).Draw(rt, "window")
			length := time.Duration(likes.Windows[i].Panes) * pane
			begin := start.Add(time.Duration(rapid.IntRange(0, 20).Draw(rt, "start")) * length)
			c := likes.Final{Type: likes.Windows[i].Name, Video: likes.VideoID(rapid.SampledFrom([]string{"cat", "dog"}).Draw(rt, "video")),
				Start: begin, End: begin.Add(length), Count: uint64(begin.Unix()) + uint64(i), Late: 1, Total: -3, Unlikes: 9}
			model[key{i, c.Video, begin}] = c
			f.Take(&kgo.Record{Topic: likes.DefaultTopics().Aggregations[i], Value: c.Append(nil)})
		}
		for i, w := range likes.Windows {
			length := time.Duration(w.Panes) * pane
			from := start.Add(time.Duration(rapid.IntRange(0, 25).Draw(rt, "from")) * time.Minute)
			to := from.Add(time.Duration(rapid.IntRange(1, 200*60).Draw(rt, "period")) * time.Second)
			got := history(f, i, "cat", from, to)
			if got.From.After(from) || got.To.Before(to) || got.From.Add(length).Before(from) || got.To.Add(-length).After(to) {
				rt.Errorf("%s: got the period from %v to %v, want the windows that overlap %v to %v", w.Name, got.From, got.To, from, to)
			}
			var want []likes.Final
			for begin := got.From; begin.Before(got.To); begin = begin.Add(length) {
				c, is := model[key{i, "cat", begin}]
				if is && (!begin.Before(got.CompleteSince) || slices.Contains(got.Counts, c)) {
					want = append(want, c)
				}
			}
			if !slices.Equal(got.Counts, want) {
				rt.Errorf("%s from %v to %v: got %v, want %v", w.Name, from, to, got.Counts, want)
			}
			if bound > 1_000 && got.CompleteSince.After(start) {
				rt.Errorf("%s: complete since %v, want since the first window", w.Name, got.CompleteSince)
			}
		}
	})
}

func newFeedWith(t *testing.T, historyBytes int) *feed.Feed {
	t.Helper()
	f, err := feed.New(feed.Config{Topics: likes.DefaultTopics(), Pane: pane, Audience: noAudience{}, HistoryBytes: historyBytes})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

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
		got := history(f, 0, "cat", now.Add(-4*time.Hour), now)
		if n := len(got.Counts); n != 180 || got.Counts[0].Count != 1 || got.Counts[179].Count != 180 || got.CompleteSince.Year() != 1970 {
			t.Errorf("got %d counts, complete since %v, want all 180", n, got.CompleteSince)
		}
		if got := history(f, 0, "dog", now.Add(-pane), now).Counts; len(got) != 1 || got[0].Total != 7 {
			t.Errorf("dog: got %v, want the count published after the start", got)
		}
		if got := history(f, 1, "cat", now.Add(-4*time.Hour), now).Counts; len(got) != 0 {
			t.Errorf("5min: got %v, want none", got)
		}

		// The topics are replaced by empty ones.
		if _, err := kadm.NewClient(w.client).DeleteTopics(context.Background(), append(w.topics.Aggregations[:], w.topics.Live)...); err != nil {
			t.Fatal(err)
		}
		w.create()
		time.Sleep(time.Minute)
		if got := history(f, 0, "cat", now.Add(-4*time.Hour), now).Counts; len(got) != 0 {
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
		{"memory", 1_500, 0, 60},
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
				got := history(f, 0, "cat", now.Add(-4*time.Hour), now)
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

// A full history takes about as much memory as Config.HistoryBytes allows.
func TestMemoryOfHistory(t *testing.T) {
	race.SkipShort(t)
	for _, videos := range []int{2, 1000} {
		const bound = 2 << 20
		f := newFeedWith(t, bound)
		start := time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC)
		before := heap()
		for i := range 100_000 {
			begin := start.Add(time.Duration(i/videos) * pane)
			c := likes.Final{Type: "1min", Video: likes.VideoID(fmt.Sprint(i % videos)), Start: begin, End: begin.Add(pane), Count: 1 << 40, Unlikes: 1 << 40, Total: 1 << 40}
			f.Take(&kgo.Record{Topic: likes.DefaultTopics().Aggregations[0], Value: c.Append(nil)})
		}
		got := heap() - before
		t.Logf("%d videos: %d of %d bytes", videos, got, bound)
		if got > bound*5/4 {
			t.Errorf("%d videos: %d bytes, want at most about %d", videos, got, bound)
		}
		if h := history(f, 0, "1", start, start.Add(pane)); len(h.Counts) > 0 {
			t.Errorf("%d videos: the history still has the first window; want it dropped for lack of space", videos)
		}
	}
}
