//go:build cgo

package pairrocks

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/state"
)

func inFolder(t testing.TB, c pairstore.Config) *folder {
	if c.Memory == 0 {
		c.Memory = pairstore.DefaultMemory
	}
	return InFolder(t.TempDir(), c).(*folder)
}

func files(t testing.TB, f *folder, pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(f.path(0), pattern))
	must(t, err)
	return paths
}

// Stores of layout 1 must open in every later release: testdata/layout-1.txt is never changed.
func TestLayout1(t *testing.T) {
	head := pairstore.Head{Topic: [16]byte{1, 15: 2}, Next: 300, Epoch: -1, Current: 1_800_000_000_000, Position: []byte("{}")}
	rows := []pairs.Row{
		{Viewer: someUUID, Exists: true, At: 1_800_000_000_000, Pairs: 2, Used: 100},
		{Viewer: someUUID, Video: other, Exists: true, At: 1_800_000_000_001},
		{Viewer: someUUID, Video: "cat", Exists: true, At: -1},
		{Viewer: "zoë", Exists: true, Pairs: 1},
		{Viewer: "zoë", Video: strings.ToUpper(someUUID), Exists: true, At: 64},
	}
	recorded, err := os.ReadFile("testdata/layout-1.txt")
	must(t, err)
	f := inFolder(t, pairstore.Config{})

	s := open(t, f, 0).(*rocksStore)
	for line := range strings.Lines(string(recorded)) {
		var key, value []byte
		_, err := fmt.Sscanf(line, "%x %x", &key, &value)
		must(t, err)
		must(t, s.db.Put(s.write, key, value))
	}
	must(t, s.Close())
	s = open(t, f, 0).(*rocksStore)
	o := oracle{}
	o.apply(rows)
	checkReads(t, s, o, rows)
	if at, err := s.lastCompaction(); err != nil || at.UnixMilli() != head.Current || !reflect.DeepEqual(s.Head(), head) {
		t.Errorf("head %+v, compacted at %v, %v", s.Head(), at, err)
	}
	must(t, s.Close())

	s = open(t, f, 1).(*rocksStore)
	must(t, s.Apply(rows, head))
	must(t, s.noteCompaction(time.UnixMilli(head.Current)))
	var written strings.Builder
	it := s.db.NewIterator(s.read)
	for it.SeekToFirst(); it.Valid(); it.Next() {
		fmt.Fprintf(&written, "%x %x\n", it.Key().Data(), it.Value().Data())
	}
	it.Close()
	must(t, s.Close())
	if written.String() != string(recorded) {
		t.Errorf("a new layout needs a new version; written:\n%s", &written)
	}
}

// Existing tables may have CRC-32C as their checksum.
func TestTablesWithCRCOpen(t *testing.T) {
	f, rows := inFolder(t, pairstore.Config{}), generation("ann", 1)
	shared := f.acquire()
	shared.table.SetChecksum(1)
	shared.options.SetBlockBasedTableFactory(shared.table)
	s := open(t, f, 0)
	must(t, s.Apply(rows, pairstore.Head{Next: 1}))
	must(t, s.Close())
	f.release()
	table, err := os.ReadFile(files(t, f, "*.sst")[0])
	if must(t, err); table[len(table)-53] != 1 {
		t.Fatalf("the table has the checksum type %d, want 1", table[len(table)-53])
	}

	s, o := open(t, f, 0), oracle{}
	o.apply(rows)
	checkReads(t, s, o, rows)
	must(t, s.Close())
}

