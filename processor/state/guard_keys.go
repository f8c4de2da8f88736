package state

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"distributed-counter/processor/window"
)

// KeyDisk returns scratch space for idempotency keys in a folder. Its files have no names, so the system frees them
// however the process ends. If guard is not nil, a file is created only while there is space.
func KeyDisk(dir string, guard *Guard) window.KeyDisk { return keyDisk{dir, guard} }

type keyDisk struct {
	dir   string
	guard *Guard
}

// Space returns an error while the disk is full.
func (d keyDisk) Space() error {
	if d.guard == nil {
		return nil
	}
	return d.guard.Err()
}

func (d keyDisk) Create() (window.KeyFile, error) {
	if err := d.Space(); err != nil {
		return nil, err
	}
	f, err := os.CreateTemp(d.dir, "keys-*")
	if err != nil {
		return nil, d.explain(err)
	}
	return keyFile{f, d, os.Remove(f.Name()) != nil}, nil
}

// explain adds the remedy to the error of a write, and tells the guard if space was lacking.
func (d keyDisk) explain(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.EMFILE):
		return fmt.Errorf("%w: raise the limit on open files (ulimit -n)", err)
	case !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("%w: check the disk of COUNTER_DATA_DIR", err)
	}
	err = fmt.Errorf("%w: %w", ErrNoSpace, err)
	if d.guard == nil {
		return err
	}
	return d.guard.note(err, d.guard.timesFull())
}

type keyFile struct {
	*os.File
	disk  keyDisk
	named bool // Windows cannot remove an open file
}

func (f keyFile) Write(b []byte) (int, error) {
	n, err := f.File.Write(b)
	return n, f.disk.explain(err)
}

func (f keyFile) Close() error {
	err := f.File.Close()
	if f.named {
		err = errors.Join(err, os.Remove(f.Name()))
	}
	return err
}
