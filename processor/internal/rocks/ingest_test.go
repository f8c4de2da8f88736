//go:build cgo

package rocks_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// ingesting is a configuration with which every write batch is large enough to be ingested.
var ingesting = state.Config{WriteBufferBytes: 1, CacheBytes: 1 << 20}

func TestRocksDBIngesting(t *testing.T) {
	shared := newShared(t, ingesting)
	statetest.Run(t, func(t testing.TB) statetest.Disk { return directory{shared, t.TempDir()} })
}

// ingested returns a directory with a closed store, and the path of the store's newest table.
// The store has three batches of the history, and the last two were ingested.
func ingested(t *testing.T) (dir, table string) {
	t.Helper()
	dir = t.TempDir()
	s, err := newShared(t, ingesting).Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(statetest.WriteHistory(s, 0, 3), s.Close()); err != nil {
		t.Fatal(err)
	}
	if table = ingestedTable(t, dir); table == "" {
		t.Fatal("no table was ingested")
	}
	return dir, table
}

// ingestedTable returns the path of the newest ingested table in a store's directory, or "" if there is none.
func ingestedTable(t *testing.T, dir string) (table string) {
	t.Helper()
	tables, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
	for _, path := range tables {
		if bytes.Contains(readFile(t, path), []byte("external_sst_file")) {
			table = path
		}
	}
	return table
}

// put applies batch number n, which has the given number of videos and no position.
func put(t *testing.T, s state.Store, n, videos int) {
	t.Helper()
	var b state.WriteBatch
	var v window.Video
	v.Add(0, window.Count{Likes: 1})
	for i := range videos {
		b.Put(fmt.Sprint(n, "-", i), &v, 0)
	}
	b.SetHead(state.Head{Changelog: int64(n)})
	if err := s.Apply(&b); err != nil {
		t.Fatal(err)
	}
}

// A crash loses the batches in the memtable. An ingested batch survives, and so do all batches before it.
// The temporary file of an ingestion, which a crash may leave, is removed.
func TestCrashAfterIngestion(t *testing.T) {
	shared, dir, crashed := newShared(t, small), t.TempDir(), t.TempDir()
	s, err := shared.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i, videos := range []int{1, 1, 2000, 1} { // only the third batch is large
		put(t, s, i+1, videos)
	}
	copyDir(t, dir, crashed)
	temporary := filepath.Join(crashed, rocks.IngestName)
	if err := os.WriteFile(temporary, []byte("half a table"), 0o644); err != nil {
		t.Fatal(err)
	}
	after, err := shared.Open(crashed)
	if err != nil {
		t.Fatal(err)
	}
	defer after.Close()
	head, _, err := after.Head()
	videos, listed := after.List("", 3000)
	if err := errors.Join(err, listed); head.Changelog != 3 || len(videos) != 2002 || err != nil {
		t.Errorf("got %d batches with %d videos, %v, want 3 batches with 2002 videos", head.Changelog, len(videos), err)
	}
	if _, err := os.Stat(temporary); err == nil {
		t.Error("the temporary file is still there")
	}
}

// No checksum covers the sequence number in an ingested table. If that number is damaged, the store is
// either reported as damaged or has the correct content.
func TestDamagedSequenceNumber(t *testing.T) {
	dir, table := ingested(t)
	intact := readFile(t, table)
	at := bytes.Index(intact, []byte("global_seqno"))
	if at < 0 {
		t.Skip("this version of RocksDB writes no sequence number into a table")
	}
	for i := range 8 {
		copied, b := t.TempDir(), bytes.Clone(intact)
		copyDir(t, dir, copied)
		b[at+len("global_seqno")+i] ^= 0x95
		if err := os.WriteFile(filepath.Join(copied, filepath.Base(table)), b, 0o644); err != nil {
			t.Fatal(err)
		}
		if n, err := use(newShared(t, small), copied); !errors.Is(err, state.ErrDamaged) && (n != 3 || err != nil) {
			t.Errorf("byte %d changed: got %d batches, %v, want 3 batches or ErrDamaged", i, n, err)
		}
	}
}

// Ingested tables go to level 0. While compactions are behind, no more tables are ingested.
func TestIngestionsWaitForCompactions(t *testing.T) {
	s, err := newShared(t, ingesting).Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := s.StopCompactions(); err != nil {
		t.Fatal(err)
	}
	for i := range 30 {
		put(t, s, i+1, 1)
	}
	if s.Property("rocksdb.num-files-at-level0") != "20" || s.Property("rocksdb.num-files-at-level6") != "0" {
		t.Errorf("want 20 tables, all in level 0, got:\n%s", s.Property("rocksdb.levelstats"))
	}
}

// With many partitions, write buffers are small. A small batch is not ingested even then.
func TestSmallBatchesAreNotIngested(t *testing.T) {
	shared := rocks.NewRealShared(state.Config{WriteBufferBytes: 512 << 10, CacheBytes: 1 << 20})
	defer shared.Close()
	dir := t.TempDir()
	s, err := shared.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	put(t, s, 1, 1)
	put(t, s, 2, 5000) // more than a quarter of the write buffer
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if table := ingestedTable(t, dir); table != "" {
		t.Errorf("the table %s was ingested", table)
	}
}
