//go:build unix

package atomicfile

import (
	"os"
	"syscall"
)

// lock marks a draft as being written, until it is closed or its process ends. It fails if another has marked it.
func lock(file *os.File) error { return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }

func removeUnlessLocked(path string) {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0) // see CreateForService
	if err != nil {
		return
	}
	defer file.Close()
	if lock(file) == nil {
		_ = os.Remove(path) // the next attempt may succeed
	}
}
