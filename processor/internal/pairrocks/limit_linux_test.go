//go:build cgo

package pairrocks

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pairstore"
)

// A store with a twelfth of 500 million pairs has about 120 tables.
func TestLargeStoreKeepsItsTablesOpen(t *testing.T) {
	race.SkipShort(t)
	const tables = 120
	var limit syscall.Rlimit
	must(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
	if limit.Cur < 16384 {
		t.Skipf("this process may open only %d files", limit.Cur)
	}
	f := inFolder(t, pairstore.Config{})
	s := open(t, f, 0).(*rocksStore)
	defer s.Close()
	var rows []pairs.Row
	for i := range tables {
		rows = append(rows, pairs.Row{Viewer: fmt.Sprint("viewer-", i), Video: "cat"})
		addTable(t, s, rows[i])
	}
	must(t, s.Lookup(rows))
	if i := slices.IndexFunc(rows, func(r pairs.Row) bool { return !r.Exists }); i >= 0 {
		t.Fatalf("the store lacks %v", rows[i])
	}
	if n := openTables(t, f.path(0)); n != tables {
		t.Errorf("%d tables are open, want %d", n, tables)
	}
}

// addTable adds a table that has one pair.
func addTable(t *testing.T, s *rocksStore, r pairs.Row) {
	env, ingest := grocksdb.NewDefaultEnvOptions(), grocksdb.NewDefaultIngestExternalFileOptions()
	defer env.Destroy()
	defer ingest.Destroy()
	w := grocksdb.NewSSTFileWriter(env, s.options)
	defer w.Destroy()
	path := filepath.Join(t.TempDir(), "table")
	must(t, w.Open(path))
	must(t, w.Put(appendKey(nil, r), appendValue(nil, r)))
	must(t, w.Finish())
	must(t, s.db.IngestExternalFile([]string{path}, ingest))
}

// openTables counts the tables in a folder that this process has open.
func openTables(t *testing.T, dir string) (n int) {
	dir, err := filepath.EvalSymlinks(dir)
	must(t, err)
	links, err := filepath.Glob("/proc/self/fd/*")
	must(t, err)
	for _, link := range links {
		path, _ := os.Readlink(link) // the descriptor that has listed the links is closed by now
		if filepath.Dir(path) == dir && filepath.Ext(path) == ".sst" {
			n++
		}
	}
	return n
}
