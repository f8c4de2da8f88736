//go:build linux || darwin || freebsd

package state

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// FreeSpace returns how many bytes on the disk of a folder are free to a user without
// privileges.
func FreeSpace(dir string) (uint64, error) {
	var s unix.Statfs_t
	if err := unix.Statfs(dir, &s); err != nil {
		return 0, fmt.Errorf("measure free space of %s: %w", dir, err)
	}
	return uint64(max(0, int64(s.Bavail))) * uint64(s.Bsize), nil
}
