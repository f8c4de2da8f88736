package stack_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

// The broker's folder is put back from an older copy, while the stores keep what was counted since. New likes and
// intents take the offsets of the lost ones.
func TestFolderLosesItsEnd(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := small(t, t.TempDir(), append([]string{"COUNTER_ANONYMOUS=single"}, tokens...)...)
	kafka, older := filepath.Join(s.DataDir, "kafka"), filepath.Join(t.TempDir(), "kafka")
	place, stop := start(t, s)
	likeOften := func(id string, anonymous, viewers int) {
		for range anonymous {
			like(t, place, id)
		}
		for i := range viewers {
			signIn(t, s, &place, fmt.Sprint(id, anonymous, "-", i)).write("PUT", "/likes/"+id)
		}
	}
	likeOften("cat", 10, 2)
	read(t, place, all("cat", 12))
	stop()
	if err := os.CopyFS(older, os.DirFS(kafka)); err != nil {
		t.Fatal(err)
	}

	place, stop = start(t, s)
	started := time.Now()
	likeOften("cat", 60, 10)
	read(t, place, all("cat", 82))
	stop()
	time.Sleep(time.Second - time.Since(started)) // leader epochs are seconds
	if err := os.RemoveAll(kafka); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(older, kafka); err != nil {
		t.Fatal(err)
	}
	want := "[{82} {110}]"
	if _, err := os.Stat(filepath.Join(s.DataDir, "count-0")); err != nil {
		want = "[{12} {110}]" // without RocksDB, no store has the lost likes
	}

	place, _ = start(t, s)
	likeOften("dog", 90, 20)
	signIn(t, s, &place, "ann").totals("cat,dog", want)
}
