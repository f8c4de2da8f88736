// Package atomicfile writes files that appear under their names only when they are complete.
package atomicfile

import (
	"crypto/rand"
	"encoding/json"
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

// WriteJSON replaces a file by a value in JSON. The mode is as for [Create].
func WriteJSON(path string, value any, mode fs.FileMode) error {
	file, err := Create(path, mode)
	if err != nil {
		return err
	}
	defer file.Discard()
	if err := json.NewEncoder(file).Encode(value); err != nil {
		return err
	}
	return file.Commit()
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
	if err := d.openDraft(mode); err != nil {
		return nil, err
	}
	if old != nil {
		d.inherit(old)
	}
	return d, nil
}

// CreateForService begins a file in a folder of a service, which may run as another user, and must be able to read it.
//
// The caller may be root, while the service's user can write to the folder. So it refuses to replace anything but a
// plain file, and never opens or follows what is at path: a link could lead to any file, or to a pipe that blocks.
func CreateForService(path string) (*File, error) {
	old, err := os.Lstat(path)
	if err == nil && !old.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is no plain file: delete it", path)
	}
	d := &File{Path: path, Target: path}
	if err := d.openDraft(0o644); err != nil {
		return nil, err
	}
	if old != nil {
		d.inherit(old)
	}
	_ = d.Chmod(0o644) // whatever the umask is; some file systems have no modes
	return d, nil
}

// openDraft creates the file under its temporary name, and deletes the drafts of killed attempts.
func (d *File) openDraft(mode fs.FileMode) (err error) {
	RemoveDrafts(filepath.Dir(d.Target), func(name string) bool { return name == filepath.Base(d.Target) })
	d.File, err = os.OpenFile(d.Target+"."+rand.Text()[:8]+".part", os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return fmt.Errorf("create %s: %w", d.Path, errors.Unwrap(err))
	}
	_ = lock(d.File) // where a file system has no locks, RemoveDrafts gets none either
	return nil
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

// Commit syncs and closes the file, and gives it its name.
func (d *File) Commit() error {
	if d.Target == "" { // a pipe cannot be synced
		return d.Close()
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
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