func TestDamage(t *testing.T) {
	edit := func(pattern string, change func([]byte) []byte) func(*testing.T, *folder) {
		return func(t *testing.T, f *folder) {
			for _, path := range files(t, f, pattern) {
				b, err := os.ReadFile(path)
				must(t, err)
				if b = change(b); b == nil {
					must(t, os.Remove(path))
				} else {
					must(t, os.WriteFile(path, b, 0o644))
				}
			}
		}
	}
	put := func(key string, value []byte) func(*testing.T, *folder) {
		return func(t *testing.T, f *folder) {
			s := open(t, f, 0).(*rocksStore)
			if value == nil {
				must(t, s.db.Delete(s.write, []byte(key)))
			} else {
				must(t, s.db.Put(s.write, []byte(key), value))
			}
			must(t, s.Close())
		}
	}
	var rows []pairs.Row
	for i := range 100 {
		rows = append(rows, generation(fmt.Sprint("viewer-", i), int64(i))...)
	}
	for what, damage := range map[string]func(*testing.T, *folder){
		"no table":         edit("*.sst", func([]byte) []byte { return nil }),
		"half a table":     edit("*.sst", func(b []byte) []byte { return b[:len(b)/2] }),
		"footer":           edit("*.sst", func(b []byte) []byte { b[len(b)-52] ^= 0x7f; return b }),
		"properties":       edit("*.sst", func(b []byte) []byte { b[bytes.LastIndex(b, []byte("rocksdb.block"))-2] = 0xff; return b }),
		"block of rows":    edit("*.sst", func(b []byte) []byte { b[len(b)/3] ^= 1; return b }),
		"manifest":         edit("MANIFEST-*", func(b []byte) []byte { b[10] ^= 1; return b }),
		"no manifest":      edit("MANIFEST-*", func([]byte) []byte { return nil }),
		"repeated aborts":  edit("mark", func([]byte) []byte { return []byte("m") }),
		"no head":          put(headKey, nil),
		"short head":       put(headKey, []byte{1, 2}),
		"layout 2":         put(headKey, append([]byte{2}, appendHead(nil, pairstore.Head{})[1:]...)),
		"malformed values": put(string(appendKey(nil, rows[0])), []byte{0x80}),
	} {
		t.Run(what, func(t *testing.T) {
			f := inFolder(t, pairstore.Config{})
			s := open(t, f, 0)
			must(t, s.Apply(rows, pairstore.Head{Next: 1}))
			must(t, s.Close())
			damage(t, f)
			s, err := f.Open(0)
			if err == nil {
				err = s.Lookup(append([]pairs.Row(nil), rows...))
				if _, _, err := s.Scan(nil, len(rows), []string{rows[0].Video}); !errors.Is(err, state.ErrDamaged) {
					t.Errorf("Scan: %v", err)
				}
				_ = s.Close()
			}
			if !errors.Is(err, state.ErrDamaged) || strings.Contains(err.Error(), "viewer-") {
				t.Fatalf("got %v, want a damaged store, and no viewer's id", err)
			}
			must(t, f.Destroy(0))
			s = open(t, f, 0)
			checkReads(t, s, oracle{}, rows[:1])
			must(t, s.Close())
		})
	}
}

// The files of an open store are what a crash would leave.
func TestCrashLeavesAnEarlierBatch(t *testing.T) {
	const batches = 600
	f, crashed := inFolder(t, pairstore.Config{Memory: 1 << 20}), inFolder(t, pairstore.Config{})
	s := open(t, f, 0).(*rocksStore)
	must(t, s.db.SetOptions([]string{"disable_auto_compactions"}, []string{"true"}))
	for i := range int64(batches) {
		must(t, s.Apply(generation(fmt.Sprint(i), i), pairstore.Head{Next: i + 1}))
	}
	for s.db.GetProperty("rocksdb.num-immutable-mem-table") != "0" || s.db.GetProperty("rocksdb.num-running-flushes") != "0" {
		time.Sleep(time.Millisecond)
	}
	must(t, os.CopyFS(crashed.dir, os.DirFS(f.dir)))
	must(t, s.Close())

	after := open(t, crashed, 0)
	next := after.Head().Next
	if next == 0 || next == batches {
		t.Errorf("%d of %d batches are on the disk, want those of the full write buffers", next, batches)
	}
	for i := range int64(batches) {
		if likes, err := likesOf(after, fmt.Sprint(i), ""); err != nil || (len(likes) == 20) != (i < next) || len(likes)%20 != 0 {
			t.Fatalf("batch %d has %d rows in a store of %d batches: %v", i, len(likes), next, err)
		}
	}
	must(t, after.Close())
}

func TestStoresShareTheirWriteBuffers(t *testing.T) {
	const memory, stores = 4 << 20, 4
	f := inFolder(t, pairstore.Config{Memory: memory})
	var all []*rocksStore
	for p := range int32(stores) {
		all = append(all, open(t, f, p).(*rocksStore))
		defer all[p].Close()
	}
	for i := range 600 {
		total := 0
		for _, s := range all {
			must(t, s.Apply(generation(fmt.Sprint(i), 0), pairstore.Head{}))
			size, err := strconv.Atoi(s.db.GetProperty("rocksdb.cur-size-active-mem-table"))
			must(t, err)
			total += size
		}
		if most := memory/4 + stores*bufferBlock; total > most {
			t.Fatalf("the active write buffers have %d bytes, want at most %d", total, most)
		}
	}
}

