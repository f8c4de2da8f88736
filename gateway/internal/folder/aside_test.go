package folder

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// missed returns the histories that a folder misses, as a gateway that has just started sees them.
func missed(t *testing.T, dir string, want int) []string {
	t.Helper()
	paths := New(Config{Dir: dir}).Unrestored()
	if len(paths) != want {
		t.Fatalf("the folder misses %v, want %d histories", paths, want)
	}
	return paths
}

// Only a restore of what was set aside, or its deletion, ends the reminder.
func TestSetAsideHistoryIsRemembered(t *testing.T) {
	dir, first, second := t.TempDir(), newFleet(t, 0, 5), newFleet(t, 1, 2)
	ofAnotherGateway, _ := run(t, t.TempDir(), first, 5)
	run(t, dir, first, 5)
	missed(t, dir, 0)
	begunLater, _ := run(t, dir, second, 2)
	path := missed(t, dir, 1)[0]

	_, log := run(t, put(t, dir, begunLater), second, 2) // as to undo a backfill
	missed(t, dir, 1)
	if !strings.Contains(log, "the history was set aside") || !strings.Contains(log, path) {
		t.Errorf("a later start does not name %s: %s", path, log)
	}

	_, log = run(t, put(t, dir, ofAnotherGateway), second, 7)
	missed(t, dir, 0)
	if strings.Contains(log, "level=WARN") {
		t.Errorf("the restore logs %s", log)
	}

	run(t, dir, newFleet(t, 2, 1), 1)
	must(t, os.Remove(missed(t, dir, 1)[0]))
	missed(t, dir, 0)
}

func TestCopiesThatWereAskedForAreNotMissed(t *testing.T) {
	dir, kafka := t.TempDir(), newFleet(t, 0, 5)
	copied, _ := run(t, dir, kafka, 5)
	run(t, put(t, dir, copied), kafka, 5)
	f := open(t, dir, io.Discard)
	_, err := f.SaveCopy()
	must(t, err)
	_, _, err = f.CopyOnce(time.Now(), 0)
	must(t, err)
	must(t, f.Close())
	if copies, _ := filepath.Glob(dir + "/set-aside/*"); len(copies) != 3 {
		t.Errorf("the copies are %v, want three", copies)
	}
	missed(t, dir, 0)
}

// The manual's commands bring back a database that was set aside although it is whole. A damaged one is set aside
// again, and a copy replaces it.
func TestDatabaseIsBroughtBack(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/history.md")
	must(t, err)
	commands := regexp.MustCompile("(?s)# Put a database back\n.*?```sh\n(.*?)```").FindSubmatch(page)[1]
	dir, kafka := t.TempDir(), newFleet(t, 1, 2)
	copied, _ := run(t, t.TempDir(), newFleet(t, 0, 5), 5)
	run(t, put(t, dir, copied), kafka, 7)
	putBack := func(aside string) {
		instant := strings.TrimSuffix(filepath.Base(aside), ".counts")
		shell := exec.CommandContext(t.Context(), "sh", "-ec", strings.ReplaceAll(string(commands), "TIME", instant))
		shell.Dir = dir
		must(t, shell.Run())
	}

	const laterFormat = "/marker.format-version.000999.999"
	must(t, os.WriteFile(dir+"/counts"+laterFormat, nil, 0o600))
	_, log := run(t, dir, kafka, 2)
	aside := missed(t, dir, 1)[0]
	if !strings.Contains(log, aside) {
		t.Errorf("the log does not name %s: %s", aside, log)
	}
	must(t, os.Remove(aside+laterFormat)) // as if the later release ran again
	putBack(aside)
	run(t, dir, kafka, 7)
	missed(t, dir, 0)

	tables, _ := filepath.Glob(dir + "/counts/*.sst")
	must(t, os.Truncate(tables[len(tables)-1], 100))
	run(t, dir, kafka, 2)
	putBack(missed(t, dir, 1)[0])
	run(t, dir, kafka, 2)
	missed(t, dir, 1)
	run(t, put(t, dir, copied), kafka, 7)
	missed(t, dir, 0)
}
