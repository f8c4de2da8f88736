// Package aside moves stores that may be the last copy of their data to where no processor uses or deletes them.
package aside

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Move moves a folder into a new folder below set-aside in the data directory, and returns its new path.
func Move(dataDir, folder string) (string, error) {
	for when := time.Now().UTC(); ; when = when.Add(time.Second) {
		to := filepath.Join(dataDir, "set-aside", when.Format("20060102T150405Z"), filepath.Base(folder))
		if _, err := os.Stat(to); err == nil {
			continue
		}
		err := os.MkdirAll(filepath.Dir(to), 0o755)
		if err == nil {
			err = os.Rename(folder, to)
		}
		if err != nil {
			return "", fmt.Errorf("set store %s aside: %w", folder, err)
		}
		return to, nil
	}
}
