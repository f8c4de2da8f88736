package feed_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/likes"
)

// The feed does not call its Audience for counts that were published before the feed started. Once the feed has
// read these counts, it passes each change on to the Audience.
func TestChangesArePassedOnOnceCaughtUp(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.running("cat", 1, 1)
		w.running("cat", 2, 2)
		w.final(0, "dog", 7, 9)
		f, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.received("caught up")
		if got := w.unready(); got != "" {
			t.Errorf("not ready: %q, want ready", got)
		}
		if v := video(f, "cat"); v.Total() != 2 || v.Live.Windows[0].Count != 2 {
			t.Errorf("cat: %+v, want the newest of two records", v)
		}
		if v := video(f, "dog"); v.Total() != 9 || v.Finals[0].Count != 7 || v.Live.Video != "" {
			t.Errorf("dog: %+v, want only a final count", v)
		}
		if v := video(f, "cow"); v.Total() != 0 || v.Live.Video != "" {
			t.Errorf("cow: %+v, want nothing", v)
		}
		w.running("cat", 3, 3)
		time.Sleep(time.Second) // so that the feed reads the running count before the final count
		w.final(2, "cat", 3, 3)
		time.Sleep(time.Second)
		w.received("running cat 3 of 3", "final 10min cat 3 of 3")
		if got := f.Counts().Videos(); got != 2 {
			t.Errorf("%d videos, want 2", got)
		}
	})
}

// At its start, a feed reads only those final counts that were published in the last 30 panes.
func TestFinalCountsOfThirtyPanes(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.final(0, "old", 1, 1)
		w.running("old", 1, 1)
		time.Sleep(2 * time.Minute)
		w.final(0, "young", 2, 2)
		time.Sleep(29 * time.Minute)
		f, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		if v := video(f, "old"); v.Finals[0].Count != 0 || v.Total() != 1 {
			t.Errorf("old: %+v, want only its running counts", v)
		}
		if got := video(f, "young").Finals[0].Count; got != 2 {
			t.Errorf("young: final count %d, want 2", got)
		}
	})
}

// At its start, a feed sends several requests for offsets. It does not miss counts that are published between
// these requests.
func TestPublishedDuringTheStart(t *testing.T) {
	asked := 0
	for at := 1; at == 1 || at <= asked; at++ {
		inWorld(t, func(w *world) {
			w.create()
			asked = 0
			w.cluster.ControlKey(kmsg.ListOffsets.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
				w.cluster.KeepControl()
				if asked++; asked == at {
					w.cluster.SleepControl(func() {
						w.final(0, "cat", 1, 1)
						w.running("cat", 1, 1)
					})
				}
				return nil, nil, false
			})
			f, stop := w.feed()
			defer stop()
			time.Sleep(5 * time.Second)
			if v := video(f, "cat"); v.Finals[0].Count != 1 || v.Live.Total != 1 {
				t.Errorf("with counts published during request %d, cat has %+v; want a final and a running count",
					at, v)
			}
		})
	}
	if asked < 3 {
		t.Errorf("the feed sent %d requests for offsets; the test needs at least 3", asked)
	}
}

// A feed starts without Kafka and without the topics. It waits for both, and logs
// only one line about the wait.
func TestStartWithoutKafkaAndWithoutTopics(t *testing.T) {
	inWorld(t, func(w *world) {
		w.cut(true)
		_, stop := w.feed()
		defer stop()
		time.Sleep(time.Minute)
		if got := w.unready(); !strings.Contains(got, "waiting for Kafka") {
			t.Errorf("without Kafka, the reason for not being ready is %q, want \"waiting for Kafka\"", got)
		}
		w.cut(false)
		time.Sleep(time.Minute)
		if got := w.unready(); !strings.Contains(got, "does not exist yet") {
			t.Errorf("without topics, the reason for not being ready is %q, want \"does not exist yet\"", got)
		}
		if got := w.lines(""); got != 1 {
			t.Errorf("%d log lines, want one: %q", got, w.logged)
		}
		w.create()
		time.Sleep(5 * time.Second)
		w.received("caught up")
		w.running("cat", 1, 1)
		time.Sleep(time.Second)
		w.received("running cat 1 of 1")
		if got := w.unready(); got != "" {
			t.Errorf("with Kafka and the topics: not ready because %q, want ready", got)
		}
	})
}

