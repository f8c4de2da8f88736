//go:build unix

package atomicfile

import (
	"io/fs"
	"os"
	"syscall"
)

// keepOwner gives a file the owner and the group of an older one. It reports whether the group could be kept.
func keepOwner(file *os.File, old fs.FileInfo) bool {
	stat, ok := old.Sys().(*syscall.Stat_t)
	if !ok {
		return false
	}
	_ = file.Chown(int(stat.Uid), -1) // only root may give a file away
	return file.Chown(-1, int(stat.Gid)) == nil
}
