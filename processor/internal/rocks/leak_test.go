//go:build cgo

package rocks_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Memory that is allocated in C is freed. In each round, the test opens, writes, reads and closes
// a store. After a few rounds to warm up, further rounds must not make the process larger.
func TestCMemoryIsFreed(t *testing.T) {
	race.SkipSlow(t)
	// This test does not use the package variable small as its configuration. With such small buffers,
	// the test would mostly wait for compactions.
	shared := newShared(t, state.Config{WriteBufferBytes: 512 << 10, CacheBytes: 1 << 20})
	dir := t.TempDir()
	ids := make([]string, 500)
	for i := range ids {
		ids[i] = fmt.Sprintf("video-%04d", i)
	}
	var few []string // ids so far apart that Videos looks up each one instead of using an iterator
	for i := 0; i < len(ids); i += 20 {
		few = append(few, ids[i], ids[i]+" no such id")
	}
	videos := make([]window.Video, len(ids))
	round := func(n int) {
		s, err := shared.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		var b state.WriteBatch
		for p := n * 20; p < n*20+20; p++ {
			statetest.FillPane(&b, ids, likes.Pane(p))
			if err := s.Apply(&b); err != nil {
				t.Fatal(err)
			}
			if err := s.Videos(ids, videos); err != nil {
				t.Fatal(err)
			}
			for range 20 { // these calls look up each id, whereas the call above uses an iterator
				if err := s.Videos(few, videos[:len(few)]); err != nil {
					t.Fatal(err)
				}
			}
			rows := s.Pane(likes.Pane(p), "")
			for rows.Next() {
			}
			if err := rows.Close(); err != nil {
				t.Fatal(err)
			}
		}
		left := s.Pane(likes.Pane(n*20+19), "") // closing the store frees these rows, too
		left.Next()
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if left.Next() || left.Close() == nil {
			t.Error("the rows of a pane are still usable after their store was closed")
		}
	}
	const warm, more = 10, 30
	for n := range warm {
		round(n)
	}
	before := residentBytes(t)
	for n := range more {
		round(warm + n)
	}
	grown := residentBytes(t) - before
	t.Logf("%d KiB after %d rounds, %+d KiB after %d more", before>>10, warm, grown>>10, more)
	// A leak of the write batches alone would be enough to exceed this limit.
	if limit := more * 20 * len(ids) * 100 / 4; grown > limit {
		t.Errorf("the process has grown by %d bytes, want less than %d", grown, limit)
	}
}

// residentBytes returns the resident memory of the process, including memory allocated in C.
func residentBytes(t *testing.T) int {
	b, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		t.Skipf("no /proc here: %v", err)
	}
	var size, resident int
	if _, err := fmt.Fscan(bytes.NewReader(b), &size, &resident); err != nil {
		t.Fatal(err)
	}
	return resident * os.Getpagesize()
}

// Rows of old panes are removed from disk: after a thousand panes a store
// is at most ten times as large as the data that it has to keep.
func TestDiskIsBounded(t *testing.T) {
	race.SkipShort(t)
	shared, dir := newShared(t, small), t.TempDir()
	s, err := shared.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	ids := make([]string, 300)
	for i := range ids {
		ids[i] = fmt.Sprintf("video-%04d", i)
	}
	var b state.WriteBatch
	written := 0
	for p := range 1000 {
		statetest.FillPane(&b, ids, likes.Pane(p))
		written += b.Size()
		if err := s.Apply(&b); err != nil {
			t.Fatal(err)
		}
	}
	size := dirBytes(t, dir)
	kept := written / 1000 * likes.LongestWindow
	t.Logf("%d KiB on disk, %d KiB to keep, %d KiB written", size>>10, kept>>10, written>>10)
	if size > 10*kept {
		t.Errorf("%d bytes on disk, want at most %d", size, 10*kept)
	}
}

func dirBytes(t *testing.T, dir string) int {
	size := 0
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".sst" {
			return nil //nolint:nilerr // a compaction has deleted the file
		}
		if info, err := e.Info(); err == nil {
			size += int(info.Size())
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return size
}
