package nightly

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// acceptedName is the file with the settings that the programs run with, as their owner wrote them.
const acceptedName = "accepted.env"

// ofScripts begin the names of the files that the scripts write, and of their drafts.
var ofScripts = []string{acceptedName, "settings.env", "checked.env", "overview-key.json"}

// saveSettings saves the settings, and any files of the owner beside them, such as a list of videos.
func (j *Job) saveSettings(stem string) error {
	text, err := os.ReadFile(filepath.Join(j.Settings, acceptedName))
	if err != nil {
		return err
	}
	err = write(stem+settingsEnding, func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	})
	if err != nil {
		return err
	}
	names, err := ownersFiles(os.DirFS(j.Settings))
	if err != nil || len(names) == 0 {
		return err
	}
	return write(stem+filesEnding, func(w io.Writer) error {
		packed := gzip.NewWriter(w)
		archive := tar.NewWriter(packed)
		for _, name := range names {
			if err := addFile(archive, j.Settings, name); err != nil {
				return err
			}
		}
		return cmp.Or(archive.Close(), packed.Close())
	})
}

// ownersFiles returns the files that the owner has put into the folder. It leaves out those that this user cannot
// open, since no program can use them either.
func ownersFiles(folder fs.FS) (names []string, err error) {
	err = fs.WalkDir(folder, ".", func(name string, _ fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrPermission):
		case err != nil:
			return err
		case slices.ContainsFunc(ofScripts, func(start string) bool { return strings.HasPrefix(name, start) }):
		case isReadable(folder, name):
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

func isReadable(folder fs.FS, name string) bool {
	if info, err := fs.Stat(folder, name); err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := folder.Open(name)
	return err == nil && f.Close() == nil
}

// addFile adds a file, or the one that a link leads to, so that the user likes can read it on another server too.
func addFile(archive *tar.Writer, folder, name string) error {
	f, err := os.Open(filepath.Join(folder, name))
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	header, err := tar.FileInfoHeader(info, "")
	if err != nil {
		return err
	}
	header.Name, header.Uname, header.Gname = name, "likes", "likes"
	if header.Uid != os.Getuid() {
		header.Uname = "root"
		header.Mode |= 0o040
	}
	if err := archive.WriteHeader(header); err != nil {
		return err
	}
	_, err = io.Copy(archive, f)
	return err
}
