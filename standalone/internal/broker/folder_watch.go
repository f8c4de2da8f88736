package broker

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"sync"
	"syscall"
)

// FolderWatch notices when the folder of a running broker is removed, moved or replaced. It remembers to which files
// some paths have led. Its zero value watches nothing. It is safe for concurrent use.
type FolderWatch struct {
	mu    sync.RWMutex
	files []watched
}

type watched struct {
	file *os.File // stays open, so that no new file can get its inode
	info fs.FileInfo
}

// Add watches a file that is never replaced, and so identifies its folder. The caller must call Close.
func (w *FolderWatch) Add(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.files = append(w.files, watched{file, info})
	return nil
}

// Gone reports whether a path leads to no file, or to another one. Other errors of the disk do not count, since they
// may pass.
func (w *FolderWatch) Gone() bool {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return slices.ContainsFunc(w.files, func(f watched) bool {
		info, err := os.Stat(f.file.Name())
		if err != nil {
			return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
		}
		return !os.SameFile(info, f.info)
	})
}

// Close closes the files. A folder that is gone stays gone.
func (w *FolderWatch) Close() {
	w.mu.RLock()
	defer w.mu.RUnlock()
	for _, f := range w.files {
		_ = f.file.Close() // nothing was written
	}
}
