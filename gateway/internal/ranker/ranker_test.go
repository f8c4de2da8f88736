package ranker

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

// rig is a bounded Ranker with its data. It computes only in [rig.drain].
type rig struct {
	*Ranker
	t       *testing.T
	disk    kv.Store
	counts  *counts.Counts
	history *history.History
}

func (r *rig) Counts() *counts.Counts    { return r.counts }
func (r *rig) History() *history.History { return r.history }

func newRig(t *testing.T) *rig {
	r := &rig{t: t, disk: kvtest.New()}
	r.counts = counts.New(time.Minute, r.disk)
	r.history = history.New(1<<20, time.Minute, nil, slog.New(slog.DiscardHandler))
	r.Ranker = New(Config{Data: r, Pane: time.Minute, Bounded: true,
		Now: func() (time.Time, status.Status) { return time.Now(), status.Status{} }})
	return r
}

func (r *rig) get(section, client int) Result {
	return r.Get(TotalsOf(history.Section{Prefix: fmt.Sprint(section, "/")}), slices.Values([]string{fmt.Sprint(client)}))
}

func (r *rig) drain() (computed int) {
	for e := r.choose(); e != nil; e = r.choose() {
		r.compute(r.t.Context(), e)
		r.endTurn()
		computed++
	}
	return computed
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) setTotal(id likes.VideoID, total int64) {
	r.counts.SetRunning(&likes.RunningCounts{Video: id, Total: total})
}

func (r *rig) expect(section int, want ...likes.VideoID) {
	r.t.Helper()
	var got []likes.VideoID
	for _, v := range r.get(section, 0).Videos {
		got = append(got, v.Video)
	}
	if !slices.Equal(got, want) {
		r.t.Errorf("section %d: got %v, want %v", section, got, want)
	}
}

func TestQueueIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		for i := range mostWaiting {
			r.must(r.get(i, i/mostOfClient).Err)
		}
		if err := r.get(-1, 0).Err; !errors.Is(err, ErrClientBusy) {
			t.Errorf("one more of a client: got %v, want %v", err, ErrClientBusy)
		}
		for i := mostWaiting; i < 5*mostWaiting; i++ {
			if got := r.get(i, i); !errors.Is(got.Err, ErrBusy) || got.Next != nil {
				t.Fatalf("a new ranking: got %+v, want %v", got, ErrBusy)
			}
			if got := r.get(0, i); got.Err != nil || got.Next == nil {
				t.Fatalf("a ranking that waits already: got %+v, want to wait for it", got)
			}
		}
		if n := max(len(r.rankings), len(r.queue.turns), len(r.queue.wishes)); n > mostWaiting {
			t.Errorf("%d rankings or clients are held, want at most %d", n, mostWaiting)
		}

		time.Sleep(2 * abandonAfter)
		r.get(7, 0)
		if n := r.drain(); n != 1 || !r.get(7, 0).Known {
			t.Errorf("%d rankings were computed, want just the one that is still asked for", n)
		}
		r.must(r.get(-1, 0).Err)
	})
}

func TestCacheKeepsWhatIsUsed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		for i := range mostKept + 100 {
			r.get(i, 0)
			r.drain()
			time.Sleep(time.Millisecond)
			if !r.get(0, 0).Known || !r.get(i, 0).Known {
				t.Fatalf("after %d rankings, the popular or the newest one is forgotten", i)
			}
		}
		if len(r.rankings) != mostKept {
			t.Errorf("%d rankings are kept, want %d", len(r.rankings), mostKept)
		}
	})
}

func TestTotalsOfASection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		for id, total := range map[likes.VideoID]int64{"1/saved": 5, "1/fallen": 9, "1/erased": 7, "1.": 8, "10": 8} {
			r.setTotal(id, total)
		}
		save, _ := r.counts.BeginSave()
		r.must(r.disk.Write(save.Rows()))
		save.Written()
		r.setTotal("1/fallen", 1)
		r.setTotal("1/new", 3)
		r.setTotal("2/new", 3)
		r.expect(1)
		r.drain()
		r.expect(1, "1/erased", "1/saved", "1/new", "1/fallen")

		r.must(r.counts.Erase("1/erased", time.Now(), true))
		r.expect(1, "1/saved", "1/new", "1/fallen") // without a computation
		r.setTotal("1/erased", 2)
		r.drain()
		r.must(r.counts.Erase("1/new", time.Now(), true))
		r.expect(1, "1/saved", "1/erased", "1/fallen")
	})
}
