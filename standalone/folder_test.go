//go:build unix

package main_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

// If its folder goes away, the program says so and ends, with or without Ctrl-C. It leaves the path as it finds it, and
// the next start gets ready with what is there.
func TestFolderGoesAway(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for _, tc := range []struct {
		name      string
		change    func(dir string) error
		interrupt bool
		next      string // the folder of the next start
		kept      int    // the likes in that folder
	}{
		{"removed", os.RemoveAll, false, "data", 0},
		{"removed, then Ctrl-C", os.RemoveAll, true, "data", 0},
		{"removed and made again", func(dir string) error {
			return errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o755))
		}, true, "data", 0},
		{"replaced by a backup", func(dir string) error {
			return errors.Join(os.RemoveAll(dir), os.Rename(dir+".backup", dir))
		}, true, "data", 1},
		{"moved", func(dir string) error { return os.Rename(dir, dir+".moved") }, false, "data.moved", 2},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			f, parent := newFleet(t), t.TempDir()
			dir := filepath.Join(parent, "data")
			start := func(name string) *program.Process {
				p := f.start(f.command("standalone", "COUNTER_DATA_DIR="+filepath.Join(parent, name), "COUNTER_STORE=auto",
					"COUNTER_VIEWERS=on", "MODE=prod"))
				p.Line(t, "count_a_like")
				return p
			}
			p := start("data")
			f.like(1)
			f.recount(1)
			f.stop(p)
			if p.Err != nil {
				t.Fatalf("a stop with the folder in place: %v", p.Err)
			}
			if err := os.CopyFS(dir+".backup", os.DirFS(dir)); err != nil {
				t.Fatal(err)
			}
			p = start("data")
			f.like(2)
			f.recount(2)

			p.Signal(t, syscall.SIGSTOP) // so that the test sees the path before the program can write to it
			if err := tc.change(dir); err != nil {
				t.Fatal(err)
			}
			before := contents(t, dir)
			if tc.interrupt {
				p.Signal(t, syscall.SIGINT)
			}
			p.Signal(t, syscall.SIGCONT)
			err := p.Wait(time.Minute)
			if p.Running() || err == nil || !strings.Contains(p.Tail(5), dir+" is gone") {
				t.Fatalf("the program ends with %v, want an error that says that the folder is gone", err)
			}
			if diff := cmp.Diff(before, contents(t, dir)); diff != "" {
				t.Errorf("the program has written to the folder (-before +after):\n%s", diff)
			}

			start(tc.next)
			f.like(3)
			f.recount(tc.kept + 1)
		})
	}
}

// A part that misses the folder before the program looks must not stop the others in order, since their stores would
// write into the backup. This build never looks by the clock, so the broker is always first.
func TestBrokerMissesTheFolderFirst(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	f, dir := newFleet(t), filepath.Join(t.TempDir(), "data")
	blind := program.Edit{File: "standalone/folder.go", From: "= 100 * time.Millisecond", To: "= time.Hour"}
	bin := f.build("standalone", program.Overlay(t, blind))
	p := f.start(f.command(bin, "COUNTER_DATA_DIR="+dir, "COUNTER_STORE=auto", "MODE=prod"))
	p.Line(t, "count_a_like")
	f.like(1)
	f.recount(1)

	p.Signal(t, syscall.SIGSTOP)
	if err := errors.Join(os.Rename(dir, dir+".moved"), os.CopyFS(dir, os.DirFS(dir+".moved"))); err != nil {
		t.Fatal(err)
	}
	before := contents(t, dir)
	p.Signal(t, syscall.SIGCONT)
	if err := p.Wait(time.Minute); p.Running() || err == nil || !strings.Contains(p.Tail(5), dir+" is gone") {
		t.Fatalf("the program ends with %v, want an error that says that the folder is gone", err)
	}
	if diff := cmp.Diff(before, contents(t, dir)); diff != "" {
		t.Errorf("the program has written to the folder (-before +after):\n%s", diff)
	}
}

// contents returns the size and the time of everything in a folder, by path. A missing folder has nothing.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			all[path] = fs.FormatFileInfo(info) + info.ModTime().String()
		}
		return err
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return all
}
