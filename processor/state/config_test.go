package state

import (
	"strings"
	"testing"
)

// A program without RocksDB refuses COUNTER_STORE=rocksdb. Each remedy that the error names
// works: setting COUNTER_STORE to memory or auto, or building the program with RocksDB.
func TestRemediesWithoutRocksDB(t *testing.T) {
	var rocksDB func(string, Config) Folder
	open := func(kind Kind) error {
		d, err := OpenDir(t.TempDir(), Config{Kind: kind, RocksDB: rocksDB})
		if err != nil {
			return err
		}
		return d.Close()
	}
	if err := open(InRocksDB); err == nil || !strings.Contains(err.Error(), "set COUNTER_STORE to memory or auto, or build it with CGO_ENABLED=1") {
		t.Errorf("got %v, want an error with the remedies", err)
	}
	for _, kind := range []Kind{"memory", "auto"} {
		if err := open(kind); err != nil {
			t.Errorf("COUNTER_STORE=%s: %v", kind, err)
		}
	}
	rocksDB = func(dir string, c Config) Folder { return newStores(InMemory, dir, c) }
	if err := open(InRocksDB); err != nil {
		t.Errorf("built with cgo: %v", err)
	}
}
