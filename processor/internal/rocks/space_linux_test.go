//go:build cgo

package rocks_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// A store whose disk becomes full returns ErrNoSpace, not ErrDamaged. Once there is space,
// the store can be opened again, and holds all write batches up to some point.
func TestFullDiskIsNotDamage(t *testing.T) {
	t.Run("written", func(t *testing.T) { fillDisk(t, false) })
	t.Run("ingested", func(t *testing.T) { fillDisk(t, true) })
}

func fillDisk(t *testing.T, ingest bool) {
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=12m"); errors.Is(err, unix.EPERM) {
		t.Skip("only root may mount a small disk")
	} else if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	}()
	config := state.Config{WriteBufferBytes: 1 << 20}
	if ingest {
		config = ingesting
	}
	shared := rocks.NewShared(config)
	defer shared.Close()
	store, err := shared.Open(filepath.Join(dir, "count-0"))
	if err != nil {
		t.Fatal(err)
	}
	applied := int64(0)
	apply := func() error {
		var b state.WriteBatch
		for i := range 5000 {
			b.Put(fmt.Sprintf("video-%d-%d", applied, i), &window.Video{Likes: uint64(i) + 1}, likes.Never)
		}
		b.SetHead(state.Head{Changelog: applied + 1})
		err := store.Apply(&b)
		if err == nil {
			applied++
		}
		return err
	}
	for range 3 {
		if err := apply(); err != nil {
			t.Fatal(err)
		}
	}
	ballast := filepath.Join(dir, "ballast")
	f, err := os.Create(ballast)
	for err == nil {
		_, err = f.Write(make([]byte, 1<<12))
	}
	_ = f.Close()
	for err = nil; err == nil; {
		err = apply()
	}
	if !errors.Is(err, state.ErrNoSpace) || errors.Is(err, state.ErrDamaged) {
		t.Errorf("apply on a full disk: %v, want ErrNoSpace", err)
	}
	// After an ingestion, the memtable is empty, so Close may have nothing to write.
	if err := store.Close(); !errors.Is(err, state.ErrNoSpace) && (!ingest || err != nil) {
		t.Errorf("close on a full disk: %v, want ErrNoSpace", err)
	}
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	if store, err = shared.Open(filepath.Join(dir, "count-0")); err != nil {
		t.Fatalf("open after space was freed: %v", err)
	}
	defer store.Close()
	if head, _, err := store.Head(); err != nil || head.Changelog > applied {
		t.Errorf("head after a full disk: %+v, %v, want that of one of the %d applied batches", head, err, applied)
	}
}
