package store

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
)

func open(t *testing.T, fs vfs.FS, log *bytes.Buffer) *Store {
	t.Helper()
	s, err := Open(Config{Dir: "/gateway", MemoryBytes: 1 << 20, Log: slog.New(slog.NewTextHandler(log, nil)), fs: fs})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Scan lists exactly the rows of a range.
func TestScan(t *testing.T) {
	s := open(t, vfs.NewMem(), new(bytes.Buffer))
	defer s.Close()
	var rows []kv.Row
	for i := range 3000 {
		rows = append(rows, kv.Row{Key: fmt.Appendf(nil, "%05d", i), Value: fmt.Append(nil, i)})
	}
	if err := s.Write(rows); err != nil {
		t.Fatal(err)
	}
	want := rows[5 : len(rows)-5]
	err := s.Scan(rows[5].Key, rows[len(rows)-5].Key, func(key, value []byte) {
		if len(want) == 0 || !bytes.Equal(key, want[0].Key) || !bytes.Equal(value, want[0].Value) {
			t.Fatalf("got %s=%s, with %d rows to come", key, value, len(want))
		}
		want = want[1:]
	})
	if err != nil || len(want) > 0 {
		t.Errorf("got %v, and %d rows are missing", err, len(want))
	}
}

// After a crash, a store is in one of its earlier states: the state in which it was last opened, or the state after
// one of the writes since then. This holds no matter which files had reached the disk.
func TestCrashesAgainstAMap(t *testing.T) {
	race.SkipSlow(t)
	const keys = 50
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			var log bytes.Buffer
			fs := vfs.NewCrashableMem()
			syncRoot(t, fs)
			s := open(t, fs, &log)
			states := []map[string]string{{}} // the state at the last Open, and after each write since then
			for range 10 {
				for range rng.IntN(20) {
					before := states[len(states)-1]
					now := maps.Clone(before)
					var rows []kv.Row
					longest := 5000
					if rng.IntN(10) == 0 {
						longest = 100_000 // a batch that is too large for the memtable
					}
					for range 1 + rng.IntN(10) {
						key := fmt.Sprint(rng.IntN(keys))
						row := kv.Row{Key: []byte(key)}
						if delete(now, key); rng.IntN(4) > 0 {
							row.Value = bytes.Repeat([]byte{byte('a' + rng.IntN(26))}, rng.IntN(longest))
							now[key] = string(row.Value)
						}
						rows = append(rows, row)
					}
					write := func() error { return s.Write(rows) }
					if rng.IntN(20) == 0 {
						now = maps.Clone(before)
						maps.DeleteFunc(now, func(key, _ string) bool { return key < "3" })
						write = func() error { return s.Clear(nil, []byte("3")) }
					}
					if err := write(); err != nil {
						t.Fatal(err)
					}
					states = append(states, now)
				}
				if got := content(t, s, keys); !maps.Equal(got, states[len(states)-1]) {
					t.Fatalf("before a stop: got %d rows, want %d", len(got), len(states[len(states)-1]))
				}
				if rng.IntN(3) == 0 {
					if err := s.Close(); err != nil {
						t.Fatal(err)
					}
					states = states[len(states)-1:]
				} else {
					crashed := fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: rng.IntN(101), RNG: rng})
					_ = s.Close()
					fs = crashed
				}
				s = open(t, fs, &log)
				got := content(t, s, keys)
				at := slices.IndexFunc(states, func(m map[string]string) bool { return maps.Equal(got, m) })
				if at < 0 {
					t.Fatalf("after a restart, the store has %d rows and matches no state of the previous run",
						len(got))
				}
				states = []map[string]string{states[at]}
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if log.Len() > 0 {
				t.Errorf("got the log %s, want none", &log)
			}
		})
	}
}

// syncRoot creates the folder of the store and syncs its parent, so that the folder outlives crashes.
func syncRoot(t *testing.T, fs vfs.FS) {
	t.Helper()
	if err := fs.MkdirAll("/gateway", 0o755); err != nil {
		t.Fatal(err)
	}
	root, err := fs.OpenDir("/")
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(root.Sync(), root.Close()); err != nil {
		t.Fatal(err)
	}
}

