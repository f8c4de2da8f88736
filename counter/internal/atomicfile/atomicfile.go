// Package atomicfile writes files that appear under their names only when they are complete.
package atomicfile

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// File is a file that is written under a temporary name.
type File struct {
	*os.File
	Path   string
	Target string // Path without links, or "" for a pipe or a device, which is written in place
}

// Create begins a file. A new file gets the given mode, and one that replaces another gets that one's permissions.
func Create(path string, mode fs.FileMode) (*File, error) {
	old, err := os.Stat(path)
	if err == nil && !old.Mode().IsRegular() {
		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		return &File{File: file, Path: path}, err
	}
	d := &File{Path: path, Target: path}
	if err == nil {
		if d.Target, err = filepath.EvalSymlinks(path); err != nil {
			return nil, err
		}
		mode = 0o600 // until it has its group
	}
	d.File, err = os.OpenFile(d.Target+"."+rand.Text()[:8]+".part", os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return nil, fmt.Errorf("create %s: %w", path, errors.Unwrap(err))
	}
	if old != nil {
		d.inherit(old)
	}
	return d, nil
}

// inherit lets those use the file who could use the old one, and nobody else.
func (d *File) inherit(old fs.FileInfo) {
	mode := old.Mode().Perm()
	if !keepOwner(d.File, old) {
		others := mode & 0o007
		mode &= 0o707 | others<<3 // the present group had only the rights of others
	}
	_ = d.Chmod(mode) // some file systems have no modes
}

// Rename closes the file, which must be synced, and gives it its name.
func (d *File) Rename() error {
	if err := d.Close(); err != nil || d.Target == "" {
		return err
	}
	if err := os.Rename(d.Name(), d.Target); err != nil {
		return err
	}
	if folder, err := os.Open(filepath.Dir(d.Target)); err == nil {
		_ = folder.Sync() // some file systems cannot sync a folder
		_ = folder.Close()
	}
	return nil
}

// Discard removes the file, unless it has got its name.
func (d *File) Discard() {
	_ = d.Close()
	if d.Target != "" {
		_ = os.Remove(d.Name())
	}
}
