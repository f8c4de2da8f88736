package state

import (
	"strings"
	"testing"
)

// A program without RocksDB refuses COUNTER_STORE=rocksdb. Each remedy that the error names
// works: setting COUNTER_STORE to memory or auto, or building the program with RocksDB.
func TestRemediesWithoutRocksDB(t *testing.T) {
	open := func(kind Kind) error {
		d, err := OpenDir(t.TempDir(), Config{Kind: kind})
		if err != nil {
			return err
		}
		return d.Close()
	}
	built := rocksDB
	defer func() { rocksDB = built }()
	rocksDB = nil
	if err := open(InRocksDB); err == nil || !strings.Contains(err.Error(), "set COUNTER_STORE to memory or auto, or build it with CGO_ENABLED=1") {
		t.Errorf("got %v, want an error with the remedies", err)
	}
	for _, kind := range []Kind{"memory", "auto"} {
		if err := open(kind); err != nil {
			t.Errorf("COUNTER_STORE=%s: %v", kind, err)
		}
	}
	if rocksDB = built; built != nil {
		if err := open(InRocksDB); err != nil {
			t.Errorf("built with cgo: %v", err)
		}
	}
}
