// Package store keeps the counts of a gateway's videos on disk, so that they need not fit into memory.
//
// The store is built on the database Pebble, which it hides from callers. It needs no write-ahead log, because
// its newest changes can be read again from Kafka. After a crash, the last changes are missing, and the gateway reads
// them again. The database is set aside if it is damaged, or if another version wrote it in an unreadable format.
// A failed operation of the disk is no damage.
package store

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

// flushEvery is the time between two flushes. Once this time has passed, the next Write starts a flush, even if it has
// no rows. A flush saves the changes that so far exist only in memory, so that they outlast a crash.
const flushEvery = time.Minute

// errFull says that there is too little space on the disk.
var errFull = errors.New("the disk is full: free up space, or stop the gateway and move COUNTER_GATEWAY_DIR " +
	"with its files to another disk")

// closeTimeout is how long Close tries to write the changes that are only in memory.
const closeTimeout = 10 * time.Second

// maxMemTable bounds the memory for changes between two flushes. Pebble refuses a size of 4 GiB or more.
const maxMemTable = 256 << 20

// mostSublevels bounds the flushes that pile up while compactions wait for space. Each makes Get dearer, and at
// L0StopWritesThreshold, Write would wait in Pebble. So Write reports a full disk instead.
const mostSublevels = 64

// errRefused is returned by Write as long as Pebble cannot write its files. Without this error, Write would
// wait in Pebble until the disk accepts files again, and the gateway would be blocked for that time.
var errRefused = errors.New("files cannot be written to the disk; the log has the reason")

// refusedFor is how long Write keeps failing after Pebble has last failed to write a file. Pebble retries at once
// after each failure. So if this time passes without another failure, a retry must have succeeded.
const refusedFor = 5 * time.Second

// errClosed is returned by Get, Write and Clear after Close.
var errClosed = errors.New("the store is closed")

// Config configures a Store.
type Config struct {
	Dir string // created if it does not exist; only one process at a time can use it
	// MemoryBytes limits the memory that holds recently read or written data.
	MemoryBytes int64
	// ReserveBytes is the space that must stay free on the disk. If less is free, Write fails, and Open creates no
	// store, but opens one that exists.
	// Compactions wait rather than use it. Only the changes that Write has already accepted may go into it.
	ReserveBytes uint64
	Log          *slog.Logger // nil: nothing is logged

	fs   vfs.FS                // nil: the file system of the operating system
	tune func(*pebble.Options) // lets a test change Pebble's options; may be nil
}

// Store implements [kv.Rows] in a folder. Its methods may be called from any goroutine.
type Store struct {
	cfg         Config
	lock        *pebble.Lock // nil once closed
	readOnly    atomic.Bool  // the disk took no files when the database was opened
	scanning    atomic.Int32 // the number of scans
	compactions *scheduler
	iterators   *iterators

	mu      sync.RWMutex   // only Close and reopen take the write lock
	db      *pebble.DB     // nil once closed
	scans   sync.WaitGroup // they hold no lock, so that their callers may use the store
	flushed time.Time      // used only by Write and Clear, which are called one at a time
	changed bool           // a change has not been flushed; used like the field 'flushed'
	cleared bool           // likewise, for a Clear
	probed  time.Time      // when the disk last took the file of a probe; likewise
	refused atomic.Int64   // when the disk last refused a file, in nanoseconds since the epoch
	warned  atomic.Int64   // when Store.warn last logged, in nanoseconds since the epoch
}

// Open opens the store in a folder, or creates it.
func Open(cfg Config) (*Store, error) {
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	if cfg.fs == nil {
		cfg.fs = vfs.Default
	}
	s := &Store{cfg: cfg, flushed: time.Now(), probed: time.Now()}
	s.iterators = &iterators{open: make(map[byte]*pebble.Iterator)}
	if err := cfg.fs.MkdirAll(cfg.Dir, 0o755); err != nil {
		return nil, fmt.Errorf("make the folder of the store: %w", err)
	}
	var err error
	// Lock the parent folder of the database, so that the database can be moved while the lock is held.
	if s.lock, err = pebble.LockDirectory(cfg.Dir, cfg.fs); err != nil {
		if !errors.As(err, new(*os.PathError)) { // the file could be opened
			err = fmt.Errorf("%w: %w", kv.ErrInUse, err)
		}
		return nil, fmt.Errorf("lock %s: %w", cfg.Dir, err)
	}
	s.cfg.fs = whileInPlace(cfg.fs, cfg.Dir)
	if err := s.open(); err != nil {
		_ = s.lock.Close()
		return nil, fmt.Errorf("open the store in %s: %w", cfg.Dir, err)
	}
	return s, nil
}

