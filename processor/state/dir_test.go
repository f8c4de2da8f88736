package state_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"distributed-counter/processor/state"
)

func openDir(t testing.TB, path string) *state.Dir {
	t.Helper()
	d, err := state.OpenDir(path, state.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// Only one process can use a directory. Any other process gets an error that names the lock's holder. A lock belongs to
// an open file, not to a process, so this test can imitate a second process by opening the directory twice.
func TestDirIsLocked(t *testing.T) {
	path := t.TempDir()
	first := openDir(t, path)
	_, err := state.OpenDir(path, state.Config{})
	want := fmt.Sprintf("data directory %s is in use by process %d: end that process, or set COUNTER_DATA_DIR to another folder", path, os.Getpid())
	if err == nil || err.Error() != want {
		t.Errorf("second process: got %v, want %s", err, want)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	second := openDir(t, path) // the lock file stays, but is no longer locked
	if err := second.Close(); err != nil {
		t.Fatal(err)
	}
}

// Processes that share a parent directory each get a folder of their own, and a
// new process gets the folder of a process that has ended.
func TestDirOfASharedParent(t *testing.T) {
	parent := t.TempDir()
	open := func(want string) *state.Dir {
		t.Helper()
		d := openDir(t, filepath.Join(parent, "*"))
		if d.Path() != filepath.Join(parent, want) {
			t.Errorf("got folder %s, want %s", d.Path(), want)
		}
		return d
	}
	first, second := open("1"), open("2")
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	again, third := open("1"), open("3")
	for _, d := range []*state.Dir{again, second, third} {
		if err := d.Close(); err != nil {
			t.Fatal(err)
		}
	}
	// OpenDir tries the next folder only if a folder is locked. It returns any other error at once.
	blocked := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(blocked, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := state.OpenDir(filepath.Join(blocked, "*"), state.Config{}); err == nil || !strings.Contains(err.Error(), "not usable") {
		t.Errorf("path below a regular file: got %v, want an error that the directory is not usable", err)
	}
}

// In containers, most programs are process 1. So if the lock is held in another
// container or on another machine, the error names the holder's host as well as its process id.
func TestLockNamesItsHolder(t *testing.T) {
	path := t.TempDir()
	defer openDir(t, path).Close()
	for text, want := range map[string]string{
		"1 elsewhere-7f3a\n": `in use by process 1 of the container or machine "elsewhere-7f3a": `,
		"77\n":               "in use by process 77: ", // as earlier versions wrote it
		"":                   "in use by another process: ",
		"7 \n":               "in use by process 7: ",
		"x y\n":              "in use by another process: ",
	} {
		t.Run(text, func(t *testing.T) {
			if err := os.WriteFile(filepath.Join(path, "lock"), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
			if _, err := state.OpenDir(path, state.Config{}); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("second process: %v, want %q", err, want)
			}
		})
	}
}

func TestDirUnusable(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	occupied := t.TempDir()
	for _, name := range []string{"lock", "member"} {
		path := filepath.Join(occupied, name)
		if err := os.MkdirAll(filepath.Join(path, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, tc := range []struct{ name, path string }{
		{"a file", file},
		{"below a file", filepath.Join(file, "data")},
		{"a folder in place of the file lock", occupied},
		{"a folder in place of the file member", filepath.Join(occupied, "member")},
	} {
		_, err := state.OpenDir(tc.path, state.Config{})
		if err == nil || !strings.HasPrefix(err.Error(), "data directory "+tc.path+" is not usable: set COUNTER_DATA_DIR") || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want one line that states what to do", tc.name, err)
		}
	}
}

// A directory keeps its member name. If a crash has truncated the file with the
// name, the directory gets a new name.
func TestDirMember(t *testing.T) {
	path := t.TempDir()
	member := func() string {
		d := openDir(t, path)
		defer func() {
			if err := d.Close(); err != nil {
				t.Error(err)
			}
		}()
		return d.Member()
	}
	first := member()
	if second := member(); len(first) != 8 || second != first {
		t.Errorf("member %q, then %q: want the same 8 digits", first, second)
	}
	if err := os.WriteFile(filepath.Join(path, "member"), []byte(first[:3]), 0o644); err != nil {
		t.Fatal(err)
	}
	if third := member(); len(third) != 8 || third == first {
		t.Errorf("the file with the member name %q was truncated: got %q, want a new name of 8 digits", first, third)
	}
	if other := openDir(t, t.TempDir()); other.Member() == first {
		t.Errorf("two directories have the same name %q", first)
	} else if err := other.Close(); err != nil {
		t.Error(err)
	}
}
