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
			f.endsWithoutWriting(p, dir, before)

			start(tc.next)
			f.like(3)
			f.recount(tc.kept + 1)
		})
	}
}

// A part that fails before the program looks at the folder must not close the stores in order, since they would write
// into the backup. In this build, the program looks only after a part has had ample time for that, and SIGUSR1 ends the
// processor alone, as its failure does.
func TestPartFailsBeforeTheFolderIsMissed(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	bin := newFleet(t).build("standalone", program.Overlay(t,
		program.Edit{File: "standalone/stack/watch.go", From: "	setGone()\n", To: "	time.Sleep(3 * time.Second)\n	setGone()\n"},
		program.Edit{File: "standalone/stack/run.go", From: "pipeline.Run(ctx,", To: "pipeline.Run(untilUSR1(ctx),"},
		program.Edit{File: "standalone/stack/shares.go", From: "\n)\n", To: `; "os/signal"; "syscall")
			func untilUSR1(ctx context.Context) context.Context { ctx, _ = signal.NotifyContext(ctx, syscall.SIGUSR1); return ctx }
`}))
	for _, part := range []string{"broker", "processor"} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			f, dir := newFleet(t), filepath.Join(t.TempDir(), "data")
			p := f.start(f.command(bin, "COUNTER_DATA_DIR="+dir, "COUNTER_STORE=auto", "MODE=prod"))
			p.Line(t, "count_a_like")
			f.like(1)
			f.recount(1)
			f.ask(f.api, "PUT /viewers/ann/likes/cat", "ann", "receipt")
			f.recount(2)

			p.Signal(t, syscall.SIGSTOP)
			if err := errors.Join(os.Rename(dir, dir+".moved"), os.CopyFS(dir, os.DirFS(dir+".moved"))); err != nil {
				t.Fatal(err)
			}
			before := contents(t, dir)
			if part == "processor" {
				p.Signal(t, syscall.SIGUSR1)
			}
			p.Signal(t, syscall.SIGCONT)
			f.endsWithoutWriting(p, dir, before)
		})
	}
}

// The start waits for its list of videos, which is a pipe, while a backup takes the folder's place.
func TestFolderIsReplacedDuringTheStart(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for name, signal := range map[string]syscall.Signal{"no signal": syscall.SIGCONT, "Ctrl-C": syscall.SIGINT} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, dir := newFleet(t), filepath.Join(t.TempDir(), "data")
			f.environ = append(f.environ, "COUNTER_DATA_DIR="+dir, "COUNTER_STORE=auto")
			p := f.start(f.command("standalone"))
			f.like(1)
			f.recount(1)
			f.stop(p)
			if err := errors.Join(os.CopyFS(dir+".backup", os.DirFS(dir)), syscall.Mkfifo(dir+".json", 0o600)); err != nil {
				t.Fatal(err)
			}

			p = f.start(f.command("standalone", "COUNTER_VIDEOS_FILE="+dir+".json"))
			videos, err := os.OpenFile(dir+".json", os.O_WRONLY, 0)
			if err != nil {
				t.Fatal(err)
			}
			p.Signal(t, syscall.SIGSTOP)
			_, err = videos.WriteString(`[{"unique_identifier":"cat","title":"Cat"}]`)
			err = errors.Join(err, videos.Close(), os.Rename(dir, dir+".moved"), os.Rename(dir+".backup", dir))
			if err != nil {
				t.Fatal(err)
			}
			before := contents(t, dir)
			p.Signal(t, signal)
			if signal != syscall.SIGCONT {
				p.Signal(t, syscall.SIGCONT)
			}
			f.endsWithoutWriting(p, dir, before)

			f.start(f.command("standalone"))
			f.like(2)
			f.recount(2)
		})
	}
}

// endsWithoutWriting checks that a program says that its folder is gone, and has left the path as it was.
func (f *fleet) endsWithoutWriting(p *program.Process, dir string, before map[string]string) {
	f.Helper()
	if err := p.Wait(time.Minute); p.Running() || err == nil || !strings.Contains(p.Tail(5), dir+" is gone") {
		f.Fatalf("the program ends with %v, want an error that says that the folder is gone", err)
	}
	if diff := cmp.Diff(before, contents(f.T, dir)); diff != "" {
		f.Errorf("the program has written to the folder (-before +after):\n%s", diff)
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
