//go:build !windows

package state

import (
	"errors"
	"os"
	"syscall"
)

// TryLock locks an open file until the file is closed. It takes an advisory lock that
// belongs to the open file. It returns [ErrLocked] if another open file holds
// the lock.
func TryLock(f *os.File) error {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrLocked
	}
	return err
}
