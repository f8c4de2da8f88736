package state_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"distributed-counter/processor/state"
)

// An existing directory opens on a full disk, so that its process can wait for
// space. A new directory cannot be created, and the error states the reason.
func TestOpenDirOnFullDisk(t *testing.T) {
	disk := t.TempDir()
	if err := unix.Mount("tmpfs", disk, "tmpfs", 0, "size=1m"); errors.Is(err, unix.EPERM) {
		t.Skip("only root may mount a small disk")
	} else if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := unix.Unmount(disk, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	}()
	before := filepath.Join(disk, "before")
	d, err := state.OpenDir(before, state.Config{})
	if err != nil {
		t.Fatal(err)
	}
	member := d.Member()
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	ballast, err := os.Create(filepath.Join(disk, "ballast"))
	for err == nil {
		_, err = ballast.Write(make([]byte, 512))
	}
	_ = ballast.Close()
	if d, err = state.OpenDir(before, state.Config{}); err != nil {
		t.Fatalf("open an existing folder on a full disk: %v", err)
	}
	if d.Member() != member {
		t.Errorf("member %s, want %s", d.Member(), member)
	}
	if err := d.Close(); err != nil {
		t.Error(err)
	}
	if _, err := state.OpenDir(filepath.Join(disk, "new"), state.Config{}); err == nil || !strings.Contains(err.Error(), "its disk is full: free up space") {
		t.Errorf("open a new folder on a full disk: error %v, want one that names the full disk", err)
	}
}
