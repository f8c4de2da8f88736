package chaos_test

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// diskFull gives the processor a small disk, and fills it to the last byte. The processor
// must wait for space, and must wait again after it is killed and restarted.
func diskFull(t *tenant) {
	t.stop()
	disk := t.processor.data
	mountSmallDisk(t.T, disk)
	t.store = append(t.store, "COUNTER_DISK_RESERVE_MIB=8")
	t.processor.start()
	t.count(10)

	began := time.Now()
	free := fillDisk(t.T, disk)
	t.like(20)
	t.awaitHoldUp(began, "disk", "is full")
	t.processor.kill()
	began = time.Now()
	t.processor.start()
	t.awaitHoldUp(began, "disk", "is full")
	free()
	t.awaitCounts()
}

// mountSmallDisk mounts a disk of 64 MiB at a folder, until the test ends.
func mountSmallDisk(t *testing.T, disk string) {
	t.Helper()
	if err := os.MkdirAll(disk, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=64m"); errors.Is(err, syscall.EPERM) {
		t.Skip("only root may mount a small disk")
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(disk, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
}

// fillDisk fills a small disk to the last byte. It returns a function that frees the space.
func fillDisk(t *testing.T, disk string) (free func()) {
	t.Helper()
	ballast := filepath.Join(disk, "ballast")
	if err := os.WriteFile(ballast, make([]byte, 64<<20), 0o644); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("fill the disk: error %v, want ENOSPC", err)
	}
	return func() {
		if err := os.Remove(ballast); err != nil {
			t.Fatal(err)
		}
	}
}
