//go:build cgo

package state_test

import (
	"os"
	"path/filepath"
	"testing"

	"distributed-counter/processor/state"
)

func TestSetAsideKeepsEveryStore(t *testing.T) {
	dir, err := state.OpenDir(t.TempDir(), state.Config{Kind: state.InRocksDB})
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
