package store

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"distributed-counter/internal/kv"
)

// first returns the first file in a folder's database that matches a pattern.
func first(t *testing.T, dir, pattern string) string {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(dir, "counts", pattern))
	if len(files) == 0 {
		t.Fatalf("the database has no %s", pattern)
	}
	return files[0]
}

func mark(t *testing.T, dir string) { must(t, os.WriteFile(filepath.Join(dir, "damaged"), nil, 0o600)) }

// restart opens a store, and checks its rows, the number of databases that are set aside, and that no mark is left.
func restart(t *testing.T, cfg Config, want model, wantAside int) {
	t.Helper()
	cfg.MemoryBytes = 1 << 20
	s, err := Open(cfg)
	must(t, err)
	got, err := allRows(s)
	must(t, errors.Join(err, s.Close()))
	aside, _ := filepath.Glob(cfg.Dir + "/set-aside/*.counts")
	if !maps.Equal(got, want) || len(aside) != wantAside {
		t.Errorf("got %d rows, and %v set aside, want %d rows and %d databases", len(got), aside, len(want), wantAside)
	}
	if _, err := os.Stat(filepath.Join(cfg.Dir, "damaged")); err == nil {
		t.Error("the mark is still there")
	}
}

// An old mark may only record a failed write, and the disk may still be full.
func TestWholeDatabaseOutlastsAMark(t *testing.T) {
	dir := savedFolder(t, allSteps)
	must(t, os.WriteFile(filepath.Join(dir, "counts", "000099.sst"), []byte("half a table"), 0o600))
	for _, cfg := range []Config{{Dir: dir, ReserveBytes: 1, fs: fullDisk{vfs.Default, dir}}, {Dir: dir}} {
		mark(t, dir)
		restart(t, cfg, modelAfter(allSteps), 0)
	}
}

// Damage that the check overlooked would end the process again after each start.
func TestCheckFindsDamageInEveryPartOfATable(t *testing.T) {
	dir := savedFolder(t, allSteps)
	s := &Store{cfg: Config{Dir: dir, fs: vfs.Default}, compactions: newScheduler(&reserveFS{FS: vfs.Default})}
	o := s.options()
	o.EnsureDefaults()
	tables, _ := filepath.Glob(dir + "/counts/*.sst")
	for _, path := range []string{tables[0], tables[clearStep]} {
		must(t, s.checkTable(path, o.MakeReaderOptions()))
		table, err := os.ReadFile(path)
		must(t, err)
		for i := 0; i < len(table); i += 5 { // no block is shorter
			table[i] ^= 1
			must(t, os.WriteFile(path, table, 0o600))
			if err := s.checkTable(path, o.MakeReaderOptions()); err == nil || !isDamage(err) {
				t.Errorf("%s, byte %d of %d: got %v, want damage", path, i, len(table), err)
			}
			table[i] ^= 1
		}
	}
}

// The first start after the damage sets the database aside with all its tables, and the second has nothing to do.
func TestDamageIsSetAsideOnce(t *testing.T) {
	for name, damage := range map[string]func(t *testing.T, dir string){
		"a changed byte, which a read has found": func(t *testing.T, dir string) {
			if readDamaged(t, dir) == nil {
				t.Error("the reader has gone on")
			}
		},
		"a truncated table":     func(t *testing.T, dir string) { must(t, os.Truncate(first(t, dir, "*.sst"), 100)) },
		"an empty table":        func(t *testing.T, dir string) { must(t, os.Truncate(first(t, dir, "*.sst"), 0)) },
		"a missing table":       func(t *testing.T, dir string) { must(t, os.Remove(first(t, dir, "*.sst"))) },
		"a missing manifest":    func(t *testing.T, dir string) { must(t, os.Remove(first(t, dir, "MANIFEST-*"))) },
		"no marker of manifest": func(t *testing.T, dir string) { must(t, os.Remove(first(t, dir, "marker.manifest.*"))) },
		"no marker of format":   func(t *testing.T, dir string) { must(t, os.Remove(first(t, dir, "marker.format-*"))) },
		"an empty manifest":     func(t *testing.T, dir string) { must(t, os.Truncate(first(t, dir, "MANIFEST-*"), 0)) },
		"a changed bit in the manifest": func(t *testing.T, dir string) {
			log, check := manifestOf(t, dir)
			log[len(log)/2] ^= 1
			_ = check(log)
		},
		"garbled options": func(t *testing.T, dir string) {
			must(t, os.WriteFile(first(t, dir, "OPTIONS-*"), []byte("garbled\n"), 0o600))
		},
		"a garbled comparer": func(t *testing.T, dir string) {
			must(t, os.WriteFile(first(t, dir, "OPTIONS-*"), []byte("[Options]\ncomparer=garbled\n"), 0o600))
		},
		"a later format": func(t *testing.T, dir string) {
			must(t, os.WriteFile(dir+"/counts/marker.format-version.000999.999", nil, 0o600))
		},
		"a table that is truncated while it is open": truncateOpenTable,
	} {
		t.Run(name, func(t *testing.T) {
			dir := savedFolder(t, savedSteps)
			damage(t, dir)
			tables, _ := filepath.Glob(dir + "/counts/*.sst")
			restart(t, Config{Dir: dir}, nil, 1)
			restart(t, Config{Dir: dir}, nil, 1)
			if kept, _ := filepath.Glob(dir + "/set-aside/*/*.sst"); len(kept) != len(tables) {
				t.Errorf("set aside: %v, want %v", kept, tables)
			}
		})
	}
}

