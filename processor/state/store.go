package state

import (
	"errors"
	"fmt"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Store holds the published state of one partition. It is not safe for concurrent use.
// Errors from its methods wrap [ErrDamaged], except for errors of the operating system (a
// full disk, for example) and errors from calls on a closed store.
type Store interface {
	// The method Pane of window.Table returns the rows as they were at the time of
	// the call. The caller must close the rows before it closes the store.
	window.Table
	// List returns the published state of up to limit videos, in ascending order
	// of the bytes of their ids, beginning after the given id. If List returns fewer
	// videos than the limit, there are no more.
	List(after string, limit int) ([]window.Value, error)
	// Block returns the only block of a pane that may have a video's row. Its key is nil if there is none.
	Block(p likes.Pane, id string) (key, value []byte, err error)
	// Head returns the head of the last write batch, and false if nothing was
	// ever applied or the store was wiped.
	Head() (Head, bool, error)
	// Apply applies a write batch: all of it or, after an error or a crash,
	// nothing. It may wait while RocksDB catches up with its compactions. It panics
	// if the batch has no head. Afterwards the batch may be reset and used again.
	Apply(b *WriteBatch) error
	// Wipe deletes everything. After an error the store is closed, and the store
	// on disk is either empty or damaged. A partly deleted store never looks intact.
	Wipe() error
	// Discard may drop the last batches, as a crash would, so that Close has less to
	// write. After Discard, only Close may be called.
	Discard()
	// Close writes to disk what is only in memory, and frees everything even if
	// it returns an error. After Close, all methods return errors.
	Close() error
}

// Head describes what a store contains: how far its partition was published,
// and where reading the changelog continues.
type Head struct {
	Position    window.Position // valid if HasPosition
	HasPosition bool
	// Changelog is the offset after the last changelog record that the content
	// includes. It is not negative.
	Changelog int64
	// Epoch is the leader epoch of that last record, or an earlier epoch. By comparing epochs, a
	// reader can detect that the changelog has lost the record, even after another record has
	// taken its offset. Epoch is window.NoEpoch if it is unknown.
	Epoch int32
	// Unchecked is true if the store got to its position's Imports.Steps under a release up to 0.16.0. Those do not
	// notice that tombstones have expired, so the store may have erased videos.
	Unchecked bool
}

// FirstKept returns the oldest pane whose rows a store with this head keeps:
// the last ten published panes and all later ones are kept. [likes.Never] means
// that all panes are kept.
func (h Head) FirstKept() likes.Pane {
	if !h.HasPosition || h.Position.Published < likes.Never+likes.LongestWindow {
		return likes.Never
	}
	return h.Position.Published - likes.LongestWindow
}

var (
	// ErrDamaged means that a store cannot be used: files are missing or
	// corrupt, or have the layout of another version. Destroy the store, then restore it from the changelog.
	ErrDamaged = errors.New("damaged store")
	// ErrInterrupted means that a store was not opened because the process is
	// about to end. The store is not damaged.
	ErrInterrupted = errors.New("interrupted because the process is ending")
	// ErrLocked means that a store is already open, in this or another process.
	// The store may become available a moment later.
	ErrLocked = errors.New("store is open elsewhere")
	// ErrNoSpace means that the disk is full. The write did not happen. The
	// store is not damaged, but must be closed, and opened again once there is
	// space.
	ErrNoSpace = errors.New("no space on the disk")
	// ErrClosed means that a store was used after Close.
	ErrClosed = errors.New("store is closed")
)

// LayoutError is the [ErrDamaged] of a store whose layout this program cannot read. The store is
// intact for the version that wrote it, so destroy it only if the changelog can replace it.
type LayoutError struct {
	Version  byte
	Position *window.Position // the store's position; nil if it has none that this program can read
}

func (e *LayoutError) Error() string {
	return fmt.Sprintf("the store has layout version %d, but this program supports only %d and %d",
		e.Version, versionWithoutEpoch, layoutVersion)
}

// Unwrap returns [ErrDamaged].
func (e *LayoutError) Unwrap() error { return ErrDamaged }

// FailedRows are the rows of a pane that could not be read at all.
type FailedRows struct{ Err error }

func (f FailedRows) Next() bool      { return false }
func (f FailedRows) Row() window.Row { return window.Row{} }
func (f FailedRows) Close() error    { return f.Err }
