package main

import (
	"archive/tar"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// archive writes a tar archive in which all files have the same time.
type archive struct {
	w       *tar.Writer
	time    time.Time
	written map[string]bool
	err     error
}

func newArchive(w io.Writer, modified time.Time) *archive {
	return &archive{w: tar.NewWriter(w), time: modified, written: map[string]bool{"./": true}}
}

// copy adds a file, or the contents of a folder, as COPY does. Of a file's mode, it keeps
// only whether the file is executable. A sticky folder, such as /tmp, is writable for all.
func (a *archive) copy(source string, c copying) error {
	return filepath.WalkDir(source, func(file string, d fs.DirEntry, err error) error {
		if err != nil || file == source && d.IsDir() {
			return err
		}
		name := filepath.ToSlash(strings.TrimPrefix(file, source))
		if file == source {
			name = d.Name()
		}
		h := tar.Header{Name: path.Join(c.folder, name)[1:], Mode: 0o755, Uid: c.uid, Gid: c.gid}
		info, err := d.Info()
		if err != nil {
			return err
		}
		if d.IsDir() {
			if info.Mode()&fs.ModeSticky != 0 {
				h.Mode = 0o1777
			}
			h.Name += "/"
			a.add(h, nil)
			return nil
		}
		if info.Mode()&0o100 == 0 {
			h.Mode = 0o644
		}
		content, err := os.ReadFile(file)
		a.add(h, content)
		return err
	})
}

// add adds a file, or a folder if the name ends with a slash. It also adds missing
// parent folders, with root as their owner.
func (a *archive) add(h tar.Header, content []byte) {
	if parent := path.Dir(path.Clean(h.Name)) + "/"; !a.written[parent] {
		a.add(tar.Header{Name: parent, Mode: 0o755}, nil)
	}
	a.written[h.Name], h.ModTime, h.Size = true, a.time, int64(len(content))
	if a.err == nil {
		a.err = a.w.WriteHeader(&h)
	}
	if a.err == nil {
		_, a.err = a.w.Write(content)
	}
}

func (a *archive) close() error { return errors.Join(a.err, a.w.Close()) }
