//go:build cgo

package rocks_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/state"
)

func TestSetAsideKeepsEveryStore(t *testing.T) {
	dir, err := state.OpenDir(t.TempDir(), state.Config{Kind: state.InRocksDB, RocksDB: rocks.InFolder})
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	kept := make(map[string]bool)
	for range 2 {
		store, err := dir.Open(1)
		if err != nil {
			t.Fatal(err)
		}
		if err := store.Close(); err != nil {
			t.Fatal(err)
		}
		folder, err := dir.SetAside(1)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(filepath.Join(folder, "CURRENT")); err != nil {
			t.Error(err)
		}
		kept[folder] = true
	}
	if left, err := dir.Partitions(); len(kept) != 2 || len(left) > 0 || err != nil {
		t.Errorf("set aside %v, and left %v (%v); want two folders, and no store", kept, left, err)
	}
}

func openDir(t *testing.T, path string) *state.Dir {
	t.Helper()
	d, err := state.OpenDir(path, state.Config{RocksDB: rocks.InFolder})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func wantPartitions(t *testing.T, of interface{ Partitions() ([]int, error) }, want ...int) {
	t.Helper()
	if got, err := of.Partitions(); err != nil || !slices.Equal(got, want) {
		t.Errorf("partitions: got %v, %v, want %v", got, err, want)
	}
}

// Other folders in a data directory do not count as stores.
func TestDirKeepsStores(t *testing.T) {
	path := t.TempDir()
	if err := os.Mkdir(filepath.Join(path, "kafka"), 0o755); err != nil {
		t.Fatal(err)
	}
	d := openDir(t, path)
	for _, p := range []int{0, 12} {
		s, err := d.Open(p)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	wantPartitions(t, d, 0, 12)
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
}

// Close frees nothing while a store is open.
func TestDirCloseWithOpenStores(t *testing.T) {
	d := openDir(t, t.TempDir())
	s, err := d.Open(0)
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Close(); err == nil {
		t.Error("Close with an open store: got no error")
	}
	if _, _, err := s.Head(); err != nil {
		t.Errorf("the open store after a failed Close of the directory: %v", err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err == nil {
		t.Error("second Close of a store: got no error")
	}
	if err := d.Close(); err != nil {
		t.Errorf("Close without open stores: %v", err)
	}
}
