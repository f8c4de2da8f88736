//go:build linux || darwin

package folder

import (
	"path/filepath"
	"syscall"
)

// DiskBytes returns the size of the disk on which a folder lies, or will lie. It returns 0 if that is not known.
func DiskBytes(dir string) uint64 {
	var disk syscall.Statfs_t
	if syscall.Statfs(dir, &disk) == nil {
		return disk.Blocks * uint64(disk.Bsize)
	}
	if parent := filepath.Dir(dir); parent != dir {
		return DiskBytes(parent)
	}
	return 0
}
