package feed_test

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// stallingDisk is a store whose next write can stand still. It fails the test if anything else changes it meanwhile.
type stallingDisk struct {
	kv.Store
	t          *testing.T
	stallsNext atomic.Bool
	stalled    atomic.Bool
	result     chan error // ends the write that stands still
	beforeCopy func()
}

func (d *stallingDisk) BeforeCopy(save func()) { d.beforeCopy = save }

func (d *stallingDisk) Write(rows []kv.Row) error {
	d.refuseOverlap("Write")
	if d.stallsNext.Swap(false) {
		d.stalled.Store(true)
		defer d.stalled.Store(false)
		if err := <-d.result; err != nil {
			return err
		}
	}
	return d.Store.Write(rows)
}

func (d *stallingDisk) Clear(begin, end []byte) error {
	d.refuseOverlap("Clear")
	return d.Store.Clear(begin, end)
}

func (d *stallingDisk) Open() error {
	d.refuseOverlap("Open")
	return d.Store.Open()
}

func (d *stallingDisk) refuseOverlap(call string) {
	if d.stalled.Load() {
		d.t.Errorf("%s during a write", call)
	}
}

// duringWrite calls test while a save stands still. That save has the first likes of a cat and a dog.
func duringWrite(t *testing.T, test func(w *world, f *feed.Feed, disk *stallingDisk, stop func())) {
	inWorld(t, func(w *world) {
		disk := &stallingDisk{Store: kvtest.New(), t: w.T, result: make(chan error)}
		w.history, w.store = 1<<20, disk
		w.create()
		f, stop := w.feed()
		defer stop()
		defer close(disk.result)
		time.Sleep(3 * time.Second)
		w.running("owl", 1, 1)
		time.Sleep(100 * time.Millisecond) // its save is over, and the next one waits for a second
		disk.stallsNext.Store(true)
		w.running("cat", 1, 1)
		w.running("dog", 1, 1)
		w.final(0, "dog", 1, 1)
		time.Sleep(3 * time.Second)
		if !disk.stalled.Load() {
			w.Fatal("no write has begun")
		}
		test(w, f, disk, stop)
	})
}

// restartFromDisk lets all counts expire in Kafka, so that the next feed has only what is on the disk.
func (w *world) restartFromDisk() (*feed.Feed, func()) {
	w.expire(append(w.topics.Aggregations[:], w.topics.Live)...)
	f, stop := w.feed()
	time.Sleep(5 * time.Second)
	return f, stop
}

// Running counts flow during a write, and final counts wait for it. Whether it succeeds or not, nothing is lost.
func TestRunningCountsFlowDuringAWrite(t *testing.T) {
	for _, result := range []error{nil, errors.New("full")} {
		duringWrite(t, func(w *world, f *feed.Feed, disk *stallingDisk, stop func()) {
			start := time.Now().Truncate(pane).Add(-pane)
			w.received("caught up", "running owl 1 of 1", "running cat 1 of 1", "running dog 1 of 1", "final 1min dog 1 of 1")
			w.final(0, "cat", 2, 2)
			w.running("cat", 2, 2)
			w.erase("owl", time.Now())
			time.Sleep(time.Second)
			w.received("running cat 2 of 2", "running owl 0 of 0")
			w.staysLive(f, 3*time.Second)
			if got := siteLikes(f, start); got != 1 {
				t.Errorf("the history has %d likes during the write, want 1", got)
			}

			disk.result <- result
			time.Sleep(time.Second)
			if failing := f.Status().FolderFailing; failing != (result != nil) {
				t.Errorf("after the result %v, the folder is failing: %t", result, failing)
			}
			stop()
			f, stop = w.restartFromDisk()
			defer stop()
			var totals []int64
			for _, id := range []likes.VideoID{"cat", "dog", "owl", "live"} {
				totals = append(totals, video(f, id).Live.Total)
			}
			if !slices.Equal(totals, []int64{2, 1, 0, 6}) || siteLikes(f, start) != 3 || f.Counts().Videos() != 3 {
				t.Errorf("after the result %v: the totals %v of %d videos, and %d likes in the history",
					result, totals, f.Counts().Videos(), siteLikes(f, start))
			}
		})
	}
}

// A write that is not a save of the counts leaves many of them unsaved. Running counts flow during it all the same.
func TestRunningCountsFlowBesideUnsavedOnes(t *testing.T) {
	race.SkipSlow(t)
	duringWrite(t, func(w *world, f *feed.Feed, disk *stallingDisk, _ func()) {
		disk.result <- nil
		time.Sleep(100 * time.Millisecond)
		var records []*kgo.Record
		for i := range 2 * kv.MaxUnsaved {
			records = append(records, w.liveRecord(likes.VideoID(fmt.Sprint(i)), 1, 1))
		}
		if err := w.client.ProduceSync(w.Context(), records...).FirstErr(); err != nil {
			w.Fatal(err)
		}
		disk.stallsNext.Store(true)
		time.Sleep(15 * time.Second)
		if !disk.stalled.Load() {
			w.Fatal("no probe has begun")
		}
		w.staysLive(f, 3*time.Second)
	})
}

