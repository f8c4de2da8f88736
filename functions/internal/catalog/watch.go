package catalog

import (
	"context"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"distributed-counter/internal/wait"
)

// watchEvery is how often a [File] is checked. Polling follows renames and symbolic links on any file system.
const watchEvery = time.Second

// File is a file with a list of videos, which may change.
type File struct {
	path string
	log  *slog.Logger
	read os.FileInfo // the version that was last read, with or without success; nil if the file was missing
	seen os.FileInfo // the version at the last check

	refused atomic.Bool
}

// Refused reports whether the file has changed to something that is no list, so that an older one is served.
func (f *File) Refused() bool { return f != nil && f.refused.Load() }

// Open reads a list as [Read] does, and returns the File that notices later changes.
func Open(path string, log *slog.Logger) (*File, *Catalog, error) {
	version := versionOf(path) // first, so that a change during the read is noticed
	c, err := Read(path, log)
	if err != nil {
		return nil, nil, err
	}
	return &File{path: path, log: log, read: version, seen: version}, c, nil
}

// Watch gives each new list to s, until ctx ends.
func (f *File) Watch(ctx context.Context, s *Server) {
	for wait.Sleep(ctx, watchEvery) {
		if c := f.check(); c != nil {
			s.replace(c)
			f.log.Info("the list of videos has changed", "file", f.path, "videos", c.Len())
		}
	}
}

// check returns the new list, or nil if there is none. It reads each version once, and only if the previous check saw
// it too, since its writer may not have finished.
func (f *File) check() *Catalog {
	before := f.seen
	f.seen = versionOf(f.path)
	// A pipe cannot be read twice.
	if same(f.seen, f.read) || !same(f.seen, before) || f.seen != nil && !f.seen.Mode().IsRegular() {
		return nil
	}
	f.read = f.seen
	c, err := Read(f.path, f.log)
	f.refused.Store(err != nil)
	if err != nil {
		f.log.Warn("cannot read the changed list of videos: the old list stays until the file is corrected", "err", err)
	}
	return c
}

func versionOf(path string) os.FileInfo {
	info, err := os.Stat(path)
	if err != nil {
		return nil
	}
	return info
}

func same(a, b os.FileInfo) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime()) && a.Mode() == b.Mode()
}
