package folder

import (
	"os"
	"path/filepath"
	"strings"
	"time"

	"distributed-counter/gateway/internal/past"
	"distributed-counter/internal/kv"
)

var _ past.Folder = (*Folder)(nil)

const copySuffix = ".before-backfill.history.gz"

// IsOpen implements [past.Folder].
func (f *Folder) IsOpen() bool { return f.open.Load() != nil }

// CopyOnce implements [past.Folder]. It keeps an existing copy, because one that is made after a crash would already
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

// LastCopy implements [past.Folder].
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

// Flush implements [past.Folder]. A store without a method Flush has no buffer, so there is nothing to do.
func (f *Folder) Flush() error {
	return f.with(func(s Store) error {
		if buffered, is := s.(interface{ Flush() error }); is {
			return buffered.Flush()
		}
		return nil
	})
}
