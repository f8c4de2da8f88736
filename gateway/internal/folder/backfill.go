package folder

import (
	"os"
	"path/filepath"
	"strings"
	"time"

	"distributed-counter/internal/kv"
)

const copySuffix = ".before-backfill.history.gz"

// IsOpen implements [kv.Store].
func (f *Folder) IsOpen() bool { return f.open.Load() != nil }

// CopyOnce implements [kv.Store]. It keeps an existing copy, because one that is made after a crash would already
// have a part of the backfill, and could not undo it.
func (f *Folder) CopyOnce(at time.Time, bytes int64) (path string, fresh bool, err error) {
	path = filepath.Join(f.cfg.Dir, kv.SetAside(at)+copySuffix)
	if _, err := os.Stat(path); err == nil {
		return path, false, nil
	}
	if err := f.fits(bytes); err != nil {
		return "", false, err
	}
	path, err = f.saveCopyAs(f, path, 0)
	return path, true, err
}

// LastCopy implements [kv.Store].
func (f *Folder) LastCopy(except time.Time) (path string) {
	dir, excepted := filepath.Split(filepath.Join(f.cfg.Dir, kv.SetAside(except)+copySuffix))
	files, _ := os.ReadDir(dir) // sorted by name, and so by time; if the folder is missing, there is no copy
	for _, file := range files {
		if strings.HasSuffix(file.Name(), copySuffix) && file.Name() != excepted {
			path = filepath.Join(dir, file.Name())
		}
	}
	return path
}

// Flush implements [kv.Store].
func (f *Folder) Flush() error { return f.with(Store.Flush) }
