//go:build cgo

package rocks

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"distributed-counter/processor/state"
)

// rocksFolder holds the RocksDB stores of a process, each in a directory of its
// own, count-<partition>. Several goroutines may use a rocksFolder, but only one
// goroutine at a time may use a given partition.
type rocksFolder struct {
	shared *rocksShared
	dir    string
}

// InFolder returns the stores below a directory, with a cache of their own. It suits [state.Config.RocksDB].
func InFolder(dir string, c state.Config) state.Folder { return newRocksShared(c).Folder(dir) }

// Folder returns the stores below dir. The directory is created when the first store is opened.
func (s *rocksShared) Folder(dir string) *rocksFolder { return &rocksFolder{shared: s, dir: dir} }

func (f *rocksFolder) path(partition int) string {
	return filepath.Join(f.dir, state.FolderPrefix+strconv.Itoa(partition))
}

// Open opens the store of a partition.
func (f *rocksFolder) Open(partition int) (state.Store, error) {
	r, err := f.shared.Open(f.path(partition))
	if err != nil {
		return nil, err
	}
	if f.shared.writeBack == 0 {
		return r, nil
	}
	return state.NewWriteBack(r, f.shared.writeBack, &f.shared.writing)
}

// Destroy deletes the store of a partition. It also deletes the store's directory,
// unless the directory contains other files.
func (f *rocksFolder) Destroy(partition int) error { return DestroyDB(f.path(partition)) }

func (f *rocksFolder) Interrupt() { f.shared.interrupted.Store(true) }

func (f *rocksFolder) Free() { f.shared.Close() }

// Partitions returns the partitions that have a directory, in ascending order.
func (f *rocksFolder) Partitions() ([]int, error) { return Numbered(f.dir, state.FolderPrefix) }

// Numbered returns the numbers of the folders in dir whose names are the prefix and a number, in ascending order.
func Numbered(dir, prefix string) ([]int, error) {
	found, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list stores: %w", err)
	}
	var partitions []int
	for _, e := range found {
		number, ok := strings.CutPrefix(e.Name(), prefix)
		p, err := strconv.Atoi(number)
		if ok && err == nil && e.IsDir() && p >= 0 && strconv.Itoa(p) == number {
			partitions = append(partitions, p)
		}
	}
	slices.Sort(partitions)
	return partitions, nil
}
