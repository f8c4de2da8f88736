//go:build unix

package atomicfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
)

func TestAReplacedFileKeepsItsPermissions(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o077))
	path := filepath.Join(t.TempDir(), "likes.backup")
	write := func() (fs.FileMode, int) {
		d, err := Create(path, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		if err := d.Commit(); err != nil {
			t.Fatal(err)
		}
		info, _ := os.Stat(path)
		return info.Mode(), int(info.Sys().(*syscall.Stat_t).Gid)
	}
	mode, group := write()
	if mode != 0o600 {
		t.Errorf("a new file has the mode %v", mode)
	}
	if os.Chown(path, -1, 4711) == nil { // only root may
		group = 4711
	}
	for _, want := range []fs.FileMode{0o640, 0o664, 0o400} {
		if err := os.Chmod(path, want); err != nil {
			t.Fatal(err)
		}
		if mode, got := write(); mode != want || got != group {
			t.Errorf("got %v and group %d, want %v and %d", mode, got, want, group)
		}
	}
}

func TestOnlyDraftsOfKilledAttemptsAreDeleted(t *testing.T) {
	t.Chdir(t.TempDir())
	begin := func(path string) *File {
		d, err := Create(path, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { d.Close() })
		return d
	}
	running, killed, ofAnother := begin("a"), begin("a"), begin("b")
	killed.Close()
	ofAnother.Close()
	if err := os.WriteFile("a.first.part", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	begin("a").Discard()
	if err := running.Commit(); err != nil {
		t.Fatal(err)
	}
	if got, _ := filepath.Glob("*"); !slices.Equal(got, []string{"a", "a.first.part", ofAnother.Name()}) {
		t.Errorf("the folder has %q", got)
	}
}
