package chaos_test

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// diskFull gives the processor a small disk, and fills it to the last byte. The processor
// must wait for space, and must wait again after it is killed and restarted.
func diskFull(t *tenant) {
	t.stop()
	disk := t.processor.data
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
	t.store = append(t.store, "COUNTER_DISK_RESERVE_MIB=8")
	t.processor.start()
	t.count(10)

	began, ballast := time.Now(), filepath.Join(disk, "ballast")
	if err := os.WriteFile(ballast, make([]byte, 64<<20), 0o644); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("fill the disk: error %v, want ENOSPC", err)
	}
	t.like(20)
	t.awaitHoldUp(began, "disk", "is full")
	t.processor.kill()
	began = time.Now()
	t.processor.start()
	t.awaitHoldUp(began, "disk", "is full")
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	t.awaitCounts()
}
