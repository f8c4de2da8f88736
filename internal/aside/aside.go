// Package aside moves stores that may be the last copy of their data to where no processor uses or deletes them.
package aside

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Folder is the name of the folder in a data directory.
const Folder = "set-aside"

// In returns the absolute path of a data directory's [Folder], or "" if there is nothing in it.
func In(dataDir string) string {
	if dataDir == "" {
		return ""
	}
	path, _ := filepath.Abs(filepath.Join(dataDir, Folder)) // "" has no entries
	if entries, _ := os.ReadDir(path); len(entries) == 0 {
		return ""
	}
	return path
}

// Move moves a folder into a new folder below set-aside in the data directory, and returns its new path.
func Move(dataDir, folder string) (string, error) {
	for when := time.Now().UTC(); ; when = when.Add(time.Second) {
		to := filepath.Join(dataDir, Folder, when.Format("20060102T150405Z"), filepath.Base(folder))
		if _, err := os.Stat(to); err == nil {
			continue
		}
		err := os.MkdirAll(filepath.Dir(to), 0o700) // stores have viewers' ids
		if err == nil {
			err = os.Rename(folder, to)
		}
		if err != nil {
			return "", fmt.Errorf("set store %s aside: %w", folder, err)
		}
		return to, nil
	}
}
