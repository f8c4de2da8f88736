package store

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"

	"distributed-counter/gateway/internal/kv"
)

// open opens the database, and only for reading if the disk takes no files. A damaged one is replaced.
func (s *Store) open() error {
	unwritable := s.space()
	if _, err := s.cfg.fs.Stat(s.damaged()); err == nil {
		if unwritable != nil {
			return unwritable
		}
		return s.replace(errors.New("the database is damaged"))
	}
	if unwritable == nil {
		unwritable = s.openPebble(false)
		if unwritable == nil {
			return nil
		}
		if !isSystemError(unwritable) {
			return s.replace(unwritable)
		}
	}
	if s.openPebble(true) != nil {
		return unwritable
	}
	return nil
}

// isSystemError reports whether an error says nothing about the database's files, as a missing permission does.
func isSystemError(err error) bool {
	errno, is := errors.AsType[syscall.Errno](err)
	return is && !errors.Is(errno, os.ErrNotExist) && errno != syscall.ENOTDIR && errno != syscall.EISDIR
}

// replace moves the database to the folder set-aside, since it may have the only copy of the history, and creates an
// empty one.
func (s *Store) replace(why error) error {
	aside := filepath.Join(s.cfg.Dir, kv.SetAside(time.Now())+".counts")
	s.cfg.Log.Warn("cannot use the counts and the history on disk: setting them aside, and reading all counts from "+
		"Kafka again", "dir", s.database(), "aside", aside, "err", why)
	if err := s.cfg.fs.MkdirAll(filepath.Dir(aside), 0o755); err != nil {
		return err
	}
	if err := s.cfg.fs.Rename(s.database(), aside); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := s.cfg.fs.RemoveAll(s.damaged()); err != nil {
		return err
	}
	return s.openPebble(false)
}

// errScanning delays the first write to a database that was opened only for reading.
var errScanning = errors.New("the store is opened for writing once its rows are no longer being listed")

// reopen opens the database for writing, if it is open only for reading.
func (s *Store) reopen() error {
	if !s.readOnly.Load() {
		return nil
	}
	if err := s.space(); err != nil {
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
func (s *Store) openPebble(readOnly bool) (err error) {
	s.compactions = newScheduler(&reserveFS{FS: s.cfg.fs, dir: s.cfg.Dir, reserve: s.cfg.ReserveBytes})
	o := s.options()
	o.ReadOnly = readOnly
	(*s.tune)(o)
	s.readOnly.Store(readOnly)
	s.db, err = pebble.Open(s.database(), o)
	return err
}

// database returns the folder of the database.
func (s *Store) database() string { return filepath.Join(s.cfg.Dir, "counts") }

// damaged returns the path of the file that marks a damaged database.
func (s *Store) damaged() string { return filepath.Join(s.cfg.Dir, "damaged") }

func (s *Store) options() *pebble.Options {
	o := &pebble.Options{
		FS: s.compactions.fs, Logger: logger{s}, DisableWAL: true,
		EventListener: &pebble.EventListener{BackgroundError: s.backgroundError},
		CacheSize:     s.cfg.MemoryBytes, // Pebble takes the memory of its memtables from the cache
		MemTableSize:  uint64(min(s.cfg.MemoryBytes/4, maxMemTable)),
		// Compact rarely: while a new store is being filled, a compaction takes CPU time away from reading Kafka.
		// Later, it takes CPU time away from answering requests.
		L0CompactionThreshold: 16,
		L0StopWritesThreshold: 1000,
		// The changed videos are spread over all keys, so each compaction of flushed files rewrites the whole level
		// below them, however few videos have changed. That level must be small.
		LBaseMaxBytes:      8 << 20,
		FormatMajorVersion: pebble.FormatNewest,
	}
	o.Levels[0].FilterPolicy = bloom.FilterPolicy(10) // the other levels inherit this policy
	o.TargetFileSizes[0] = 16 << 20
	// Small files keep a compaction small, so that it fits on a disk with little room. Each further level doubles this.
	o.TargetFileSizes[1] = 4 << 20
	o.Experimental.CompactionScheduler = s.compactions
	return o
}
