package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"distributed-counter/internal/kv"
)

const (
	tableSuffix = ".sst"
	reportEvery = 10 * time.Second // the progress of a check
)

// untypedDamage are parts of the errors for a table of the wrong size, for a format that this Pebble cannot read, and
// for a garbled name in the options.
var untypedDamage = []string{"object size mismatch", "format major version", "name from file"}

// isDamage reports whether an error is known to mean that the database's files are unusable. Any other error must leave
// them in place, since they may have the only copy of the history.
func isDamage(err error) bool {
	if errno, is := errors.AsType[syscall.Errno](err); is {
		return errors.Is(errno, os.ErrNotExist) || errno == syscall.ENOTDIR || errno == syscall.EISDIR
	}
	lacksFiles := errors.Is(err, os.ErrNotExist) || errors.Is(err, pebble.ErrDBDoesNotExist) ||
		errors.Is(err, pebble.ErrDBNotPristine)
	return lacksFiles || pebble.IsCorruptionError(err) ||
		slices.ContainsFunc(untypedDamage, func(part string) bool { return strings.Contains(err.Error(), part) })
}

// damaged returns the path of the file that marks a database as suspect.
func (s *Store) damaged() string { return filepath.Join(s.cfg.Dir, "damaged") }

// foundDamage marks the database and ends the process, because a gateway that kept running would show wrong counts.
func (s *Store) foundDamage(info pebble.DataCorruptionInfo) {
	err := errors.Join(info.Details, s.touch(s.damaged()))
	s.cfg.Log.Error("the database seems to be damaged: start the gateway again, which checks the database, and sets it "+
		"aside if it is", "dir", s.cfg.Dir, "file", info.Path, "err", err)
	os.Exit(1)
}

// checkMarked checks a marked database, and removes the mark if it is whole. The mark alone proves nothing: a read can
// go wrong once, and an old mark may only record a failed write. The check needs no space on the disk.
func (s *Store) checkMarked() error {
	s.cfg.Log.Info("checking the database, which is marked as damaged", "dir", s.database())
	tables, err := s.liveTables()
	if err != nil {
		return err
	}
	o := s.options()
	o.EnsureDefaults()
	reported := time.Now()
	for i, table := range tables {
		path := filepath.Join(s.database(), table.BackingSSTNum.String()+tableSuffix)
		if err := s.checkTable(path, o.MakeReaderOptions()); err != nil {
			return fmt.Errorf("check %s: %w", path, err)
		}
		if time.Since(reported) >= reportEvery {
			reported = time.Now()
			s.cfg.Log.Info("checking the database", "percent", 100*(i+1)/len(tables))
		}
	}
	s.cfg.Log.Info("the database is whole: keeping the history", "dir", s.database())
	return s.cfg.fs.RemoveAll(s.damaged())
}

// liveTables lists the tables in the manifest. Other tables may be the halves that a failed write has left. Pebble
// checks that each has its size.
func (s *Store) liveTables() ([]pebble.SSTableInfo, error) {
	if err := s.openPebble(true); err != nil {
		return nil, err
	}
	levels, err := s.db.SSTables()
	err = errors.Join(err, s.db.Close())
	s.db = nil
	return slices.Concat(levels...), err
}

// checkTable reads every block of a table. A scan of the rows would skip filters and cleared rows, and damage there
// would then end the process again after each start.
func (s *Store) checkTable(path string, o sstable.ReaderOptions) error {
	file, err := s.cfg.fs.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return errors.Join(err, file.Close())
	}
	table, err := sstable.NewReader(context.Background(), readable, o)
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(table.ValidateBlockChecksums(), readFilter(table), table.Close())
}

// readFilter looks a key up. That also reads an empty filter, which ValidateBlockChecksums skips.
func readFilter(table *sstable.Reader) error {
	it, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return err
	}
	key := []byte{kv.StateKey}
	it.SeekPrefixGE(key, key, 0)
	return errors.Join(it.Error(), it.Close())
}
