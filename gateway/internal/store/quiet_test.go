package store_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/resume"
	"distributed-counter/gateway/internal/store"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
)

// oldPeriods is enough for a pause of over five minutes between saves, which is as long as most stories.
const oldPeriods = 9000

// age gives the gateway's state a list of periods as long as that of a site that has been quiet for months. The periods
// are empty, as after an erasure, so no count changes.
func (w *world) age() {
	w.g.stop()
	s, err := store.OpenOn(w.disk, store.Config{Dir: "/gateway", MemoryBytes: 16 << 20})
	must(w.T, err)
	row, err := s.Get([]byte{kv.StateKey})
	must(w.T, err)
	var periods strings.Builder
	for n := range oldPeriods {
		fmt.Fprintf(&periods, `{"window":0,"number":%d,"size":0},`, 1_000_000+n)
	}
	state := resume.Parse([]byte(strings.Replace(string(row), `"periods":[`, `"periods":[`+periods.String(), 1)))
	if len(state.History.Periods) < oldPeriods {
		w.Fatalf("cannot add periods to the state %s", row)
	}
	must(w.T, errors.Join(s.Write([]kv.Row{state.Row()}), s.Close()))
	w.start()
}

// savedAt returns when the gateway has last saved.
func (w *world) savedAt() time.Time {
	row, err := w.g.folder.Get([]byte{kv.StateKey})
	must(w.T, err)
	var state struct{ At time.Time }
	must(w.T, json.Unmarshal(row, &state))
	return state.At
}

// inOldWorld runs a test with an old gateway that has just saved and flushed, and so has a long rest ahead.
func inOldWorld(t *testing.T, test func(*world)) {
	race.SkipDetector(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		w.age()
		w.idle(store.FlushEvery + 15*time.Second)
		test(w)
	})
}

// idle lets the fleet work, and asks the gateway nothing.
func (w *world) idle(d time.Duration) {
	for range d / time.Second {
		w.work()
		time.Sleep(time.Second)
	}
}

func TestOldGatewaySavesSeldom(t *testing.T) {
	inOldWorld(t, func(w *world) {
		saves := make(map[time.Time]bool)
		for range 12 {
			w.like(false, "cat")
			w.idle(time.Minute)
			saves[w.savedAt()] = true
		}
		if n := len(saves); n < 2 || n > 4 {
			w.Errorf("%d states in twelve minutes, want one about every five", n)
		}
	})
}

// A gateway without new counts writes no table, whatever its age. It does save the last counts, and forgets an erasure.
func TestIdleGatewayWritesNothing(t *testing.T) {
	race.SkipSlow(t)
	for _, old := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 0)
			if old {
				w.age()
			}
			w.like(false, "cat")
			w.erase(dog)
			w.publishAll()
			w.idle(22 * time.Minute)
			saved, tables := w.savedAt(), w.disk.tables.Load()
			w.idle(12 * time.Minute)
			if n := w.disk.tables.Load() - tables; n != 0 || !w.savedAt().Equal(saved) {
				t.Errorf("old: %t: %d new tables, and a save at %v after that at %v", old, n, w.savedAt(), saved)
			}
			w.powerOff()
			s, err := store.OpenOn(w.disk, store.Config{Dir: "/gateway", MemoryBytes: 16 << 20})
			must(t, err)
			row, err := s.Get([]byte{kv.StateKey})
			must(t, errors.Join(err, s.Close()))
			if state := resume.Parse(row); !state.At.Equal(saved) || len(state.Away) > 0 {
				t.Errorf("old: %t: the disk has the state of %v with the erasures %v, want that of %v with none",
					old, state.At, state.Away, saved)
			}
		})
	}
}

func TestCopyOfAnOldGatewayHasTheNewestCounts(t *testing.T) {
	inOldWorld(t, func(w *world) {
		w.like(false, "cat", "cat")
		w.publishAll()
		w.restore()
		if got := w.g.get("/videos/cat/likes/sum").Likes; got != oldDays+2 {
			w.Errorf("the restored history has %d likes, want %d", got, oldDays+2)
		}
	})
}

func TestOldGatewayFlushesAnErasure(t *testing.T) {
	inOldWorld(t, func(w *world) {
		w.erase(fox) // its save starts a flush, so the next one cannot
		w.idle(5 * time.Second)
		w.erase(dog)
		w.idle(store.FlushEvery + 15*time.Second)
		w.powerOff()
		s, err := store.OpenOn(w.disk, store.Config{Dir: "/gateway", MemoryBytes: 16 << 20})
		must(w.T, err)
		rows, err := store.AllRows(s)
		must(w.T, errors.Join(err, s.Close()))
		owls := 0
		for key := range rows {
			owls += strings.Count(key, owl)
			if strings.Contains(key, dog) {
				w.Errorf("the disk still has the row %q", key)
			}
		}
		if owls == 0 {
			w.Error("the disk has no row of a video that was not erased")
		}
	})
}

func TestOldGatewayNoticesAFullDisk(t *testing.T) {
	inOldWorld(t, func(w *world) {
		for _, full := range []bool{true, false} {
			w.disk.full.Store(full)
			w.idle(11 * time.Second)
			if failing := w.g.gauges()["folder_failing"] == 1; failing != full {
				w.Errorf("the disk is full: %t, but the alert fires: %t", full, failing)
			}
		}
	})
}

func TestOldGatewayNoticesADiskThatRefusesFiles(t *testing.T) {
	inOldWorld(t, func(w *world) {
		before := w.disk.created.Load()
		w.idle(2 * time.Minute)
		if n := w.disk.created.Load() - before; n > 3 {
			w.Errorf("a resting gateway has created %d files in two minutes", n)
		}
		for _, frozen := range []bool{true, false} {
			w.disk.frozen.Store(frozen)
			w.idle(time.Minute)
			if failing := w.g.gauges()["folder_failing"] == 1; failing != frozen {
				w.Errorf("the disk refuses files: %t, but the alert fires: %t", frozen, failing)
			}
		}
	})
}
