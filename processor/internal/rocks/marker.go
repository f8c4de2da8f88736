//go:build cgo

package rocks

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"distributed-counter/processor/state"
)

// openMarker is the file "mark" in a store's directory. It records whether the
// store was closed cleanly. Some kinds of corruption make RocksDB abort the process.
// Without the marker, every later process would open the same files and abort too.
// The marker has one of these states:
//
//	closed    closed cleanly: the store can be trusted
//	open      the store is in use, or its process ended without closing it: the
//	          store is checked (read in full) before it is trusted
//	checking  a check is under way, or the process ended during a check; the state
//	          also shows whether this is the first, second or third check in a row
//
// A process may end during a check merely because it is killed, even if the store is intact. So the check is
// repeated, and the store counts as damaged only after mostChecks unfinished checks in a row.
// Damaged files can therefore abort at most four processes: one during normal use, and three during
// checks. The file is locked while the store is in use, because two processes that open one store
// would overwrite each other's marker. A state is one byte, so it is written entirely or not at all.
type openMarker struct{ file *os.File }

const (
	markerName = "mark"

	markerClosed   = 'c'
	markerOpen     = 'o'
	markerChecking = 'k' // the first check; 'l' and 'm' stand for the second and third

	mostChecks = 3
)

// unfinished returns how many checks in a row have not ended, according to the
// state of a marker.
func unfinished(state byte) int {
	if state < markerChecking || state >= markerChecking+mostChecks {
		return 0
	}
	return int(state-markerChecking) + 1
}

// takeMarker locks the marker of a store, creating it if necessary, and returns
// the marker's state. It returns [state.ErrLocked] if another process holds the lock.
func takeMarker(dir string) (*openMarker, byte, error) {
	path := filepath.Join(dir, markerName)
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, 0, err
	}
	left, err := lockMarker(f, path)
	if err != nil {
		_ = f.Close()
		return nil, 0, err
	}
	return &openMarker{f}, left, nil
}

func lockMarker(f *os.File, path string) (byte, error) {
	if err := state.TryLock(f); err != nil {
		return 0, fmt.Errorf("lock %s: %w", path, err)
	}
	mine, err := f.Stat()
	if err != nil {
		return 0, err
	}
	// The store may have been destroyed since the file was opened.
	if there, err := os.Stat(path); err != nil || !os.SameFile(mine, there) {
		return 0, fmt.Errorf("lock %s: the store is being destroyed: %w", path, state.ErrLocked)
	}
	left := [1]byte{markerOpen} // the state of an empty file
	if _, err := f.ReadAt(left[:], 0); err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}
	return left[0], nil
}

// set writes a new state to the marker. States other than "closed" are synced to disk before
// set returns, because the machine may crash. If a crash loses the state
// "closed", that only costs one full read of the store.
func (m *openMarker) set(state byte) error {
	if _, err := m.file.WriteAt([]byte{state}, 0); err != nil || state == markerClosed {
		return err
	}
	return m.file.Sync()
}

// release unlocks the marker.
func (m *openMarker) release() {
	_ = m.file.Close() // nothing is buffered
}
