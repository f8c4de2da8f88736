package store

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"distributed-counter/internal/kv"
)

// slowCompactions is a file system on which compactions stand still until a channel is closed.
type slowCompactions struct {
	vfs.FS
	until <-chan struct{}
}

func (fs slowCompactions) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if category == compactionFiles {
		<-fs.until
	}
	return fs.FS.Create(name, category)
}

// Flushes that pile up refuse a Write only if compactions lack space, and not if they are merely slow.
func TestSlowCompactionsAreNoFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		goOn := make(chan struct{})
		s, err := Open(Config{Dir: "/gateway", MemoryBytes: 1 << 20, fs: slowCompactions{newDisk(), goOn}})
		must(t, err)
		defer func() { must(t, s.Close()) }()
		defer close(goOn)
		for flushes := range mostSublevels + 2 {
			if err := s.Write([]kv.Row{{Key: []byte("cat"), Value: []byte("1")}}); err != nil {
				t.Fatalf("after %d flushes: %v", flushes, err)
			}
			time.Sleep(flushEvery)
		}
		if n := s.db.Metrics().Levels[0].Sublevels; n < mostSublevels {
			t.Errorf("only %d flushes have piled up, want %d", n, mostSublevels)
		}
	})
}

// Only a flush that frees cleared rows may write into the reserve.
func TestRefusedWriteLeavesTheReserveAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 128, asItIs)
		rows := func() []kv.Row { return []kv.Row{s.row(s.anyVideo(), 52)} }
		must(t, s.Clear([]byte("0"), []byte("c")))
		time.Sleep(flushEvery)
		must(t, s.save(rows())) // flushes
		must(t, s.save(rows())) // stays in memory
		s.disk.setFree(testReserve - 1)
		if err := s.save(rows()); !errors.Is(err, errFull) {
			t.Fatalf("got %v, want errFull", err)
		}
		if free, _, _ := s.disk.counts(); free < testReserve-1 {
			t.Errorf("%d bytes of the reserve are gone", testReserve-1-free)
		}
	})
}