func content(t *testing.T, s *Store, keys int) map[string]string {
	t.Helper()
	all := make(map[string]string)
	for i := range keys {
		key := fmt.Sprint(i)
		value, err := s.Get([]byte(key))
		if err != nil {
			t.Fatal(err)
		}
		if value != nil {
			all[key] = string(value)
		}
	}
	return all
}

// A folder that cannot be read is set aside, and replaced by an empty one. A folder that is in use is refused.
func TestDamagedAndLockedFolders(t *testing.T) {
	var log bytes.Buffer
	fs := vfs.NewMem()
	s := open(t, fs, &log)
	if err := s.Write([]kv.Row{{Key: []byte("cat"), Value: []byte("1")}}); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(Config{Dir: "/gateway", MemoryBytes: 1 << 20, fs: fs}); err == nil || !strings.Contains(err.Error(), "another process") {
		t.Errorf("opening the folder a second time: got %v, want an error that mentions another process", err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Get([]byte("cat")); !errors.Is(err, errClosed) {
		t.Errorf("Get after Close: %v, want errClosed", err)
	}
	names, err := fs.List("/gateway/counts")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if strings.HasPrefix(name, "MANIFEST") {
			f, err := fs.Create("/gateway/counts/"+name, vfs.WriteCategoryUnspecified)
			if err != nil {
				t.Fatal(err)
			}
			_, _ = f.Write([]byte("damaged"))
			_ = f.Close()
		}
	}
	s = open(t, fs, &log)
	if value, err := s.Get([]byte("cat")); value != nil || err != nil {
		t.Errorf("after damage: got %q, %v, want an empty store", value, err)
	}
	if !strings.Contains(log.String(), "reading all counts from Kafka again") {
		t.Errorf("the log does not mention the damage: %s", &log)
	}
	aside, err := fs.List("/gateway/set-aside")
	if err != nil || len(aside) != 1 {
		t.Fatalf("set aside: %v, %v, want one folder", aside, err)
	}
	if kept, _ := fs.List("/gateway/set-aside/" + aside[0]); len(kept) < len(names) {
		t.Errorf("set aside: %v, want %v", kept, names)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// While a disk refuses new files, writes fail instead of waiting, and the store can be closed.
func TestDiskThatRefusesFiles(t *testing.T) {
	refuse := &atomic.Bool{}
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if refuse.Load() && op.Kind == errorfs.OpCreate {
			time.Sleep(time.Millisecond) // slows down Pebble, which would otherwise retry without a pause
			return errors.New("read-only file system")
		}
		return nil
	}))
	var log bytes.Buffer
	s := open(t, fs, &log)
	refuse.Store(true)
	done := make(chan error, 1)
	go func() {
		rows := []kv.Row{{Key: []byte("cat"), Value: make([]byte, 10_000)}}
		err := error(nil)
		for err == nil {
			err = s.Write(rows)
			time.Sleep(time.Millisecond)
		}
		done <- errors.Join(err, s.Close())
	}()
	select {
	case err := <-done:
		if !errors.Is(err, errRefused) {
			t.Errorf("got %v, want errRefused", err)
		}
	case <-time.After(time.Minute):
		t.Fatal("Write or Close still waits for the disk, want an error")
	}
}

// A store opens even if MemoryBytes is far above the largest memtable that Pebble accepts.
func TestLargeCache(t *testing.T) {
	s, err := Open(Config{Dir: "/gateway", MemoryBytes: 64 << 30, fs: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

// On a disk that is nearly full, no store is created, and Write fails.
func TestFullDisk(t *testing.T) {
	dir := t.TempDir()
	cfg := Config{Dir: dir, MemoryBytes: 1 << 20, ReserveBytes: 1 << 62}
	if _, err := Open(cfg); !errors.Is(err, errFull) {
		t.Errorf("Open: %v, want errFull", err)
	}
	cfg.ReserveBytes = 0
	s, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	s.cfg.ReserveBytes = 1 << 62
	if err := s.Write([]kv.Row{{Key: []byte("cat"), Value: []byte("1")}}); !errors.Is(err, errFull) {
		t.Errorf("Write: %v, want errFull", err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