// When Kafka answers again, the feed logs a line and continues to read.
func TestKafkaGoesAndComesBack(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		_, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.received("caught up")
		w.cut(true)
		w.running("cat", 1, 1) // the processors still reach Kafka
		time.Sleep(10 * time.Minute)
		if got := w.lines("Kafka does not answer"); got != 1 {
			t.Errorf("%d log lines about Kafka's absence, want 1: %q", got, w.logged)
		}
		if got := w.unready(); got != "" {
			t.Errorf("not ready because %q, want ready: old counts are worth more than none", got)
		}
		w.received()
		w.cut(false)
		time.Sleep(10 * time.Second)
		w.received("running cat 1 of 1")
		if got := w.lines("Kafka answers again"); got != 1 {
			t.Errorf("%d log lines about Kafka's return, want 1: %q", got, w.logged)
		}
	})
}

// If many counts were published while the feed could not read, the feed passes on only the newest ones of each video.
func TestOnlyTheNewestChangesArePassedOn(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		_, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.received("caught up")
		w.cut(true)
		for i := range uint64(100) {
			w.running("cat", i+1, i+1)
			w.final(0, "cat", i+1, i+1)
			w.final(1, "cat", i+1, i+1)
		}
		w.running("dog", 1, 1)
		w.cut(false)
		time.Sleep(10 * time.Second)
		w.mu.Lock()
		slices.Sort(w.notes) // topics are read in any order
		w.mu.Unlock()
		w.received("final 1min cat 100 of 100", "final 5min cat 100 of 100", "running cat 100 of 100", "running dog 1 of 1")
	})
}

// Each final count of the last ten panes is passed on, even if many are read at once. Of
// the older final counts, only the newest is passed on.
func TestEachRecentFinalCountIsPassedOn(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		_, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.received("caught up")
		w.cut(true)
		for i := range uint64(14) {
			time.Sleep(pane)
			w.final(0, "cat", i+1, i+1)
		}
		time.Sleep(pane / 2)
		w.cut(false)
		time.Sleep(10 * time.Second)
		want := []string{"final 1min cat 4 of 4"} // its window ended ten and a half panes ago
		for i := 5; i <= 14; i++ {
			want = append(want, fmt.Sprintf("final 1min cat %d of %d", i, i))
		}
		w.received(want...)
	})
}

// Only committed counts are passed on. Counts of a transaction that is open at the start
// are passed on once it commits.
func TestOnlyCommittedCounts(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		writer := w.newClient(kgo.TransactionalID("t"))
		defer writer.Close()
		transaction := func(count uint64, end kgo.TransactionEndTry) {
			t.Helper()
			if count > 0 {
				if err := writer.BeginTransaction(); err != nil {
					t.Fatal(err)
				}
				if err := writer.ProduceSync(context.Background(), w.liveRecord("cat", count, count)).FirstErr(); err != nil {
					t.Fatal(err)
				}
				return
			}
			if err := writer.EndTransaction(context.Background(), end); err != nil {
				t.Fatal(err)
			}
		}
		transaction(1, false)
		transaction(0, kgo.TryAbort)
		transaction(2, false)
		_, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.received("caught up")
		transaction(0, kgo.TryCommit)
		time.Sleep(time.Second)
		w.received("running cat 2 of 2")
		transaction(3, false)
		time.Sleep(time.Second)
		transaction(0, kgo.TryAbort)
		time.Sleep(time.Second)
		w.received()
	})
}

