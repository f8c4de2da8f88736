package folder

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/internal/kv"
)

// setAside saves a history that the gateway gives up unasked, and tells the operator how to bring it back.
func (f *Folder) setAside(s Store) error {
	path := f.nextCopy()
	reminder := filepath.Join(f.cfg.Dir, kv.Reminder(path))
	err := os.MkdirAll(filepath.Dir(reminder), 0o755)
	if err == nil {
		err = os.WriteFile(reminder, nil, 0o600)
	}
	if err != nil {
		return fmt.Errorf("set the history aside: %w", err)
	}
	path, err = f.saveCopyAs(s, path, 1)
	if path == "" {
		return errors.Join(err, os.Remove(reminder))
	}
	f.remind(path)
	return nil
}

func (f *Folder) remind(path string) {
	const message = "the history was set aside, so the charts lack its days: to get them back, or to end this " +
		"warning, " + kv.WayBack
	f.cfg.Log.Warn(message, "file", path)
}

// Unrestored implements [kv.Store]. It looks at the disk each time, so deleting a history needs no restart. The
// oldest comes first.
func (f *Folder) Unrestored() (paths []string) {
	reminders, _ := os.ReadDir(filepath.Join(f.cfg.Dir, kv.Reminders)) // most folders have none
	for _, reminder := range reminders {
		path := filepath.Join(f.cfg.Dir, kv.AsideFolder, reminder.Name())
		if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
			paths = append(paths, path)
		}
	}
	return paths
}

// forgetSince deletes the reminders of what was set aside after a restored history began. That history may come from
// another gateway. One that began later cannot have the missing days, as when the restore undoes a backfill.
func (f *Folder) forgetSince(began time.Time) {
	first := filepath.Base(kv.SetAside(began.Add(time.Millisecond)))
	dir := filepath.Join(f.cfg.Dir, kv.Reminders)
	reminders, _ := os.ReadDir(dir) // most folders have none
	for _, reminder := range reminders {
		if reminder.Name() < first { // the names begin with their times
			continue
		}
		if err := os.Remove(filepath.Join(dir, reminder.Name())); err != nil {
			f.cfg.Log.Warn("cannot note that the history is back: delete the file that the error names", "err", err)
		}
	}
}
