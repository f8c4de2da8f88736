//go:build unix

package sink

import (
	"fmt"
	"os"
	"syscall"
)

func belongsToRoot(file os.FileInfo) bool {
	stat, ok := file.Sys().(*syscall.Stat_t)
	return ok && stat.Uid == 0
}

// createPrivately makes this process and its children create files only for their owner, if the system has modes.
func createPrivately() bool {
	syscall.Umask(0o077)
	return true
}

// inode returns what tells a file from its copies, or "".
func inode(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	return fmt.Sprint(info.Sys().(*syscall.Stat_t).Ino)
}
