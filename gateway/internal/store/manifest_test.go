package store

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
)

// manifestOf returns a folder's manifest, and a function that checks other bytes in its place.
func manifestOf(t *testing.T, dir string) (log []byte, check func([]byte) error) {
	path := first(t, dir, "MANIFEST-*")
	log, err := os.ReadFile(path)
	must(t, err)
	s := &Store{cfg: Config{Dir: dir, fs: vfs.Default}}
	return log, func(log []byte) error {
		must(t, os.WriteFile(path, log, 0o600))
		return s.checkManifest()
	}
}

func TestEveryChangedByteOfAManifestIsDamage(t *testing.T) {
	log, check := manifestOf(t, savedFolder(t, savedSteps))
	for i := range log {
		changed := slices.Clone(log)
		changed[i] ^= 1 << (i % 8)
		if err := check(changed); err == nil || !isDamage(err) {
			t.Errorf("byte %d of %d: got %v, want damage", i, len(log), err)
		}
	}
}

// A crash may leave any part of the last record, which here spans several blocks.
func TestTornManifestIsNoDamage(t *testing.T) {
	dir := t.TempDir()
	s, err := Open(Config{Dir: dir, MemoryBytes: 1 << 20})
	must(t, err)
	must(t, errors.Join(takeStep(s, 0), s.Flush()))
	before, _ := manifestOf(t, dir)
	must(t, s.Write([]kv.Row{{Key: []byte(strings.Repeat("k", blockBytes)), Value: []byte("v")}}))
	must(t, s.Close())
	log, check := manifestOf(t, dir)
	if len(log) < 2*blockBytes {
		t.Fatalf("the manifest has only %d bytes", len(log))
	}
	must(t, check(log))
	for at := len(before); at < len(log); at += 1 + min(at-len(before), 997) {
		hole := slices.Clone(log)
		sector := at - at%sectorBytes
		clear(hole[max(sector, len(before)):min(sector+sectorBytes, len(log))])
		if err := errors.Join(check(hole), check(log[:at])); err != nil {
			t.Errorf("torn at byte %d of %d: %v", at, len(log), err)
		}
	}
	restart(t, Config{Dir: dir}, modelAfter(1), 0)
}

// A start reads the whole manifest into memory, so that must not grow with the number of flushes.
func TestManifestStaysSmall(t *testing.T) {
	race.SkipDetector(t)
	const bound, flushes = 400 << 10, 200
	disk := vfs.NewMem()
	s, err := Open(Config{Dir: "/gateway", MemoryBytes: 1 << 20, fs: disk})
	must(t, err)
	// The manifest names the first and the last key of each table, so a long key stands in for many flushes.
	rows := []kv.Row{{Key: []byte(strings.Repeat("k", 2<<10)), Value: []byte("v")}}
	for range flushes {
		must(t, errors.Join(s.Write(rows), s.Flush()))
		// A manifest must name all live tables, and on a busy machine those would pile up.
		must(t, s.db.Compact(t.Context(), []byte("a"), []byte("z"), false))
	}
	must(t, s.Close())
	names, err := disk.List(s.database())
	must(t, err)
	manifests := 0
	for _, name := range names {
		if !strings.HasPrefix(name, "MANIFEST") {
			continue
		}
		manifests++
		info, err := disk.Stat(filepath.Join(s.database(), name))
		must(t, err)
		if info.Size() > bound {
			t.Errorf("%s has %d bytes, want at most %d", name, info.Size(), bound)
		}
	}
	if manifests == 0 {
		t.Errorf("no manifest is among %v", names)
	}
}
