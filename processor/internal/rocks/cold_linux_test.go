//go:build cgo

package rocks_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"

	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// A look-up reads a few blocks, however large a table's filter and index are beside the cache. The catalog is small,
// so that the test is quick, and the caches are smaller in proportion.
func TestColdVideoCostsAFewBlocks(t *testing.T) {
	const videos, lookUps, mostBytes = 60_000, 200, 32_000 // the filter has 75 kB
	ids := statetest.VideoIDs(videos)
	for _, c := range []struct {
		name         string
		wholeFilters bool
		cache        int
	}{
		{name: "the cache is smaller than the filter", cache: 64 << 10},
		{name: "old tables, whose filter and index fit", wholeFilters: true, cache: 2 << 20},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			writer := newShared(t, state.Config{})
			if c.wholeFilters {
				writer.WriteWholeFilters()
			}
			writeCatalog(t, writer, dir, ids)

			shared := newShared(t, state.Config{CacheBytes: c.cache})
			s, err := shared.Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			random := rand.New(rand.NewPCG(1, 2))
			for _, suffix := range []string{"", ", which the store does not have"} {
				read := bytesRead(t, func() {
					for range lookUps {
						id, video := ids[random.IntN(videos)]+suffix, make([]window.Video, 1)
						if err := s.Videos([]string{id}, video); err != nil || video[0].Published() != (suffix == "") {
							t.Fatalf("video %s: got %+v, %v", id, video[0], err)
						}
					}
				})
				if each := read / lookUps; each > mostBytes {
					t.Errorf("a video%s: %d bytes were read, want at most %d", suffix, each, mostBytes)
				}
			}
			if used := shared.CacheUsage(); used > c.cache {
				t.Errorf("the cache holds %d bytes, want at most %d", used, c.cache)
			}
		})
	}
}

// writeCatalog leaves a store in dir that has the videos in one compacted table.
func writeCatalog(t *testing.T, shared *rocks.Shared, dir string, ids []string) {
	t.Helper()
	s, err := shared.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var batch state.WriteBatch
	statetest.FillPane(&batch, ids, 5)
	if err := s.Apply(&batch); err != nil {
		t.Fatal(err)
	}
	s.Compact()
}

// bytesRead returns how many bytes f reads from files, also from the page cache.
func bytesRead(t *testing.T, f func()) int {
	t.Helper()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	soFar := func() (n int) {
		if _, err := fmt.Sscanf(string(readFile(t, "/proc/thread-self/io")), "rchar: %d", &n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	before := soFar()
	f()
	return soFar() - before
}
