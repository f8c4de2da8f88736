package store

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"distributed-counter/internal/kv"
)

// format is Pebble's format on the disk. Pebble raises that of a database to it for good, and a release whose Pebble
// does not know the format sets the database aside. So it must not follow the newest format of a later Pebble.
const format = pebble.FormatValueSeparation

// open opens the database, and only for reading if the disk takes no files. A damaged one is replaced.
func (s *Store) open() error {
	unwritable := s.takesFiles()
	if _, err := s.cfg.fs.Stat(s.damaged()); err == nil {
		err := s.checkMarked()
		switch {
		case err == nil:
		case !isDamage(err):
			return err
		case unwritable != nil:
			return errors.Join(unwritable, err)
		default:
			return s.replace(err)
		}
	}
	if unwritable == nil {
		unwritable = s.openPebble(false)
		if unwritable == nil {
			return nil
		}
		if isDamage(unwritable) {
			return s.replace(unwritable)
		}
	}
	if s.openPebble(true) != nil {
		return unwritable
	}
	return nil
}

// Together, the files of a probe take more space and more inodes than Pebble needs to open a database.
const (
	probeFiles = 6
	probeBytes = 128 << 10
)

// takesFiles returns why the disk would refuse the files of an opening database. It has to try: a used-up quota does
// not show in the free space, and Pebble ends the process if it cannot write its manifest.
func (s *Store) takesFiles() error {
	if err := s.space(); err != nil {
		return err
	}
	dir := s.database()
	if info, err := s.cfg.fs.Stat(dir); err != nil || !info.IsDir() {
		dir = s.cfg.Dir
	}
	for n := range probeFiles {
		path := filepath.Join(dir, fmt.Sprint("probe-", n))
		defer func() { _ = s.cfg.fs.Remove(path) }() // the next probe replaces a file that stays
		if err := s.create(path, make([]byte, probeBytes)); err != nil {
			return takesNoFiles(err)
		}
	}
	return nil
}

// probeEvery is the time between two probes of an open store. With the feed's pause between two calls of Write, a disk
// that refuses files is noticed within a minute.
const probeEvery = 45 * time.Second

// probe returns why the disk refuses a file, which a quiet store would learn only at its next flush. The file is
// deleted without a sync, so its byte never reaches the disk.
func (s *Store) probe() error {
	if time.Since(s.probed) < probeEvery {
		return nil
	}
	path := filepath.Join(s.database(), "probe-0")
	f, err := s.cfg.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err == nil {
		_, err = f.Write([]byte{0})
		err = errors.Join(err, f.Close(), s.cfg.fs.Remove(path))
	}
	if err != nil {
		return takesNoFiles(err)
	}
	s.probed = time.Now()
	return nil
}

func takesNoFiles(cause error) error {
	return fmt.Errorf("the disk takes no files: check its quota, its inodes and the permissions: %w", cause)
}

// replace moves the database to the folder set-aside, since it may have the only copy of the history, and creates an
// empty one.
func (s *Store) replace(why error) error {
	aside := kv.SetAside(time.Now()) + ".counts"
	path := filepath.Join(s.cfg.Dir, aside)
	if err := s.touch(filepath.Join(s.cfg.Dir, kv.Reminder(aside))); err != nil {
		return err
	}
	if err := s.cfg.fs.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	err := s.cfg.fs.Rename(s.database(), path)
	if err == nil {
		const message = "cannot use the counts and the history on disk: setting them aside, and reading all counts " +
			"from Kafka again; " + kv.WayBack
		s.cfg.Log.Warn(message, "dir", s.database(), "aside", path, "err", why)
	} else if !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := s.cfg.fs.RemoveAll(s.damaged()); err != nil {
		return err
	}
	return s.openPebble(false)
}

// touch creates an empty file, and its folder.
func (s *Store) touch(path string) error {
	if err := s.cfg.fs.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return s.create(path, nil)
}

// create writes a file, and syncs it.
func (s *Store) create(path string, data []byte) error {
	f, err := s.cfg.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}

// errScanning delays the first write to a database that was opened only for reading.
var errScanning = errors.New("the store is opened for writing once its rows are no longer being listed")

// reopen opens the database for writing, if it is open only for reading.
func (s *Store) reopen() error {
	if !s.readOnly.Load() {
		return nil
	}
	if err := s.takesFiles(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.lock == nil:
		return errClosed
	case s.scanning.Load() > 0:
		return errScanning
	case s.db != nil:
		s.iterators.close()
		_ = s.db.Close() // it has nothing to write
	}
	if err := s.openPebble(false); err != nil {
		return errors.Join(err, s.openPebble(true))
	}
	return nil
}

// openPebble opens or creates the database. After an error, there is none.
func (s *Store) openPebble(readOnly bool) error {
	s.db = nil
	names, err := s.cfg.fs.List(s.database())
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if len(names) > 0 {
		if err := s.checkManifest(); err != nil {
			return err
		}
	}
	s.compactions = newScheduler(&reserveFS{FS: s.cfg.fs, dir: s.cfg.Dir, reserve: s.cfg.ReserveBytes})
	o := s.options()
	o.ReadOnly = readOnly
	// If Pebble finds no manifest, it begins a new database, and deletes the tables.
	o.ErrorIfNotExists = slices.ContainsFunc(names, func(name string) bool { return filepath.Ext(name) == tableSuffix })
	if s.cfg.tune != nil {
		s.cfg.tune(o)
	}
	s.readOnly.Store(readOnly)
	s.db, err = pebble.Open(s.database(), o)
	if err != nil {
		close(s.compactions.stop) // Pebble may have started the scheduler, and does not stop it
	}
	return err
}

// database returns the folder of the database.
func (s *Store) database() string { return filepath.Join(s.cfg.Dir, "counts") }

func (s *Store) options() *pebble.Options {
	o := &pebble.Options{
		FS: s.compactions.fs, Logger: logger{s}, DisableWAL: true,
		EventListener: &pebble.EventListener{BackgroundError: s.backgroundError, DataCorruption: s.foundDamage},
		CacheSize:     s.cfg.MemoryBytes, // Pebble takes the memory of its memtables from the cache
		MemTableSize:  uint64(min(s.cfg.MemoryBytes/4, maxMemTable)),
		// Compact rarely: while a new store is being filled, a compaction takes CPU time away from reading Kafka.
		// Later, it takes CPU time away from answering requests.
		L0CompactionThreshold: 16,
		L0StopWritesThreshold: 1000,
		// The changed videos are spread over all keys, so each compaction of flushed files rewrites the whole level
		// below them, however few videos have changed. That level must be small.
		LBaseMaxBytes:      8 << 20,
		FormatMajorVersion: format,
		// A start holds every table that the manifest has ever named in memory, and each flush names one.
		MaxManifestFileSize: 256 << 10,
	}
	o.Levels[0].FilterPolicy = bloom.FilterPolicy(10) // the other levels inherit this policy
	o.TargetFileSizes[0] = 16 << 20
	// Small files keep a compaction small, so that it fits on a disk with little room. Each further level doubles this.
	o.TargetFileSizes[1] = 4 << 20
	o.Experimental.ReadSamplingMultiplier = -1 // or the reads before each save would start compactions
	o.Experimental.CompactionScheduler = s.compactions
	return o
}
