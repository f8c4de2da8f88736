//go:build cgo

package state

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// rocksFolder holds the RocksDB stores of a process, each in a directory of its
// own, count-<partition>. Several goroutines may use a rocksFolder, but only one
// goroutine at a time may use a given partition.
type rocksFolder struct {
	shared *rocksShared
	dir    string
}

func init() {
	rocksDB = func(dir string, c Config) stores { return newRocksShared(c).Folder(dir) }
}

// Folder returns the stores below dir. The directory is created when the first store is opened.
func (s *rocksShared) Folder(dir string) *rocksFolder { return &rocksFolder{shared: s, dir: dir} }

func (f *rocksFolder) path(partition int) string {
	return filepath.Join(f.dir, folderPrefix+strconv.Itoa(partition))
}

// Open opens the store of a partition.
func (f *rocksFolder) Open(partition int) (Store, error) {
	r, err := f.shared.Open(f.path(partition))
	if err != nil {
		return nil, err
	}
	if f.shared.writeBack == 0 {
		return r, nil
	}
	return newWriteBack(r, f.shared.writeBack, &f.shared.writing)
}

// Destroy deletes the store of a partition. It also deletes the store's directory,
// unless the directory contains other files.
func (f *rocksFolder) Destroy(partition int) error { return DestroyDB(f.path(partition)) }

func (f *rocksFolder) interrupt() { f.shared.interrupted.Store(true) }

func (f *rocksFolder) free() { f.shared.Close() }

// Partitions returns the partitions that have a directory, in ascending order.
func (f *rocksFolder) Partitions() ([]int, error) { return Numbered(f.dir, folderPrefix) }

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
