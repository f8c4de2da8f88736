//go:build cgo

package rocks_test

import (
	"os"
	"path/filepath"
	"testing"

	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
)

func init() {
	stores["rocksdb"] = func(b *testing.B) state.Store {
		s, err := newShared(b, state.Config{}).Open(b.TempDir())
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { s.Close() })
		return s
	}
}

func TestRocksDB(t *testing.T) {
	shared := newShared(t, state.Config{})
	statetest.Run(t, func(t testing.TB) statetest.Disk { return directory{shared, t.TempDir()} })
}

func TestRocksDBBehindWriteBack(t *testing.T) {
	shared := newShared(t, state.Config{})
	statetest.Run(t, func(t testing.TB) statetest.Disk {
		return statetest.BehindWriteBack(directory{shared, t.TempDir()}, 40<<10)
	})
}

func newShared(t testing.TB, c state.Config) *rocks.Shared {
	s := rocks.NewShared(c)
	t.Cleanup(s.Close)
	return s
}

// directory is a statetest.Disk.
type directory struct {
	shared *rocks.Shared
	path   string
}

func (d directory) Open() (state.Store, error) { return d.shared.Open(d.path) }
func (d directory) Destroy() error             { return rocks.DestroyStore(d.path) }

func TestFolder(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "made when needed")
	f := newShared(t, state.Config{}).Folder(dir)
	wantPartitions(t, f)
	for _, p := range []int{11, 2, 0} {
		s, err := f.Open(p)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	for _, other := range []string{"count-", "count-x", "count--1", "count-03", "member"} {
		if err := os.Mkdir(filepath.Join(dir, other), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "count-7"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	wantPartitions(t, f, 0, 2, 11)
	for _, p := range []int{2, 5} { // partition 5 has no store
		if err := f.Destroy(p); err != nil {
			t.Fatal(err)
		}
	}
	wantPartitions(t, f, 0, 11)
}

// BenchmarkOpen opens and closes a store that holds a million videos.
func BenchmarkOpen(b *testing.B) {
	shared, dir := newShared(b, state.Config{}), b.TempDir()
	s, err := shared.Open(dir)
	if err != nil {
		b.Fatal(err)
	}
	applyAll(b, s, statetest.VideoIDs(1_000_000), 5)
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		s, err := shared.Open(dir)
		if err != nil {
			b.Fatal(err)
		}
		if _, ok, err := s.Head(); !ok || err != nil {
			b.Fatalf("head: %v, %v", ok, err)
		}
		if err := s.Close(); err != nil {
			b.Fatal(err)
		}
	}
}
