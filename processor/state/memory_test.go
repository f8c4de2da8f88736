package state_test

import (
	"errors"
	"runtime"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
)

// Kill may lose the last write batches, but keeps all earlier batches. The
// killed process can no longer use the store.
func TestDiskKill(t *testing.T) {
	tests := []struct {
		name             string
		batches, lose    int
		wantLost, wantOf int
	}{
		{"lose no batch", 5, 0, 0, 5},
		{"lose the last batch", 5, 1, 1, 4},
		{"try to lose more batches than were applied", 5, 6, 5, 0},
		{"try to lose more than MaxUnflushed batches", 30, 20, state.MaxUnflushed, 30 - state.MaxUnflushed},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var d state.Disk
			old, err := d.Open()
			if err != nil {
				t.Fatal(err)
			}
			if err := statetest.WriteHistory(old, 0, tt.batches); err != nil {
				t.Fatal(err)
			}
			if got := d.Kill(tt.lose); got != tt.wantLost {
				t.Errorf("Kill lost %d batches, want %d", got, tt.wantLost)
			}
			s, err := d.Open()
			if err != nil {
				t.Fatal(err)
			}
			if err := statetest.WriteHistory(old, tt.batches, tt.batches+1); err == nil {
				t.Error("a killed process could still write to the store")
			}
			if err := old.Close(); err == nil {
				t.Error("a killed process closed the store")
			}
			if n, err := statetest.ReadHistory(s); n != tt.wantOf || err != nil {
				t.Errorf("the store still has %d batches, %v, want %d", n, err, tt.wantOf)
			}
		})
	}
}

// Batches from before a Close cannot be lost.
func TestDiskKillAfterClose(t *testing.T) {
	var d state.Disk
	s, err := d.Open()
	if err == nil {
		err = errors.Join(statetest.WriteHistory(s, 0, 3), s.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := d.Open(); err != nil {
		t.Fatal(err)
	}
	if got := d.Kill(5); got != 0 {
		t.Errorf("Kill lost %d batches, want 0", got)
	}
}

func TestDiskDamage(t *testing.T) {
	var d state.Disk
	d.Damage()
	if _, err := d.Open(); !errors.Is(err, state.ErrDamaged) {
		t.Errorf("open: got %v, want ErrDamaged", err)
	}
	if err := d.Destroy(); err != nil {
		t.Fatal(err)
	}
	s, err := d.Open()
	if err != nil {
		t.Fatal(err)
	}
	if n, err := statetest.ReadHistory(s); n != 0 || err != nil {
		t.Errorf("after Destroy: got %d batches, %v, want none", n, err)
	}
}

// The cost of a write batch does not depend on the size of the store. This holds
// even for a simulated disk, which takes a snapshot before each batch.
func TestBatchCostDoesNotDependOnStoreSize(t *testing.T) {
	race.SkipSlow(t)
	const videos, batches = 100_000, 100
	for name, open := range map[string]func() (state.Store, error){
		"simulated disk":     func() (state.Store, error) { return new(state.Disk).Open() },
		"store of a process": func() (state.Store, error) { return openMemory(t).Open(0) },
	} {
		s, err := open()
		if err != nil {
			t.Fatal(err)
		}
		ids := statetest.VideoIDs(videos)
		var b state.WriteBatch
		statetest.FillPane(&b, ids, 1)
		if err := s.Apply(&b); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for i := range batches {
			statetest.FillPane(&b, ids[i:i+1], 2)
			if err := s.Apply(&b); err != nil {
				t.Fatal(err)
			}
		}
		runtime.ReadMemStats(&after)
		if got := (after.TotalAlloc - before.TotalAlloc) / batches; got > 100_000 {
			t.Errorf("%s: a batch of one video in a store of %d allocates %d bytes, want at most 100,000", name, videos, got)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}

// The rows of old panes are freed. So a store does not grow if the same videos are published for hours.
func TestMemoryIsBounded(t *testing.T) {
	race.SkipSlow(t)
	ids := statetest.VideoIDs(2_000)
	s, err := openMemory(t).Open(0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var b state.WriteBatch
	publish := func(from, to likes.Pane) int64 {
		for p := from; p < to; p++ {
			statetest.FillPane(&b, ids, p)
			if err := s.Apply(&b); err != nil {
				t.Fatal(err)
			}
		}
		return statetest.Heap()
	}
	once := publish(0, 30)
	if much := publish(30, 300); much > once+once/2 {
		t.Errorf("the heap has %d bytes after 30 panes and %d after 300, want at most 50%% growth", once, much)
	}
}

func openMemory(t *testing.T) *state.Dir {
	t.Helper()
	d, err := state.OpenDir(t.TempDir(), state.Config{Kind: state.InMemory})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	})
	return d
}
