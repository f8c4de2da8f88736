//go:build cgo

package rocks_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
)

// small is a configuration with which RocksDB writes many files, even for little data.
var small = state.Config{WriteBufferBytes: 64 << 10, CacheBytes: 1 << 20}

// killedDir is an environment variable that is set in the process that TestKill kills.
const killedDir = "STATE_TEST_KILLED_DIR"

const killedBatches = 1500

// After a process is killed, its store holds all write batches up to some point and none
// after that point. The next process continues from there.
func TestKill(t *testing.T) {
	if dir := os.Getenv(killedDir); dir != "" {
		writeAndDie(dir)
	}
	dir, shared := t.TempDir(), newShared(t, small)
	last := 0
	for round := range 4 {
		c := exec.Command(os.Args[0], "-test.run=^TestKill$")
		c.Env = append(os.Environ(), killedDir+"="+dir)
		out, err := c.CombinedOutput()
		var exit *exec.ExitError
		if !errors.As(err, &exit) || exit.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
			t.Fatalf("round %d: the child process ended with %v, want SIGKILL:\n%s", round, err, out)
		}
		s, err := shared.Open(dir)
		if err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		n, err := statetest.ReadHistory(s)
		if err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		t.Logf("round %d: %d of %d batches survived", round, n-last, killedBatches)
		if n <= last || n > last+killedBatches {
			t.Fatalf("round %d: the store has %d batches, want %d to %d", round, n, last+1, last+killedBatches)
		}
		last = n
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func writeAndDie(dir string) {
	shared := rocks.NewShared(small)
	s, err := shared.Open(dir)
	if err == nil {
		var h state.Head
		if h, _, err = s.Head(); err == nil {
			err = statetest.WriteHistory(s, int(h.Changelog), int(h.Changelog)+killedBatches)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	syscall.Kill(os.Getpid(), syscall.SIGKILL)
	select {}
}

// written returns a directory with a closed store of several files.
func written(t *testing.T) string {
	t.Helper()
	dir, shared := t.TempDir(), newShared(t, small)
	for n := 0; n < 600; n += 200 {
		s, err := shared.Open(dir)
		if err == nil {
			err = statetest.WriteHistory(s, n, n+200)
		}
		if err == nil {
			err = s.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// use opens, reads, writes and closes a store, as a task would.
func use(shared *rocks.Shared, dir string) (int, error) {
	s, err := shared.Open(dir)
	if err != nil {
		return 0, err
	}
	n, err := statetest.ReadHistory(s)
	if err == nil {
		err = statetest.WriteHistory(s, n, n+20)
	}
	return n, errors.Join(err, s.Close())
}

func TestDamagedFiles(t *testing.T) {
	dir, shared := written(t), newShared(t, small)
	cut := func(b []byte) []byte { return b[:len(b)/2] }
	flip := func(b []byte) []byte {
		for i := range b {
			b[i] ^= 0x55
		}
		return b
	}
	tests := []struct {
		name, files string              // files is a glob pattern; the test damages the first match
		change      func([]byte) []byte // nil removes the file
	}{
		{"is empty", "CURRENT", func([]byte) []byte { return nil }},
		{"is truncated", "CURRENT", cut},
		{"is garbled", "CURRENT", flip},
		{"names another manifest", "CURRENT", func([]byte) []byte { return []byte("MANIFEST-999999\n") }},
		{"is empty", "MANIFEST-*", func([]byte) []byte { return nil }},
		{"is garbled", "MANIFEST-*", flip},
		{"is gone", "MANIFEST-*", nil},
		{"is gone", "*.sst", nil},
		{"is empty", "*.sst", func([]byte) []byte { return nil }},
		{"is truncated", "*.sst", cut},
		{"is garbled", "*.sst", flip},
		{"has a garbled end", "*.sst", func(b []byte) []byte { flip(b[len(b)-60:]); return b }},
	}
	for _, tt := range tests {
		t.Run(tt.files+" "+tt.name, func(t *testing.T) {
			copied := t.TempDir()
			copyDir(t, dir, copied)
			files, err := filepath.Glob(filepath.Join(copied, tt.files))
			if err != nil || len(files) == 0 {
				t.Fatalf("files %s: got %v, %v", tt.files, files, err)
			}
			if tt.change == nil {
				err = os.Remove(files[0])
			} else {
				b := readFile(t, files[0])
				err = os.WriteFile(files[0], tt.change(b), 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
			if n, err := use(shared, copied); !errors.Is(err, state.ErrDamaged) {
				t.Errorf("got %d batches, %v, want ErrDamaged", n, err)
			} else {
				t.Log(err)
			}
			if err := rocks.DestroyStore(copied); err != nil {
				t.Fatal(err)
			}
			if n, err := use(shared, copied); n != 0 || err != nil {
				t.Errorf("after DestroyStore: got %d batches, %v, want none", n, err)
			}
		})
	}
}

func copyDir(t *testing.T, from, to string) {
	t.Helper()
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// A copy of an open store's directory, like a volume snapshot, can be opened, and holds an earlier state of the store.
// In this test the copy is empty, since nothing was flushed yet.
func TestCopyOfOpenStore(t *testing.T) {
	shared := newShared(t, small)
	dir, copied := t.TempDir(), t.TempDir()
	s, err := shared.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := statetest.WriteHistory(s, 0, 5); err != nil { // too little to be flushed
		t.Fatal(err)
	}
	copyDir(t, dir, copied)
	if n, err := use(shared, copied); n != 0 || err != nil {
		t.Errorf("copy: got %d batches, %v, want none", n, err)
	}
}

// An unusable directory is not reported as damage: destroying it would not
// help.
func TestUnusableDirectory(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	_, err := newShared(t, small).Open(filepath.Join(file, "count-0"))
	if err == nil || errors.Is(err, state.ErrDamaged) || errors.Is(err, state.ErrLocked) {
		t.Errorf("got error %v, want one that is neither ErrDamaged nor ErrLocked", err)
	}
	if err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("%v does not name the directory", err)
	}
}
