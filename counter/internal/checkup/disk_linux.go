package checkup

import "golang.org/x/sys/unix"

// diskUse returns the use of a folder's disk as df shows it: rounded up, and without the blocks that are kept for root.
func diskUse(folder string) (percent int, err error) {
	var s unix.Statfs_t
	if err := unix.Statfs(folder, &s); err != nil {
		return 0, err
	}
	used := s.Blocks - s.Bfree
	size := max(1, used+s.Bavail)
	return int((100*used + size - 1) / size), nil
}
