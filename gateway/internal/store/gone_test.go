//go:build unix

package store

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// A backup takes the place of the folder of an open store.
func TestReplacedFolderIsLeftAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, backup := savedFolder(t, savedSteps), savedFolder(t, allSteps)
		moved := filepath.Join(t.TempDir(), "moved")
		s, err := Open(Config{Dir: dir, MemoryBytes: 1 << 20})
		must(t, err)
		synctest.Wait() // Pebble reads its tables in the background, and takes a missing one for damage
		must(t, errors.Join(os.Rename(dir, moved), os.Rename(backup, dir)))
		time.Sleep(time.Minute)
		if err := takeStep(s, savedSteps); !errors.Is(err, errGone) {
			t.Errorf("a write: got %v, want %v", err, errGone)
		}
		must(t, s.Close())
		restart(t, Config{Dir: dir}, modelAfter(allSteps), 0)
		restart(t, Config{Dir: moved}, modelAfter(savedSteps), 0)
	})
}
