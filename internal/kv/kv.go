// Package kv defines the store in which the feed and the history keep their rows, and divides its keys between them.
package kv

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"distributed-counter/likes"
)

// Store is a gateway's folder: its rows, and the copies of its history. Its counts are a copy of what is in Kafka, but
// its history outlasts the retention of the topics. All methods may be called from any goroutine.
type Store interface {
	Rows
	// Open does nothing if the store is open. Until it has succeeded, the rows can be neither read nor written.
	Open() error
	IsOpen() bool
	Capacity() Capacity

	// SetAside keeps a copy of the history, because the feed has to begin a new one, and logs where the copy is.
	SetAside() error
	// Unrestored returns the paths of the histories that were set aside unasked, and are neither restored nor deleted.
	Unrestored() []string
	// SaveCopy keeps a copy of a history that goes on. It returns where the copy is, or "" if the history is empty.
	SaveCopy() (path string, err error)
	// CopyOnce copies the history before a backfill, and names the copy after an instant. If that copy exists already,
	// it is kept, and fresh is false. Before a new copy, it checks that the disk has room for so many bytes.
	CopyOnce(at time.Time, bytes int64) (path string, fresh bool, err error)
	// LastCopy returns the path of the newest copy that CopyOnce has made for any other instant, or "".
	LastCopy(except time.Time) string
	// BeforeCopy sets a function that is called before a copy is served, and returns once the newest rows are written.
	BeforeCopy(save func())
}

// Rows is the database in a Store. Write and Clear are called one at a time.
type Rows interface {
	// Get returns the value of a key, or nil if there is none.
	Get(key []byte) ([]byte, error)
	// GetNext is like Get, but several times cheaper if many calls come in the order of their keys.
	GetNext(key []byte) ([]byte, error)
	// Scan calls use with the rows of one moment whose keys lie in [begin, end), in the order of their keys. The
	// arguments are valid only during the call. The function may call Get.
	Scan(begin, end []byte, use func(key, value []byte)) error
	// Pick is like Scan, for the keys that are a prefix and one of the ids, which must ascend. It calls use with the
	// index of each id that has a row. A long list costs less than a Get for each id.
	Pick(prefix []byte, ids []likes.VideoID, use func(i int, value []byte)) error
	// Write applies all rows at once. A crash may undo the most recent calls of Write. A call is never undone
	// in part. If a call is undone, all later calls are undone, too.
	//
	// A call without rows probes the disk: it returns why a write would be refused, and starts a flush if one is due.
	Write(rows []Row) error
	// Clear deletes all rows whose keys lie in the range [begin, end). A crash may undo a Clear, like a Write.
	Clear(begin, end []byte) error
	// Flush returns when all earlier changes would outlast a crash.
	Flush() error
}

// Capacity says how much the users of a Store may keep.
type Capacity struct {
	// KeepsDays lets the history keep all its days, and take a share of DiskBytes for the shorter windows.
	KeepsDays  bool
	DiskBytes  uint64 // the size of the disk; 0 if it is not known
	CacheBytes int    // memory for copies of rows
}

// CapacityOf returns the Capacity of a store, which is zero if the store is nil.
func CapacityOf(s Store) Capacity {
	if s == nil {
		return Capacity{}
	}
	return s.Capacity()
}

// ErrInUse says that a store cannot be opened, because it is open elsewhere.
var ErrInUse = errors.New("another process is using it")

// AsideFolder is the folder, within a gateway's, for what is set aside.
const AsideFolder = "set-aside"

// SetAside returns the path, within a gateway's folder and without an ending, for what is set aside at an instant.
func SetAside(at time.Time) string {
	return AsideFolder + "/" + at.UTC().Format("20060102T150405.000Z")
}

// Reminders is the folder, within a gateway's, with an empty file for each history that the gateway has set aside
// unasked. The files in set-aside do not show that: restores and backfills put theirs there too.
const Reminders = "unrestored"

// Reminder returns the path of the reminder of a file in set-aside. Write the reminder first: without its file, it
// means nothing.
func Reminder(aside string) string { return filepath.Join(Reminders, filepath.Base(aside)) }

// WayBack ends the messages about a history that was set aside.
const WayBack = `follow "Bring back a history that was set aside" in docs/reference/history.md`

// Row is a row of a Store. Writing a Row whose Value is nil deletes the row.
type Row struct{ Key, Value []byte }

// These are the first bytes of special keys. The key of every other row is a video id,
// which never contains these bytes.
const (
	StateKey   = 0
	HistoryKey = 1
	EndOfKeys  = 0xff
)

// EndOfPrefix returns the end of the range of keys that begin with a prefix, and go on with a part of a video id.
func EndOfPrefix(prefix []byte) []byte { return append(slices.Clip(prefix), EndOfKeys) }

// MaxUnsaved is the number of changed rows in memory at which they are written at once.
const MaxUnsaved = 20_000

// ReadError says that an error comes from reading a Store. It returns nil for nil.
func ReadError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("read counts from disk: %w", err)
}

// Reader reads the varints of a row. Once a number cannot be read, Bad is set and all further reads return 0.
type Reader struct {
	Rest []byte
	Bad  bool
}

// Signed reads a signed number.
func (r *Reader) Signed() int64 {
	n, size := binary.Varint(r.Rest)
	r.skip(size)
	return n
}

// Unsigned reads an unsigned number.
func (r *Reader) Unsigned() uint64 {
	n, size := binary.Uvarint(r.Rest)
	r.skip(size)
	return n
}

func (r *Reader) skip(size int) {
	if size <= 0 {
		r.Rest, r.Bad = nil, true
		return
	}
	r.Rest = r.Rest[size:]
}
