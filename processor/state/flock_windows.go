package state

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// TryLock locks an open file until it is closed. It returns [ErrLocked] if
// another open file holds the lock. Other processes cannot read a locked
// range. So TryLock locks a single byte far beyond the file's content, and
// other processes can still read the file to find out which process holds the lock.
// Package gofrs/flock locks another byte, so a program that uses it could share a folder with one that does not.
func TryLock(f *os.File) error {
	const farBehind = 1 << 30 // in units of 4 GiB
	err := windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY,
		0, 1, 0, &windows.Overlapped{OffsetHigh: farBehind})
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrLocked
	}
	return err
}
