// Package brokerdir notices when the folder of a running embedded broker is removed, moved or replaced.
package brokerdir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

const (
	// Name is the name of the broker's folder within the data folder.
	Name = "kafka"
	// DecisionFile is the file that holds the id and epoch of the producer whose transaction is being committed. The
	// broker creates it when it opens the folder, and never replaces it, so it also identifies the folder.
	DecisionFile = "committing"
)

// Watch remembers which folder a path has led to. It is safe for concurrent use.
type Watch struct {
	file *os.File // stays open, so that no new file can get its inode
	info fs.FileInfo
}

// NewWatch watches the folder of a broker that has been opened. The caller must call Close.
func NewWatch(dir string) (*Watch, error) {
	file, err := os.Open(filepath.Join(dir, DecisionFile))
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(file.Name())
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &Watch{file, info}, nil
}

// Gone reports whether the path leads to no folder, or to another one. Other errors of the disk do not count, since
// they may pass. A nil Watch reports false.
func (w *Watch) Gone() bool {
	if w == nil {
		return false
	}
	info, err := os.Stat(w.file.Name())
	if err != nil {
		return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
	}
	return !os.SameFile(info, w.info)
}

// Close ends the watch, which may be nil.
func (w *Watch) Close() {
	if w != nil {
		_ = w.file.Close() // nothing was written
	}
}