// If the topics are deleted and created again, the feed drops the counts that it read from the old topics.
func TestTopicsAreCreatedAgain(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.running("cat", 5, 5)
		f, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.received("caught up")
		if _, err := kadm.NewClient(w.client).DeleteTopics(context.Background(), append(w.topics.Aggregations[:], w.topics.Live)...); err != nil {
			t.Fatal(err)
		}
		w.create()
		time.Sleep(time.Minute)
		w.received("caught up")
		if v := video(f, "cat"); v.Total() != 0 {
			t.Errorf("cat has %d likes in an empty Kafka, want 0", v.Total())
		}
		w.reconnect()
		w.running("cat", 1, 1)
		time.Sleep(time.Second)
		w.received("running cat 1 of 1")
	})
}

// New partitions are read, and the old ones are not read again.
func TestPartitionsAreAdded(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		_, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		w.running("cat", 1, 1)
		time.Sleep(time.Second)
		w.received("caught up", "running cat 1 of 1")
		if _, err := kadm.NewClient(w.client).UpdatePartitions(context.Background(), 4, w.topics.Live); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		w.reconnect()
		r := w.liveRecord("dog", 2, 2)
		r.Partition = 3
		w.produce(r)
		time.Sleep(time.Second)
		w.received("running dog 2 of 2")
	})
}

// Records that are not counts are skipped, and logged once.
func TestForeignRecords(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		_, stop := w.feed()
		defer stop()
		time.Sleep(time.Second)
		for _, r := range []*kgo.Record{
			{Topic: w.topics.Live, Value: []byte("{")},
			{Topic: w.topics.Live, Value: []byte(`{"video_uid":""}`)},
			{Topic: w.topics.Live, Value: nil},
			{Topic: w.topics.Aggregations[0], Value: []byte(`{"type":"5min","video_uid":"cat","count":1}`)},
			{Topic: w.topics.Aggregations[0], Value: []byte(`[1]`)},
		} {
			w.produce(r)
		}
		w.running("cat", 1, 1)
		time.Sleep(time.Second)
		w.received("caught up", "running cat 1 of 1")
		if got := w.lines("is not a count"); got != 1 {
			t.Errorf("%d lines about foreign records, want 1: %q", got, w.logged)
		}
	})
}

// Once the gateway's clock has passed the end of a video's newest window, Current
// returns the window that contains the present time, with a count of 0.
func TestCurrentWindowIsByTheClock(t *testing.T) {
	start := time.Date(2026, 11, 22, 10, 4, 0, 0, time.UTC)
	v := counts.Video{Live: likes.RunningCounts{Video: "cat", Total: 5}}
	for i, w := range likes.Windows {
		first := w.First(likes.PaneOf(start.UnixMilli(), pane))
		v.Live.Windows[i] = likes.WindowCount{Start: first.Start(pane), End: (first + likes.Pane(w.Panes)).Start(pane), Count: 5}
	}
	for _, tc := range []struct {
		name       string
		at         string
		window     int
		count      uint64
		start, end string
	}{
		{"within the window", "10:04:59.999", 0, 5, "10:04:00", "10:05:00"},
		{"the end is exclusive", "10:05:00", 0, 0, "10:05:00", "10:06:00"},
		{"long after the window", "11:33:20", 0, 0, "11:33:00", "11:34:00"},
		{"the 5-minute window has ended", "10:05:00", 1, 0, "10:05:00", "10:10:00"},
		{"the 10-minute window is still open", "10:09:59", 2, 5, "10:00:00", "10:10:00"},
		{"the gateway's clock is behind", "10:03:58", 0, 5, "10:04:00", "10:05:00"},
	} {
		now, err := time.Parse(time.DateOnly+" 15:04:05.999", "2026-11-22 "+tc.at)
		if err != nil {
			t.Fatal(err)
		}
		got := v.Current(tc.window, now, pane)
		if got.Count != tc.count || got.Start.Format(time.TimeOnly) != tc.start || got.End.Format(time.TimeOnly) != tc.end {
			t.Errorf("%s: got %+v, want %d in [%s, %s)", tc.name, got, tc.count, tc.start, tc.end)
		}
	}
}