// backgroundError receives the error of a flush or a compaction. A compaction that lacks space does not stop writes.
func (s *Store) backgroundError(err error) {
	if errors.Is(err, errNoSpace) {
		s.warn(err)
		return
	}
	logger{s}.Errorf("%v", err)
}

// Get implements kv.Rows.
func (s *Store) Get(key []byte) ([]byte, error) { return s.read(key, false) }

// GetNext implements kv.Rows.
func (s *Store) GetNext(key []byte) ([]byte, error) { return s.read(key, true) }

func (s *Store) read(key []byte, inOrder bool) ([]byte, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.db == nil {
		return nil, errClosed
	}
	value, err := s.get(key, inOrder)
	if err != nil {
		s.warn(fmt.Errorf("read: %w", err))
	}
	return value, err
}

// get reads a row, without waiting for another reader or a write. The caller holds mu.
func (s *Store) get(key []byte, inOrder bool) ([]byte, error) {
	if (inOrder || isHistory(key)) && s.iterators.mu.TryLock() {
		defer s.iterators.mu.Unlock()
		return s.iterators.get(s.db, key, inOrder)
	}
	value, closer, err := s.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer closer.Close()
	return append([]byte{}, value...), nil
}

// Scan implements kv.Rows. It lists the rows as they were when it began, and does not delay writes.
func (s *Store) Scan(begin, end []byte, use func(key, value []byte)) error {
	use = loan.During(use)
	return s.iterate(begin, end, func(it *pebble.Iterator) {
		for it.First(); it.Valid(); it.Next() {
			use(it.Key(), it.Value())
		}
	})
}

// Pick implements kv.Rows. Most of its time goes into loading blocks, and most videos have no row in a period. So it
// asks the Bloom filters for each id. Seeking the next id and the next row in turn would load nearly every block.
func (s *Store) Pick(prefix []byte, ids []likes.VideoID, use func(i int, value []byte)) error {
	var i int
	found := loan.During(func(_, value []byte) { use(i, value) })
	return s.iterate(prefix, kv.EndOfPrefix(prefix), func(it *pebble.Iterator) {
		key := slices.Clone(prefix)
		for i = range ids {
			key = append(key[:len(prefix)], ids[i]...)
			if it.SeekPrefixGE(key) { // the default comparer takes the whole key for its prefix
				found(nil, it.Value())
			} else if it.Error() != nil {
				return // the next seek would forget the error
			}
		}
	})
}

// iterate calls read with an iterator over the rows in [begin, end).
func (s *Store) iterate(begin, end []byte, read func(*pebble.Iterator)) error {
	s.mu.RLock()
	db := s.db
	if db != nil {
		s.scans.Add(1)
		defer s.scans.Done()
		s.scanning.Add(1)
		defer s.scanning.Add(-1)
	}
	s.mu.RUnlock()
	if db == nil {
		return errClosed
	}
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: begin, UpperBound: end, UseL6Filters: true})
	if err != nil {
		return err
	}
	read(it)
	if err = it.Close(); err != nil {
		s.warn(fmt.Errorf("read: %w", err))
	}
	return err
}

