package store

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

var errGone = errors.New("the gateway's folder was removed, moved or replaced: start the gateway again")

// whileInPlace returns a file system that creates, renames and deletes nothing once a locked folder has left its path.
// Pebble goes by paths, and would otherwise mix its files with those of a backup that has taken the folder's place.
func whileInPlace(fs vfs.FS, dir string) vfs.FS {
	path := filepath.Join(dir, "LOCK")
	locked, err := os.Stat(path)
	if err != nil || runtime.GOOS == "windows" { // tests have folders in memory, and Windows moves no open files
		return fs
	}
	return errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch op.Kind {
		case errorfs.OpCreate, errorfs.OpMkdirAll, errorfs.OpRename, errorfs.OpRemove, errorfs.OpRemoveAll:
			if now, err := os.Stat(path); errors.Is(err, os.ErrNotExist) || err == nil && !os.SameFile(locked, now) {
				return errGone
			}
		}
		return nil
	}))
}
