//go:build !linux && !darwin && !freebsd && !windows

package state

import (
	"errors"
	"fmt"
)

// FreeSpace returns an error: this program cannot measure free space on this system.
func FreeSpace(dir string) (uint64, error) {
	return 0, fmt.Errorf("measure free space of %s: %w", dir, errors.ErrUnsupported)
}
