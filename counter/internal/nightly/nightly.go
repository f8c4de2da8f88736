// Package nightly makes the backup of an installation of deploy/one-server: the likes, the settings, the files that
// they name, and the history. It then deletes old backups, and copies the others to another machine.
//
// An old file is deleted only in favor of a new one that goes on from it, because an emptied fleet or gateway has
// flawless backups too.
package nightly

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"distributed-counter/internal/atomicfile"
)

// The files of one backup share a stem, such as likes-20270108T030000Z, and have these endings.
const (
	likesEnding    = ".backup.gz"
	settingsEnding = ".env"
	filesEnding    = ".files.tar.gz"
	historyEnding  = ".history.gz"
)

var endings = []string{likesEnding, settingsEnding, filesEnding, historyEnding}

// These are the notes in a job's State, which "likes check" reads.
const (
	copiedNote     = "copied"      // has the remote, and the time of the last copy
	newHistoryNote = "new-history" // has a warning, which "likes restore-history" deletes
)

// Job is one backup. Only one may run at a time.
type Job struct {
	Folder   string // of the backups
	State    string // the folder of the notes, and of rclone's remotes
	Settings string // the folder of the settings
	Days     int    // for which backups are kept
	Remote   string // where they are copied; may be empty
	Log      io.Writer
	// Public has the names of the programs' settings that are no secrets.
	Public []string

	// SaveLikes writes a backup into Folder, and fails if that is doubtful. The function that it returns deletes the
	// backups that the new one supersedes, but for the newest ones.
	SaveLikes func(context.Context) (path string, prune func(keep int) error, err error)
	// SaveHistory writes a whole copy of the history, or no file. It is nil if the gateway keeps no history.
	SaveHistory func(ctx context.Context, path string) error
	// Rclone runs rclone on the files with these names.
	Rclone func(ctx context.Context, names []string, arguments ...string) error
}

// Run makes the backup.
func (j *Job) Run(ctx context.Context) error {
	if err := j.removeLeftovers(); err != nil {
		return err
	}
	earlier, err := j.list()
	if err != nil {
		return err
	}
	path, prune, err := j.SaveLikes(ctx)
	if err != nil {
		return err
	}
	stem := strings.TrimSuffix(path, likesEnding)
	if err := j.saveSettings(stem); err != nil {
		return fmt.Errorf("save the settings: %w", err)
	}
	if err := prune(1 + recentBackups(earlier)); err != nil {
		return err
	}
	history := j.saveHistory(ctx, stem)
	if err := j.removeSuperseded(history); err != nil {
		return err
	}
	if j.Remote == "" {
		return nil
	}
	return j.copyElsewhere(ctx, path, earlier)
}

// removeLeftovers deletes the last run's warning, and the drafts of a run that was killed. [Job.SaveLikes] sees to its
// own drafts.
func (j *Job) removeLeftovers() error {
	paths := []string{filepath.Join(j.State, newHistoryNote)}
	for _, ending := range []string{settingsEnding, filesEnding, historyEnding} {
		drafts, _ := fs.Glob(os.DirFS(j.Folder), "likes-*"+ending+".*.part") // the pattern is valid
		for _, name := range drafts {
			paths = append(paths, filepath.Join(j.Folder, name))
		}
	}
	for _, path := range paths {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// list returns the finished files of all backups, the oldest backup first.
func (j *Job) list() ([]file, error) {
	entries, err := os.ReadDir(j.Folder)
	if err != nil {
		return nil, err
	}
	var files []file
	for _, entry := range entries {
		name := entry.Name()
		i := slices.IndexFunc(endings, func(ending string) bool { return strings.HasSuffix(name, ending) })
		if i < 0 || !strings.HasPrefix(name, "likes-") {
			continue
		}
		info, err := entry.Info()
		if err != nil {
			return nil, err
		}
		f := file{stem: strings.TrimSuffix(name, endings[i]), ending: endings[i]}
		f.expired = time.Since(info.ModTime()).Hours() > 24*float64(j.Days)
		if f.ending == historyEnding {
			f.began = began(filepath.Join(j.Folder, name))
		}
		files = append(files, f)
	}
	return files, nil
}

// saveHistory returns the name of the new copy, or "". It only warns if the gateway gives none, since the likes are
// safe.
func (j *Job) saveHistory(ctx context.Context, stem string) string {
	if j.SaveHistory == nil {
		return ""
	}
	if err := j.SaveHistory(ctx, stem+historyEnding); err != nil {
		fmt.Fprintf(j.Log, "Warning: the last backup lacks the history. See: sudo likes logs\nThe cause was: %v\n", err)
		return ""
	}
	return filepath.Base(stem) + historyEnding
}

func (j *Job) removeSuperseded(newHistory string) error {
	files, err := j.list()
	if err != nil {
		return err
	}
	names, lost := superseded(files, newHistory)
	for _, name := range names {
		if err := os.Remove(filepath.Join(j.Folder, name)); err != nil {
			return err
		}
	}
	if lost == "" {
		return nil
	}
	warning := "Warning: the gateway has begun a new history, so the copies of the old one are kept. " +
		"Delete them, or bring it back: sudo likes restore-history " + filepath.Join(j.Folder, lost)
	return j.note(newHistoryNote, warning)
}

func (j *Job) note(name, line string) error {
	return os.WriteFile(filepath.Join(j.State, name), []byte(line+"\n"), 0o600)
}

// write writes a file that appears only when it is complete.
func write(path string, content func(io.Writer) error) error {
	draft, err := atomicfile.Create(path, 0o600)
	if err != nil {
		return err
	}
	defer draft.Discard()
	if err := content(draft); err != nil {
		return err
	}
	return draft.Commit()
}