// An error that is not known to mean damage leaves the history where it is, whichever file it concerns.
func TestUnknownErrorIsNoDamage(t *testing.T) {
	for _, name := range []string{"MANIFEST", "OPTIONS", "counts", tableSuffix} {
		dir := savedFolder(t, savedSteps)
		mark(t, dir)
		disk := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if strings.Contains(filepath.Base(op.Path), name) {
				return errors.New("a new kind of error")
			}
			return nil
		}))
		if s, err := Open(Config{Dir: dir, MemoryBytes: 1 << 20, fs: disk}); err == nil {
			t.Errorf("%s: the store has opened", name)
			must(t, s.Close())
		}
		restart(t, Config{Dir: dir}, modelAfter(savedSteps), 0)
	}
}

// A used-up quota does not show in the free space. The store is read, and takes writes once the quota is raised.
func TestStartWithoutQuota(t *testing.T) {
	for _, refused := range []errorfs.OpKind{errorfs.OpCreate, errorfs.OpFileWrite, errorfs.OpFileSync} {
		dir := savedFolder(t, savedSteps)
		var raised atomic.Bool
		disk := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == refused && !raised.Load() {
				return &os.PathError{Op: "write", Path: op.Path, Err: syscall.EDQUOT}
			}
			return nil
		}))
		s, err := Open(Config{Dir: dir, MemoryBytes: 1 << 20, fs: disk})
		must(t, err)
		if err := takeStep(s, savedSteps); !errors.Is(err, syscall.EDQUOT) {
			t.Errorf("a write: got %v, want the disk's error", err)
		}
		if got, err := allRows(s); err != nil || !maps.Equal(got, modelAfter(savedSteps)) {
			t.Errorf("got %q, %v, want the saved rows", got, err)
		}
		raised.Store(true)
		must(t, errors.Join(takeStep(s, savedSteps), s.Close()))
		restart(t, Config{Dir: dir}, modelAfter(savedSteps+1), 0)
	}
}

// With a few free inodes, Pebble could create its manifest, but not the marker that makes it current.
func TestStartWithFewInodes(t *testing.T) {
	for free := range probeFiles + 1 {
		dir := savedFolder(t, savedSteps)
		files := func() int {
			all, _ := filepath.Glob(dir + "/counts/*")
			return len(all)
		}
		most := files() + free
		disk := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpCreate && files() >= most {
				return &os.PathError{Op: "open", Path: op.Path, Err: syscall.ENOSPC}
			}
			return nil
		}))
		restart(t, Config{Dir: dir, fs: disk}, modelAfter(savedSteps), 0)
	}
}

// truncateOpenTable checks that reads then fail, although Pebble reports no damage.
func truncateOpenTable(t *testing.T, dir string) {
	s, err := Open(Config{Dir: dir, MemoryBytes: 1 << 20})
	must(t, err)
	var rows []kv.Row
	for n := range 2000 {
		rows = append(rows, kv.Row{Key: append([]byte{kv.HistoryKey, 2}, videoID(n)...), Value: videoID(n)})
	}
	must(t, errors.Join(s.Write(rows), s.Flush()))
	_, err = s.Get(rows[0].Key)
	must(t, err)
	tables, _ := filepath.Glob(dir + "/counts/*.sst")
	must(t, os.Truncate(tables[len(tables)-1], 100))
	if got, err := allRows(s); err == nil {
		t.Errorf("got %d rows, want an error", len(got))
	}
	must(t, s.Close())
}

// The last release must open the database after a rollback, whichever Pebble this one is built with.
func TestFormatStays(t *testing.T) {
	if marker := first(t, savedFolder(t, 1), "marker.format-version.*"); !strings.HasSuffix(marker, ".024") {
		t.Errorf("got %s, want the format 24", marker)
	}
}