// Write implements kv.Rows.
func (s *Store) Write(rows []kv.Row) error {
	s.iterators.close()
	if err := s.admit(); err != nil {
		s.flushed = time.Time{} // Kafka may no longer have what piles up meanwhile, so flush that at once
		return err
	}
	// After a refusal, the flush is left to the Write that brings what has piled up.
	if len(rows) == 0 && (!s.changed || s.flushed.IsZero()) {
		return nil
	}
	return s.apply(func(b *pebble.Batch) error {
		for _, r := range rows {
			var err error
			if r.Value == nil {
				err = b.Delete(r.Key, nil)
			} else {
				err = b.Set(r.Key, r.Value, nil)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// admit returns an error if a Write must be refused.
func (s *Store) admit() error {
	if err := s.reopen(); err != nil {
		return err
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.db == nil {
		return errClosed
	}
	err := s.writable()
	if err == nil {
		err = s.probe()
	}
	if err == nil && s.compactions.waiting.Load() && s.db.Metrics().Levels[0].Sublevels >= mostSublevels {
		err = errFull
	}
	// Pebble frees the space of cleared rows only after a flush, and no Write starts one on a full disk.
	if errors.Is(err, errFull) && s.cleared && s.flushFits() {
		return errors.Join(err, s.startFlush())
	}
	return err
}

// flushFits reports whether a flush fits on the disk, with the reserve. If it does not, Pebble would retry it without
// a pause. The caller holds mu.
func (s *Store) flushFits() bool {
	usage, err := s.cfg.fs.GetDiskUsage(s.cfg.Dir)
	return err == nil && usage.AvailBytes > s.db.Metrics().MemTable.Size
}

// Clear implements kv.Rows.
func (s *Store) Clear(begin, end []byte) error {
	if err := s.reopen(); err != nil {
		return err
	}
	s.cleared = true
	return s.apply(func(b *pebble.Batch) error { return b.DeleteRange(begin, end, nil) })
}

// apply applies a batch of changes.
func (s *Store) apply(fill func(*pebble.Batch) error) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.db == nil {
		return errClosed
	}
	b := s.db.NewBatch()
	err := fill(b)
	if err == nil {
		err = s.iterators.commit(b)
	}
	err = errors.Join(err, b.Close())
	s.changed = true
	if err == nil && time.Since(s.flushed) >= flushEvery {
		err = s.startFlush()
	}
	return err
}

// startFlush starts a flush, and does not wait for it. The caller holds mu.
func (s *Store) startFlush() error {
	s.flushed = time.Now()
	s.changed, s.cleared = false, false
	_, err := s.db.AsyncFlush()
	return err
}

// writable returns an error while the disk is full or refuses files.
func (s *Store) writable() error {
	if time.Now().UnixNano()-s.refused.Load() < int64(refusedFor) {
		return errRefused
	}
	return s.space()
}

// space returns errFull if there is too little space on the disk.
func (s *Store) space() error {
	usage, err := s.cfg.fs.GetDiskUsage(s.cfg.Dir)
	if err == nil && usage.AvailBytes < s.cfg.ReserveBytes {
		return errFull
	}
	return nil // there is enough space, or the free space is unknown
}

// Flush returns when all earlier writes would outlast a crash.
func (s *Store) Flush() error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.db == nil {
		return errClosed
	}
	if err := s.writable(); err != nil {
		return err
	}
	return flush(s.db)
}

// Close writes everything to disk, unless the disk is full or refuses files. It always unlocks the folder.
func (s *Store) Close() error {
	s.mu.Lock()
	db, lock := s.db, s.lock
	s.db, s.lock = nil, nil
	s.mu.Unlock()
	if lock == nil {
		return nil
	}
	if db == nil {
		return lock.Close()
	}
	var err error
	if !s.readOnly.Load() && s.writable() == nil {
		err = flush(db)
	}
	s.scans.Wait()
	s.iterators.close()
	if err = errors.Join(err, db.Close(), lock.Close()); err != nil {
		return fmt.Errorf("close the store in %s: %w", s.cfg.Dir, err)
	}
	return nil
}

// flush writes everything to disk. It gives up after closeTimeout, because Pebble would try forever.
func flush(db *pebble.DB) error {
	done, err := db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-done:
		return nil
	case <-time.After(closeTimeout):
		return errRefused
	}
}

// warn logs a problem that may recur. It logs at most once a minute.
func (s *Store) warn(err error) {
	now := time.Now().UnixNano()
	if last := s.warned.Load(); now-last >= int64(time.Minute) && s.warned.CompareAndSwap(last, now) {
		s.cfg.Log.Warn("cannot read or write the counts on disk for now", "dir", s.cfg.Dir, "err", err)
	}
}

// logger receives what Pebble logs.
type logger struct{ s *Store }

func (l logger) Infof(string, ...any) {} // discards the message, because Pebble logs one for each file

// Errorf logs a failed attempt to write a file. Pebble tries again at once.
func (l logger) Errorf(format string, args ...any) {
	l.s.refused.Store(time.Now().UnixNano())
	l.s.warn(fmt.Errorf("write: "+format, args...))
}

// Fatalf ends the process, because Pebble cannot go on, as after a failed write to its manifest. That is no damage:
// the files are as after a crash.
func (l logger) Fatalf(format string, args ...any) {
	l.s.cfg.Log.Error("the database cannot go on: check the disk, and start the gateway again, which keeps the history",
		"dir", l.s.cfg.Dir, "err", fmt.Sprintf(format, args...))
	os.Exit(1)
}
