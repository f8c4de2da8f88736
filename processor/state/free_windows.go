package state

import (
	"fmt"

	"golang.org/x/sys/windows"
)

// FreeSpace returns how many bytes on the disk of a folder are free to this user.
func FreeSpace(dir string) (uint64, error) {
	path, err := windows.UTF16PtrFromString(dir)
	var free uint64
	if err == nil {
		err = windows.GetDiskFreeSpaceEx(path, &free, nil, nil)
	}
	if err != nil {
		return 0, fmt.Errorf("measure free space of %s: %w", dir, err)
	}
	return free, nil
}
