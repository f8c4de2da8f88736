package sink

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A reader that does not wait can read during a write. The log's files, which a reader may be unable to create, outlast
// other readers and the program.
func TestWriterLocksNoReaderOut(t *testing.T) {
	file := inFile(t, "sqlite3", "likes.db")
	r := newTrial(t, file)
	mustRun(t, r.sink.db, firstRelease+"DELETE FROM likes;")
	stop := r.start(r.sink)
	r.like()
	r.endsExact()
	reader := &database{client: []string{"sqlite3", "-init", os.DevNull, file}}
	checkFiles := func() {
		t.Helper()
		if found, _ := filepath.Glob(file + "-*"); !cmp.Equal(found, []string{file + "-shm", file + "-wal"}) {
			t.Errorf("beside the database are %q, want the two files of its log", found)
		}
	}

	release := r.hold("BEGIN EXCLUSIVE; DELETE FROM likes;")
	if rows := mustRun(t, reader, allCounts); len(rows) != 1 {
		t.Errorf("during a write, a reader gets %q, want one row", rows)
	}
	release()
	mustRun(t, reader, allCounts)
	checkFiles()
	stop()
	checkFiles()
}

func TestFileOfAnotherProgramKeepsItsMode(t *testing.T) {
	db := mustOpen(t, inFile(t, "sqlite3", "site.db"))
	mustRun(t, db, tables+"CREATE TABLE posts (id int);")
	mustPrepare(t, db)
	if mode := mustRun(t, db, "PRAGMA journal_mode;")[0][0]; mode != "delete" {
		t.Errorf("the mode is %s", mode)
	}
}