func TestOpenFilesFollowTheLimitOfTheProcess(t *testing.T) {
	for limit, want := range map[uint64]int{0: 80, 4096: 80, 16384: 256, 65536: 512, math.MaxUint64: 512} {
		if got := openFiles(limit); got != want {
			t.Errorf("with a limit of %d files, a store keeps %d open, want %d", limit, got, want)
		}
	}
}

// Scans of the viewer's likes would otherwise pass over all of the deleted rows.
func TestManyDeletedLikesAreCompactedSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, inFolder(t, pairstore.Config{}), 0)
		defer func() { must(t, s.Close()) }()
		rows := make([]pairs.Row, manyDeleted+1)
		for _, exists := range []bool{true, false} {
			for i := range rows {
				rows[i] = pairs.Row{Viewer: "ann", Video: strconv.Itoa(i), Exists: exists}
			}
			must(t, s.Apply(rows, pairstore.Head{}))
		}
		time.Sleep(emptiedQuiet)
		synctest.Wait()
		db := s.(*rocksStore).db
		if n := db.GetProperty("rocksdb.num-deletes-active-mem-table"); n != "0" {
			t.Errorf("the write buffer has %s deletions", n)
		}
		if tables := db.GetProperty("rocksdb.aggregated-table-properties"); !strings.Contains(tables, "# deletions=0;") {
			t.Errorf("the tables have deletions: %s", tables)
		}
	})
}

func TestDeletedRowsLeaveTheDiskWithinADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The id does not compress, and is the last key of its table, which the manifest names.
		const erased = "zQ8w-Lk3x_Pv7"
		f := inFolder(t, pairstore.Config{})
		found := func() (in []string) {
			for _, path := range files(t, f, "*") {
				if b, _ := os.ReadFile(path); bytes.Contains(b, []byte(erased)) {
					in = append(in, filepath.Base(path))
				}
			}
			return in
		}
		kept := generation("ann", 1)
		s := open(t, f, 0)
		must(t, s.Apply(append(kept, pairs.Row{Viewer: erased, Video: "cat", Exists: true}), pairstore.Head{}))
		must(t, s.Close())
		s = open(t, f, 0)
		must(t, s.Apply([]pairs.Row{{Viewer: erased, Video: "cat"}}, pairstore.Head{}))
		time.Sleep(every.PairCompaction - time.Hour)
		must(t, s.Close()) // a restart does not put the compaction off
		s = open(t, f, 0)
		if len(found()) == 0 {
			t.Error("the test cannot see the id in the files")
		}
		time.Sleep(time.Hour + every.PairStoreCheck)
		synctest.Wait()
		o := oracle{}
		o.apply(kept)
		checkReads(t, s, o, kept)
		must(t, s.Close()) // RocksDB deletes old files in the background
		if in := found(); len(in) > 0 {
			t.Errorf("the erased viewer is still in %v", in)
		}
	})
}

func TestFullDisk(t *testing.T) {
	free := uint64(1 << 30)
	guard := state.NewGuard(state.GuardConfig{
		Reserve: 1 << 20, Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler),
		Free: func(string) (uint64, error) { return free, nil },
	})
	f := inFolder(t, pairstore.Config{Guard: guard})
	s, rows := open(t, f, 0), generation("ann", 1)
	free = 0
	if _, err := f.Open(1); !errors.Is(err, state.ErrNoSpace) {
		t.Errorf("Open: %v", err)
	}
	if err := s.Apply(rows, pairstore.Head{Next: 1}); !errors.Is(err, state.ErrNoSpace) || s.Head().Next != 0 {
		t.Errorf("Apply: %v, head %+v", err, s.Head())
	}
	checkReads(t, s, oracle{}, rows)
	free = 1 << 30
	must(t, s.Apply(rows, pairstore.Head{Next: 1}))
	must(t, s.Close())
	if f.shared != nil {
		t.Error("the cache outlives the last store")
	}
}

func TestPairsAreNoStoreOfCounts(t *testing.T) {
	dir, err := state.OpenDir(t.TempDir(), state.Config{RocksDB: rocks.InFolder})
	must(t, err)
	must(t, open(t, pairstore.Open(dir, InFolder, pairstore.Config{}), 3).Close())
	if counts, err := dir.Partitions(); err != nil || len(counts) > 0 {
		t.Errorf("stores of counts: %v, %v", counts, err)
	}
	if _, err := os.Stat(filepath.Join(dir.Path(), "viewers", "pairs-3", "CURRENT")); err != nil {
		t.Error(err)
	}
	must(t, dir.Close())
}
