package nightly

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"distributed-counter/counter/internal/envfile"
)

const (
	acceptedName   = "accepted.env" // has the settings that the programs run with, as their owner wrote them
	knownHostsName = "known_hosts"  // has the public keys of SFTP servers
)

const savedHeading = "# Settings from a backup. deploy/one-server/settings.env explains them. " +
	"After a change, run: sudo likes restart\n"

// ofScripts begin the names of the files that the scripts write, and of their drafts.
var ofScripts = []string{acceptedName, "settings.env", "checked.env", "overview-key.json"}

// saveSettings saves the settings, and the files that they name, such as a list of videos. The saved settings also
// say what was left out.
func (j *Job) saveSettings(stem string) error {
	text, err := os.ReadFile(filepath.Join(j.Settings, acceptedName))
	if err != nil {
		return err
	}
	all, err := envfile.Parse(string(text))
	if err != nil {
		return fmt.Errorf("%s, %w", acceptedName, err)
	}
	saved, left := j.split(all)
	names, leftFiles, err := j.ownersFiles(saved)
	if err != nil {
		return err
	}
	for _, name := range slices.Concat(left, leftFiles) {
		saved.Omitted = append(saved.Omitted, envfile.Setting{Name: name})
	}
	saved.Omitted = append(saved.Omitted, all.Lacks()...)
	err = write(stem+settingsEnding, func(w io.Writer) error {
		_, err := io.WriteString(w, savedHeading+saved.FormatOmitted()+saved.Format())
		return err
	})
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

// ownersFiles returns the names of the owner's files that go into a backup, and the paths of the others. It ignores
// those that this user cannot open, since no program can use them either.
func (j *Job) ownersFiles(saved *envfile.File) (names, left []string, err error) {
	folder := os.DirFS(j.Settings)
	wanted := []string{filepath.Join(j.Settings, knownHostsName)}
	for _, name := range fileSettings {
		wanted = append(wanted, filepath.Join("/", saved.Get(name).Value)) // the programs run in /
	}
	err = fs.WalkDir(folder, ".", func(name string, _ fs.DirEntry, err error) error {
		switch path := filepath.Join(j.Settings, name); {
		case errors.Is(err, fs.ErrPermission):
		case err != nil:
			return err
		case slices.ContainsFunc(ofScripts, func(start string) bool { return strings.HasPrefix(name, start) }):
		case !isReadable(folder, name):
		case slices.Contains(wanted, path):
			names = append(names, name)
		default:
			left = append(left, path)
		}
		return nil
	})
	return names, left, err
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
