package state

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"distributed-counter/internal/aside"
)

// Dir is the data directory of a process. It holds the stores of the process's
// repartition partitions, and locks them against other processes. The directory also has a name, which identifies the
// process in the consumer group. [OpenDir] opens a Dir. The directory contains:
//
//	lock        locked while the process runs; its text identifies that process
//	member      the name of this directory as a member of the consumer group
//	count-<p>/  the store of partition p, if stores are in RocksDB
//	viewers/    the stores of viewers' likes, which package pairstore manages
//	set-aside/  stores that no processor uses; see [Dir.SetAside]
//
// Dir leaves anything else in the directory alone, such as the files changelog-*
// that package pipeline writes.
type Dir struct {
	stores Folder
	path   string
	kind   Kind
	member string
	lock   *os.File

	mu     sync.Mutex // guards the rest
	open   int        // stores that are open, or being opened
	closed bool
}

// A Folder holds the [Stores] of a Dir.
type Folder interface {
	Stores

	Interrupt() // makes long calls of Open fail with ErrInterrupted, from now on
	Free()      // frees the memory that the stores share; all stores must be closed
}

// OpenDir locks the directory, and creates it if it is missing. If the path ends
// with an asterisk, as /data/* does, OpenDir uses the first of the directories
// /data/1, /data/2 and so on that no other process uses. So processes that share
// a volume find their stores again after a restart.
//
// OpenDir fails if the directory cannot be written, if another process uses it, or if
// the program was built without support for the configured [Kind]. The
// error is one line that can be shown to
// the user, and states what to do. The caller must call Close.
func OpenDir(path string, c Config) (*Dir, error) {
	parent, last := filepath.Split(path)
	if last != "*" {
		return openDir(path, c)
	}
	for i := 1; i <= maxShared; i++ {
		d, err := openDir(filepath.Join(parent, strconv.Itoa(i)), c)
		if !errors.Is(err, ErrLocked) {
			return d, err
		}
	}
	return nil, fmt.Errorf("the folders 1 to %d in %s are in use by other processes: set COUNTER_DATA_DIR to another folder",
		maxShared, parent)
}

// maxShared bounds how many processes can share a parent directory.
const maxShared = 100

func openDir(path string, c Config) (*Dir, error) {
	kind, err := c.kind()
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(path, 0o755); err != nil {
		return nil, unusable(path, err)
	}
	lock, err := lockFile(path)
	if err != nil {
		return nil, err
	}
	member, err := memberName(filepath.Join(path, "member"))
	if err != nil {
		_ = lock.Close()
		return nil, unusable(path, err)
	}
	// These have viewers' ids, and may have been created readable by all. Some file systems know no modes.
	for _, private := range []string{"viewers", aside.Folder} {
		_ = os.Chmod(filepath.Join(path, private), 0o700)
	}
	return &Dir{stores: newStores(kind, path, c), path: path, kind: kind, member: member, lock: lock}, nil
}

func unusable(path string, err error) error {
	if errors.Is(err, syscall.ENOSPC) {
		return fmt.Errorf("data directory %s is not usable, because its disk is full: free up space, "+
			"or set COUNTER_DATA_DIR to a folder on another disk: %w", path, err)
	}
	return fmt.Errorf("data directory %s is not usable: set COUNTER_DATA_DIR to a folder that this user may write to: %w", path, err)
}

// Path returns the path of the directory.
func (d *Dir) Path() string { return d.path }

// Member returns the name of this directory as a member of the consumer group,
// in lower-case hexadecimal. The name is chosen at random once, and stays
// the same even if the directory is mounted on another machine. So the
// group recognizes a member by its stores, not by its machine.
func (d *Dir) Member() string { return d.member }

// Kind returns where the stores are: [InRocksDB] or [InMemory].
func (d *Dir) Kind() Kind { return d.kind }

// Open opens the store of a partition, and creates an empty one if there is
// none. It fails with [ErrInterrupted] if it is called after Close, or if Interrupt stops it.
func (d *Dir) Open(partition int) (Store, error) {
	// Count the store as open first, so that Close does not free the shared memory during this call.
	if !d.begin() {
		return nil, fmt.Errorf("open store %d: %w", partition, ErrInterrupted)
	}
	s, err := d.stores.Open(partition)
	if err != nil {
		d.end()
		return nil, err
	}
	return &dirStore{Store: s, closed: sync.OnceFunc(d.end)}, nil
}

// Destroy implements [Stores].
func (d *Dir) Destroy(partition int) error { return d.stores.Destroy(partition) }

// Partitions implements [Stores].
func (d *Dir) Partitions() ([]int, error) { return d.stores.Partitions() }

// FolderPrefix begins the name of each store's folder.
const FolderPrefix = "count-"

// SetAside moves the closed store of a partition into a new folder below set-aside, and returns its
// new path. Only an operator deletes it there. The stores must be in RocksDB.
func (d *Dir) SetAside(partition int) (string, error) {
	return aside.Move(d.path, filepath.Join(d.path, FolderPrefix+strconv.Itoa(partition)))
}

// Interrupt stops calls of Open that are reading a whole store to check it for damage. Call it when the
// process is about to end. The interruption does not damage the store: the next
// process reads the store again.
func (d *Dir) Interrupt() { d.stores.Interrupt() }

// Close frees what the stores shared, and unlocks the directory. If a store is
// still open or being opened, Close frees nothing and returns an error, because that
// store still uses the shared memory. The memory is then freed when the process ends.
func (d *Dir) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.open > 0 {
		return fmt.Errorf("close data directory %s: %d stores are still open, or being opened", d.path, d.open)
	}
	d.closed = true
	d.stores.Free()
	if err := d.lock.Close(); err != nil {
		return fmt.Errorf("unlock data directory %s: %w", d.path, err)
	}
	return nil
}

// begin adds one to the number of open stores, before a store is opened. It returns false if the
// directory is closed.
func (d *Dir) begin() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.closed {
		d.open++
	}
	return !d.closed
}

// end subtracts one from the number of open stores, after a store was closed or failed to open.
func (d *Dir) end() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.open--
}

// dirStore is a store that notifies its directory when it is closed.
type dirStore struct {
	Store
	closed func()
}

func (s *dirStore) Close() error {
	defer s.closed()
	return s.Store.Close()
}

// memberName returns the name that a file contains. If the file is missing or
// was cut off by a crash, memberName chooses a new name and writes it to the file.
func memberName(path string) (string, error) {
	var random [4]byte
	text, err := os.ReadFile(path)
	name := strings.TrimSpace(string(text))
	if raw, notHex := hex.DecodeString(name); err == nil && notHex == nil && len(raw) == len(random) {
		return name, nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	_, _ = rand.Read(random[:]) // never fails
	name = hex.EncodeToString(random[:])
	return name, os.WriteFile(path, []byte(name+"\n"), 0o644)
}