// sluggishDisk is a store whose writes take longer than the pause between two saves.
type sluggishDisk struct{ kv.Store }

func (d sluggishDisk) Write(rows []kv.Row) error {
	time.Sleep(1500 * time.Millisecond)
	return d.Store.Write(rows)
}

// The history gets its older counts even if one write follows another.
func TestOlderCountsAreReadBetweenWrites(t *testing.T) {
	inWorld(t, func(w *world) {
		w.history, w.store = 1<<20, sluggishDisk{kvtest.New()}
		w.create()
		w.publishHours(1)
		f, stop := w.feed()
		defer stop()
		time.Sleep(30 * time.Second)
		if got := historyOf(f, 0, "cat", w.start.Add(-2*time.Hour), time.Now()).Counts; len(got) != 60 {
			t.Errorf("the history has %d counts, want 60", len(got))
		}
	})
}

// Since running counts go on, a write that never ends must show in another way.
func TestStalledWriteIsReported(t *testing.T) {
	duringWrite(t, func(w *world, f *feed.Feed, disk *stallingDisk, _ func()) {
		early := f.Status().FolderFailing
		time.Sleep(30 * time.Second)
		late := f.Status().FolderFailing
		disk.result <- nil
		time.Sleep(time.Second)
		if after := f.Status().FolderFailing; early || !late || after {
			t.Errorf("the folder is failing at first: %t, later: %t, and after the write: %t", early, late, after)
		}
	})
}

// A crash right after a write finds counts that match its offsets, however many have changed during the write.
func TestCrashAfterAWrite(t *testing.T) {
	duringWrite(t, func(w *world, f *feed.Feed, disk *stallingDisk, stop func()) {
		w.running("cat", 2, 2)
		w.running("ant", 1, 1)
		time.Sleep(time.Second)
		disk.result <- nil
		disk.stallsNext.Store(true)
		synctest.Wait()
		crashed := kvtest.New()
		disk.Scan(nil, []byte{kv.EndOfKeys}, func(key, value []byte) { crashed.Rows[string(key)] = slices.Clone(value) })
		if crashed.Rows["dog"] == nil || crashed.Rows["ant"] != nil {
			w.Fatalf("the disk has %q, want the dog and not the ant", crashed.Rows)
		}
		w.store = crashed
		next, stopNext := w.feed()
		defer stopNext()
		time.Sleep(3 * time.Second)
		if cat, ant := video(next, "cat"), video(next, "ant"); cat.Total() != 2 || ant.Total() != 1 || next.Counts().Videos() != 4 {
			t.Errorf("the totals are %d and %d, of %d videos", cat.Total(), ant.Total(), next.Counts().Videos())
		}
	})
}

// Whatever changes the history or the disk waits for the write, and goes on after it.
func TestWhatWaitsForAWrite(t *testing.T) {
	for name, work := range map[string]func(w *world, f *feed.Feed, disk *stallingDisk, stop func()){
		"the shutdown": func(_ *world, _ *feed.Feed, _ *stallingDisk, stop func()) { stop() },
		"a copy": func(w *world, _ *feed.Feed, disk *stallingDisk, _ func()) {
			w.running("ant", 1, 1)
			time.Sleep(time.Second)
			disk.beforeCopy()
			if row, _ := disk.Get([]byte("ant")); row == nil {
				w.Error("the copy lacks what has come during the write")
			}
		},
		"a backfill": func(w *world, f *feed.Feed, _ *stallingDisk, _ func()) {
			feed.InTurn(f, w.Context(), func(*history.History) error { return nil })
		},
		"a new beginning": func(w *world, f *feed.Feed, _ *stallingDisk, _ func()) {
			w.replace(w.topics.Live)
			for f.Counts().Videos() != 1 { // only the dog has a final count
				time.Sleep(100 * time.Millisecond)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			duringWrite(t, func(w *world, f *feed.Feed, disk *stallingDisk, stop func()) {
				done := make(chan struct{})
				go func() {
					defer close(done)
					work(w, f, disk, stop)
				}()
				select {
				case <-done:
					t.Error("it has not waited")
				case <-time.After(10 * time.Second):
				}
				disk.result <- nil
				select {
				case <-done:
				case <-time.After(10 * time.Second):
					w.Fatal("it does not go on")
				}
			})
		})
	}
}
