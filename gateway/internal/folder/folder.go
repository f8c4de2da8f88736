// Package folder adds copies of the history to a gateway's store: it serves one for a backup, sets one aside before
// the feed begins a new history, and restores one that an operator has put into the folder.
//
// A copy is text, compressed with gzip, whose checksum guards it. It has the store's rows as of one moment: the
// feed's state, and then the history. It has no counts, since those come from Kafka.
//
//	counter-history  1  when the history was begun, in Unix milliseconds
//	key in hex  value in hex
package folder

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

const (
	header      = "counter-history\t1\t"
	restoreName = "restore.history.gz"
	// longestOverlap is how long after its start a gateway counts as the successor of the one that has its folder.
	longestOverlap = 2 * time.Minute
	// abandonedAfter is how long the store must be unchanged before any other gateway takes it over. Until then, its
	// owner may only be restarting.
	abandonedAfter = 10 * time.Minute
	// touchEvery is the time between two signs of the owner's life. A quiet gateway flushes too seldom for that.
	touchEvery = time.Minute
	lockName   = "LOCK"
)

// Store is the database in a folder. Its Close must save the rows.
type Store interface {
	kv.Rows
	io.Closer
}

// Config configures a Folder. Dir, Open and Log are required.
type Config struct {
	Dir          string
	Open         func() (Store, error) // opens and locks the store in Dir
	Log          *slog.Logger
	Capacity     kv.Capacity
	ReserveBytes uint64 // neither a restore nor a copy that is set aside leaves less free on the disk

	free func(dir string) uint64 // nil: that of the real disk
}

// Folder is a COUNTER_GATEWAY_DIR. It implements [kv.Store].
type Folder struct {
	cfg       Config
	started   time.Time
	open      atomic.Pointer[Store]
	save      atomic.Pointer[func()] // see BeforeCopy
	closing   chan struct{}
	writing   sync.Mutex // held while rows change, so that two scans can begin at the same moment
	touched   time.Time  // guarded by writing
	contended bool       // another process has had the store open
	yielded   bool       // and the store is left to that one
}

// errNotOpen is the error of a Folder until Open has succeeded.
var errNotOpen = errors.New("the gateway cannot use its folder: its log says why")

var errForeign = errors.New("another gateway has used this folder, and its history does not fit this one: " +
	"give each gateway a COUNTER_GATEWAY_DIR of its own, and restart this one")

var errOverlap = fmt.Errorf("cannot use the folder yet, because %w: unless that gateway is stopping, give each "+
	"gateway a COUNTER_GATEWAY_DIR of its own", kv.ErrInUse)

var errShared = fmt.Errorf("cannot use the folder, because %w, or was in the last %v: give each gateway a "+
	"COUNTER_GATEWAY_DIR of its own, or stop the other one and restart this one", kv.ErrInUse, abandonedAfter)

// New returns a Folder that is not open yet.
func New(cfg Config) *Folder {
	if cfg.free == nil {
		cfg.free = freeBytes
	}
	return &Folder{cfg: cfg, started: time.Now(), closing: make(chan struct{})}
}

// Open implements [kv.Store]. It first restores the copy that waits in the folder, if any.
func (f *Folder) Open() error {
	if f.open.Load() != nil {
		return nil
	}
	if f.yielded {
		return errForeign
	}
	isSuccessor := time.Since(f.started) < longestOverlap
	if f.contended && !isSuccessor && f.changedSince(time.Now().Add(-abandonedAfter)) {
		return errShared
	}
	err := f.openStore()
	if errors.Is(err, kv.ErrInUse) {
		f.contended = true
		if isSuccessor {
			return fmt.Errorf("%s: %w", f.cfg.Dir, errOverlap)
		}
		return fmt.Errorf("%s: %w", f.cfg.Dir, errShared)
	}
	return err
}

