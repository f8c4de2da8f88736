//go:build linux || darwin

package folder

import (
	"math"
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

// freeBytes returns the free space on the disk of a folder. If that is not known, there is no limit.
func freeBytes(dir string) uint64 {
	var disk syscall.Statfs_t
	if syscall.Statfs(dir, &disk) != nil {
		return math.MaxUint64
	}
	return disk.Bavail * uint64(disk.Bsize)
}
