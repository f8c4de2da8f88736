package feed_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// slowDisk is a store whose reads of the history take time, and which may be full. The history is locked
// meanwhile, so a test that read it would stop fake time.
type slowDisk struct {
	kv.Store
	read time.Duration
	full atomic.Bool
}

func (d *slowDisk) Get(key []byte) ([]byte, error) {
	if key[0] == kv.HistoryKey {
		time.Sleep(d.read)
	}
	return d.Store.Get(key)
}

func (d *slowDisk) GetNext(key []byte) ([]byte, error) { return d.Get(key) }

func (d *slowDisk) Write(rows []kv.Row) error {
	if d.full.Load() {
		return errors.New("full")
	}
	return d.Store.Write(rows)
}

// closeWindow publishes a final count of the last pane for each of many videos, and returns when that pane began.
func (w *world) closeWindow(videos int) time.Time {
	w.Helper()
	end := time.Now().Truncate(pane)
	var records []*kgo.Record
	for i := range videos {
		f := likes.Final{Type: "1min", Video: likes.VideoID(fmt.Sprint(i)), Count: 1, Total: 1, Start: end.Add(-pane), End: end}
		records = append(records, &kgo.Record{Topic: w.topics.Aggregations[0], Value: f.Append(nil)})
	}
	if err := w.client.ProduceSync(context.Background(), records...).FirstErr(); err != nil {
		w.Fatal(err)
	}
	return end.Add(-pane)
}

// staysLive checks for a while that each running count shows within half a second, and that none is stale.
func (w *world) staysLive(f *feed.Feed, span time.Duration) {
	w.Helper()
	for range span / (500 * time.Millisecond) {
		total, _ := f.Counts().Total("live")
		w.running("live", 1, uint64(total+1))
		time.Sleep(500 * time.Millisecond)
		if got, _ := f.Counts().Total("live"); got != total+1 || f.State().Stale {
			w.Fatalf("the total is %d in the state %+v, want %d and fresh", got, f.State(), total+1)
		}
	}
}

func siteLikes(f *feed.Feed, start time.Time) (sum uint64) {
	for _, c := range historyOf(f, 0, "", start, start.Add(pane)).Counts {
		sum += c.Count
	}
	return sum
}

// While the history works through a large window, running counts go first, and the history says how far it has come.
func TestFinalCountsGiveWay(t *testing.T) {
	race.SkipSlow(t)
	inWorld(t, func(w *world) {
		const videos = 50_000                                                                     // more than the backlog holds
		w.history, w.store = 1<<30, &slowDisk{Store: kvtest.New(), read: 1600 * time.Microsecond} // 100 s in all, with the rests
		w.create()
		f, stop := w.feed()
		defer stop()
		time.Sleep(5 * time.Second)
		published := time.Now()
		start := w.closeWindow(videos)
		w.staysLive(f, 30*time.Second)
		if s := f.Status().History; s.Stale || s.AsOf.After(published) {
			t.Errorf("after half a minute: %+v, want a history that says it lags", s)
		}
		w.staysLive(f, 40*time.Second)
		if s := f.Status().History; !s.Stale || s.Reason != status.GatewayBehind {
			t.Errorf("after more than a minute: %+v, want a stale history", s)
		}
		w.staysLive(f, time.Minute)
		if got, s := siteLikes(f, start), f.Status().History; got != videos || s.Stale || !f.Status().HistoryRead.Equal(f.State().AsOf) {
			t.Errorf("in the end: %d likes in the state %+v, want %d, and read up to %+v", got, s, videos, f.State())
		}
	})
}

// Erasures in the history take turns with running counts, and all of them end.
func TestErasuresGiveWay(t *testing.T) {
	inWorld(t, func(w *world) {
		const videos = 100
		disk := &slowDisk{Store: kvtest.New(), read: 20 * time.Millisecond}
		w.history, w.store = 1<<30, disk
		w.create()
		start := w.closeWindow(videos)
		f, stop := w.feed()
		defer stop()
		time.Sleep(10 * time.Second)
		if got := siteLikes(f, start); got != videos {
			t.Fatalf("%d likes before the erasures, want %d", got, videos)
		}
		var records []*kgo.Record
		for i := range videos {
			for _, topic := range append(w.topics.Aggregations[:], w.topics.Live) {
				records = append(records, tombstone(topic, likes.VideoID(fmt.Sprint(i)), start.Add(pane)))
			}
		}
		kafkatest.Produce(w.T, w.client, records...)
		w.staysLive(f, 20*time.Second)
		if got := siteLikes(f, start); got != 0 {
			t.Errorf("%d likes are left", got)
		}
	})
}

// While the disk is full, the history stops growing, and totals go on. Nothing is lost.
func TestFinalCountsWaitForTheDisk(t *testing.T) {
	race.SkipSlow(t)
	inWorld(t, func(w *world) {
		const videos = 80_000
		disk := &slowDisk{Store: kvtest.New()}
		w.history, w.store = 1<<30, disk
		w.create()
		f, stop := w.feed()
		defer stop()
		time.Sleep(5 * time.Second)
		disk.full.Store(true)
		start := w.closeWindow(videos)
		w.staysLive(f, 70*time.Second)
		if got := siteLikes(f, start); got > videos/2 || !f.Status().History.Stale {
			t.Errorf("on a full disk: %d likes in the state %+v, want few, and stale", got, f.Status().History)
		}
		disk.full.Store(false)
		w.staysLive(f, 20*time.Second)
		if got := siteLikes(f, start); got != videos || f.Status().History.Stale {
			t.Errorf("afterwards: %d likes in the state %+v, want %d, and fresh", got, f.Status().History, videos)
		}
	})
}

// Final counts expire while a gateway is cut off from Kafka. Its sums say so, whether or not later ones follow.
func TestFinalCountsExpireUnread(t *testing.T) {
	for later := range uint64(2) {
		inWorld(t, func(w *world) {
			w.history = 1 << 20
			w.create()
			f, stop := w.feed()
			defer stop()
			time.Sleep(5 * time.Second)
			w.cut(true)
			time.Sleep(pane)
			w.final(0, "cat", 500, 500)
			lost := time.Now()
			w.expire(w.topics.Aggregations[0])
			time.Sleep(pane)
			if later > 0 {
				w.final(0, "cat", later, 501)
			}
			w.cut(false)
			time.Sleep(20 * time.Second)
			got := historyOf(f, 0, "cat", w.start, time.Now())
			if got.CompleteSince.Before(lost) || len(got.Counts) != int(later) || f.Status().History.Stale {
				t.Errorf("got %+v in the state %+v, want it fresh, and complete only after %v", got, f.Status().History, lost)
			}
			if n := w.lines("Kafka has deleted final counts"); n != 1 {
				t.Errorf("%d warnings, want 1", n)
			}
		})
	}
}
