package stack_test

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"distributed-counter/internal/testing/race"
)

// TestFullTmpfs fills a real file system to the last byte.
func TestFullTmpfs(t *testing.T) {
	race.SkipShort(t)
	dir, setFull := smallDisk(t)
	surviveFullDisk(t, small(t, filepath.Join(dir, "data"), "COUNTER_DISK_RESERVE_MIB=8"), nil, setFull)
}

// On a full disk, a first start cannot create the data folder. The error names two remedies, and
// the test follows both.
func TestRemediesForAFullDiskAtTheStart(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	dir, setFull := smallDisk(t)
	setFull(true)
	a := &attempt{T: t, dir: filepath.Join(dir, "data"), settings: []string{"COUNTER_DISK_RESERVE_MIB=8"}}
	a.refuses("free up space, or set COUNTER_DATA_DIR to a folder on another disk")
	(&attempt{T: t, dir: t.TempDir()}).counts(1)
	setFull(false)
	a.counts(1)
}

// smallDisk mounts a small file system. It returns the mount point, and a function that fills the
// file system or frees the space again.
func smallDisk(t *testing.T) (dir string, setFull func(bool)) {
	dir = t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=48m"); errors.Is(err, unix.EPERM) {
		t.Skip("only root may mount a small disk")
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	ballast := filepath.Join(dir, "ballast")
	return dir, func(full bool) {
		if !full {
			if err := os.Remove(ballast); err != nil {
				t.Fatal(err)
			}
			return
		}
		f, err := os.OpenFile(ballast, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		for block := make([]byte, 1<<16); err == nil; {
			_, err = f.Write(block)
		}
		if !errors.Is(err, syscall.ENOSPC) {
			t.Fatal(err)
		}
	}
}
