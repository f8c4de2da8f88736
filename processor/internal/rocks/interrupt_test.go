//go:build cgo

package rocks_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/state"
)

// If a process has to end while it reads a store in full, the store is not
// reported as damaged, and the next process can open it.
func TestInterruptedCheckIsNoDamage(t *testing.T) {
	dir := t.TempDir()
	store := filepath.Join(dir, "count-0")
	if err := os.Rename(written(t), store); err != nil {
		t.Fatal(err)
	}
	marker := filepath.Join(store, "mark")
	if err := os.WriteFile(marker, []byte("o"), 0o644); err != nil { // as kill -9 leaves it
		t.Fatal(err)
	}
	cfg := small
	cfg.RocksDB = rocks.InFolder
	d, err := state.OpenDir(dir, cfg)
	if err != nil {
		t.Fatal(err)
	}
	d.Interrupt()
	if _, err := d.Open(0); !errors.Is(err, state.ErrInterrupted) || errors.Is(err, state.ErrDamaged) {
		t.Errorf("an interrupted Open: %v, want %v", err, state.ErrInterrupted)
	}
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	if n, err := use(newShared(t, small), store); n == 0 || err != nil {
		t.Errorf("the next process found %d batches, %v, want some, and no error", n, err)
	}
}

// If a process is killed while it reads a store in full, that is not a sign of
// damage: the next process reads the store again. The store is reported as
// damaged only after three such unfinished checks in a row.
func TestKillDuringCheckIsNoDamage(t *testing.T) {
	for _, left := range []struct {
		mark    string
		damaged bool
	}{{"k", false}, {"l", false}, {"m", true}} {
		store := written(t)
		if err := os.WriteFile(filepath.Join(store, "mark"), []byte(left.mark), 0o644); err != nil {
			t.Fatal(err)
		}
		n, err := use(newShared(t, small), store)
		if errors.Is(err, state.ErrDamaged) != left.damaged || !left.damaged && (n == 0 || err != nil) {
			t.Errorf("marker %q: %d batches, error %v; ErrDamaged expected: %v", left.mark, n, err, left.damaged)
		}
	}
}