// changedSince reports whether the store has been locked, touched or flushed after an instant. Other files, such as a
// log, say nothing about its owner.
func (f *Folder) changedSince(t time.Time) bool {
	return slices.ContainsFunc([]string{lockName, "counts"}, func(name string) bool {
		info, err := os.Stat(filepath.Join(f.cfg.Dir, name)) // opening the store reports the error
		return err == nil && info.ModTime().After(t)
	})
}

func (f *Folder) openStore() error {
	if err := f.restore(); err != nil {
		return err
	}
	s, err := f.cfg.Open()
	if err != nil {
		return err
	}
	parts, _ := fs.Glob(os.DirFS(f.cfg.Dir), "history-*.part") // left by a crash; the pattern is valid
	for _, name := range parts {
		_ = os.Remove(filepath.Join(f.cfg.Dir, name))
	}
	for _, path := range f.Unrestored() {
		f.remind(path)
	}
	f.open.Store(&s)
	return nil
}

// Close saves the store, and ends the copies that are being served. The Folder cannot be opened again.
func (f *Folder) Close() error {
	s := f.open.Swap(nil)
	if s == nil {
		return nil
	}
	close(f.closing)
	return (*s).Close()
}

// with calls use with the store, if that is open.
func (f *Folder) with(use func(Store) error) error {
	s := f.open.Load()
	if s == nil {
		return errNotOpen
	}
	return use(*s)
}

// Get implements [kv.Store].
func (f *Folder) Get(key []byte) ([]byte, error) { return f.get(Store.Get, key) }

// GetNext implements [kv.Store].
func (f *Folder) GetNext(key []byte) ([]byte, error) { return f.get(Store.GetNext, key) }

func (f *Folder) get(how func(Store, []byte) ([]byte, error), key []byte) (value []byte, err error) {
	err = f.with(func(s Store) error {
		value, err = how(s, key)
		return err
	})
	return value, kv.ReadError(err)
}

// Write implements [kv.Store].
func (f *Folder) Write(rows []kv.Row) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	return f.with(func(s Store) error {
		f.touch()
		return s.Write(rows)
	})
}

// touch shows other gateways that the folder is in use. The caller holds the lock 'writing'.
func (f *Folder) touch() {
	if time.Since(f.touched) >= touchEvery {
		f.touched = time.Now()
		_ = os.Chtimes(filepath.Join(f.cfg.Dir, lockName), time.Time{}, f.touched) // a write reports a failing disk
	}
}

// Clear implements [kv.Store].
func (f *Folder) Clear(begin, end []byte) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	return f.with(func(s Store) error { return s.Clear(begin, end) })
}

// Scan implements [kv.Store].
func (f *Folder) Scan(begin, end []byte, use func(key, value []byte)) error {
	return kv.ReadError(f.with(func(s Store) error { return s.Scan(begin, end, use) }))
}

// Pick implements [kv.Store].
func (f *Folder) Pick(prefix []byte, ids []likes.VideoID, use func(i int, value []byte)) error {
	return kv.ReadError(f.with(func(s Store) error { return s.Pick(prefix, ids, use) }))
}

// SetAside implements [kv.Store]. An empty history leaves no file. That of another gateway, which may only be
// restarting, is left alone.
func (f *Folder) SetAside() error {
	if f.contended {
		f.yielded = true
		f.cfg.Log.Error("leaving the folder alone", "err", errForeign)
		return errors.Join(errForeign, f.Close())
	}
	return f.with(f.setAside)
}

// Capacity implements [kv.Store].
func (f *Folder) Capacity() kv.Capacity { return f.cfg.Capacity }

// fits returns an error unless so many bytes are free above the reserve.
func (f *Folder) fits(bytes int64) error {
	if f.cfg.free(f.cfg.Dir) < f.cfg.ReserveBytes+uint64(bytes) {
		return fmt.Errorf("the disk has less than %d MiB above COUNTER_DISK_RESERVE_MIB: free up space", bytes>>20+1)
	}
	return nil
}
