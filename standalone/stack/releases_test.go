package stack_test

import (
	"archive/zip"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"distributed-counter/likes"
)

var record = flag.String("record", "", "save a data folder of this version as testdata/`VERSION`.zip, "+
	"so that tests can check that later versions read it")

// Each release reads what every earlier release has left in Kafka and on disk, and
// continues counting from there. For each release there is a file in testdata, which is
// written once and never changed. CONTRIBUTING.md describes how such a file is made.
// A file named after a commit has the folder of that commit's program standalone, after the likes of
// recordData and a SIGTERM. With "-killed", the program was restarted before the last three likes, and then killed.
func TestDataOfEveryRelease(t *testing.T) {
	if *record != "" {
		recordData(t, filepath.Join("testdata", *record+".zip"))
	}
	files, err := filepath.Glob("testdata/*.zip")
	if err != nil || len(files) == 0 {
		t.Fatalf("data of releases: %q, %v, want at least one file", files, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			data, err := zip.OpenReader(file)
			if err != nil {
				t.Fatal(err)
			}
			defer data.Close()
			dir := t.TempDir()
			if err := os.CopyFS(dir, data); err != nil {
				t.Fatal(err)
			}
			place, _ := start(t, small(t, dir))
			like(t, place, "cat")
			c := read(t, place, func(c *counts) bool { return all("cat", 6)(c) && all("dog", 1)(c) })
			for id, want := range map[likes.VideoID]int64{"cat": 6, "dog": 1} {
				if c.totals[id] != want || c.live[id] != want {
					t.Errorf("total of %s: %d in final counts, %d in running counts, want %d", id, c.totals[id], c.live[id], want)
				}
				for _, w := range likes.Windows {
					if got := c.sums[w.Name+" "+string(id)]; got != uint64(want) {
						t.Errorf("likes of %s in windows of %s: %d, want %d", id, w.Name, got, want)
					}
				}
			}
		})
	}
}

// recordData sends six likes to a stack, stops the stack, and writes its data folder to a zip
// file. Three of the likes are in final counts, and the other three are in open windows.
func recordData(t *testing.T, file string) {
	dir := t.TempDir()
	place, stop := start(t, small(t, dir))
	for range 3 {
		like(t, place, "cat")
	}
	read(t, place, all("cat", 3))
	for _, id := range []string{"cat", "cat", "dog"} {
		like(t, place, id)
	}
	c := read(t, place, func(c *counts) bool { return c.live["cat"] == 5 && c.live["dog"] == 1 })
	stop()
	if c.sums["1min dog"] != 0 {
		t.Fatal("the windows have closed before the stop: try again")
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	archive := zip.NewWriter(f)
	if err := errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close(), f.Close()); err != nil {
		t.Fatal(err)
	}
}
