package broker

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"golang.org/x/sync/errgroup"
)

// syncer brings kfake's files to the disk. It works in rounds, and all who wait share the next round.
// A round syncs the files that have changed in the folders that requests have named.
type syncer struct {
	root  string
	fsync func(*os.File) error
	// synced has the files of each folder as the last round found them. Only the running round uses it.
	synced map[string]map[string]fs.FileInfo

	mu    sync.Mutex
	ended sync.Cond // signals the end of a round
	dirty []string  // folders to which finished requests may have written
	// current has the folders of the newest request. kfake may not have carried it out yet, so every round
	// looks at them until the next request arrives.
	current      []string
	begun, done  int64 // numbers of rounds
	last, broken error // the last round's error, and the first failure of the disk
}

// errDisk marks a failed sync. The kernel may then drop the data, and report success for a second attempt.
var errDisk = errors.New("the disk has failed to store data")

// syncsAtOnce bounds the open files of a round. A file system can serve concurrent syncs with one flush.
const syncsAtOnce = 16

func newSyncer(root string, fsync func(*os.File) error) *syncer {
	s := &syncer{root: root, fsync: fsync, synced: make(map[string]map[string]fs.FileInfo)}
	s.ended.L = &s.mu
	return s
}

// expect notes that all earlier requests are carried out, and that the next one may write to these folders.
func (s *syncer) expect(folders ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dirty, s.current = union(s.dirty, s.current), folders
}

// union appends those of more to all that it lacks.
func union(all, more []string) []string {
	for _, m := range more {
		if !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	return all
}

// expectAll makes the next round look at every folder. kfake must not be serving.
func (s *syncer) expectAll(root *os.Root) error {
	parts, err := readPartitions(root)
	folders := []string{s.root}
	for _, p := range parts {
		folders = append(folders, filepath.Join(s.root, p.dir))
	}
	s.expect(folders...)
	return err
}

// flush returns once everything that was written before the call is on the disk.
func (s *syncer) flush() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	needed := s.begun // a running round has taken its folders from s.dirty
	if len(s.dirty)+len(s.current) > 0 {
		needed++
	}
	for s.done < needed && s.broken == nil {
		if s.begun > s.done {
			s.ended.Wait()
			continue
		}
		folders := union(s.dirty, s.current)
		s.dirty = nil
		s.begun++
		s.mu.Unlock()
		err := s.round(folders)
		s.mu.Lock()
		if s.last = err; errors.Is(err, errDisk) {
			s.broken = err
		} else if err != nil {
			s.dirty = union(s.dirty, folders)
		}
		s.done++
		s.ended.Broadcast()
	}
	return cmp.Or(s.broken, s.last)
}

// syncNow syncs one file, outside of the rounds.
func (s *syncer) syncNow(file *os.File) error {
	err := syncFile(file, s.fsync)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.broken = cmp.Or(s.broken, err)
	return s.broken
}

// failure returns an error if the disk has failed. The syncer does not recover from that.
func (s *syncer) failure() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.broken
}

func (s *syncer) round(folders []string) error {
	var paths []string
	found := make(map[string]map[string]fs.FileInfo, len(folders))
	for _, folder := range folders {
		files, err := durableFiles(folder)
		if err != nil {
			return err
		}
		found[folder] = files
		before := s.synced[folder]
		renamed := len(files) != len(before)
		for name, now := range files {
			same := os.SameFile(before[name], now)
			if !same || before[name].Size() != now.Size() || !before[name].ModTime().Equal(now.ModTime()) {
				paths = append(paths, filepath.Join(folder, name))
			}
			renamed = renamed || !same
		}
		if renamed { // the folder itself may be new, too
			paths = union(paths, []string{folder, filepath.Join(s.root, partitionsDir), s.root, filepath.Dir(s.root)})
		}
	}
	if err := s.syncAll(paths); err != nil {
		return err
	}
	for folder, files := range found {
		if s.synced[folder] = files; len(files) == 0 {
			delete(s.synced, folder)
		}
	}
	return nil
}

func (s *syncer) syncAll(paths []string) error {
	var syncs errgroup.Group
	syncs.SetLimit(syncsAtOnce)
	errs := make([]error, len(paths)) // all of them, so that no other error hides errDisk
	for i, path := range paths {
		syncs.Go(func() error {
			errs[i] = unlessMissing(syncPath(os.Open, path, s.fsync))
			return nil
		})
	}
	return errors.Join(append(errs, syncs.Wait())...)
}

// syncPath syncs a file or a folder.
func syncPath(open func(string) (*os.File, error), path string, fsync func(*os.File) error) error {
	file, err := open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return syncFile(file, fsync)
}

// syncFile syncs an open file or folder. Some file systems cannot sync folders, which is no error.
func syncFile(file *os.File, fsync func(*os.File) error) error {
	if err := fsync(file); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, errors.ErrUnsupported) {
		return fmt.Errorf("%w: %w", errDisk, err)
	}
	return nil
}

// heldConn is a client's connection, on which no answer leaves before the disk has everything that was written
// so far. That includes the answers to fetches, so nobody reads a record that a power cut could take back.
type heldConn struct {
	net.Conn
	flush func() error
}

// Write implements [net.Conn]. After an error, kfake closes the connection.
func (c heldConn) Write(answer []byte) (int, error) {
	if err := c.flush(); err != nil {
		return 0, err
	}
	return c.Conn.Write(answer)
}
