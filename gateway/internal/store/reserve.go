package store

import (
	"errors"
	"math"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// A compaction writes its new files before it deletes the old ones, so it needs space. The size of its input says
// little about how much: a compaction of dropped rows writes almost nothing, and frees the most. So a compaction may
// begin whenever there is space above the reserve, and fails when it would write into the reserve. The next one then
// waits for more space. Pebble deletes files that have only dropped rows without asking, since that needs no space.
const (
	// claimBytes is how much a compaction writes between two looks at the free space.
	claimBytes = 64 << 10
	// lookEvery is the time between two looks at the free space while a compaction waits.
	lookEvery = time.Second
	// retryAfter is when a compaction is tried again without more space, since rows may have been dropped meanwhile.
	retryAfter = time.Hour
	// compactionFiles is the category that Pebble gives to the files of a compaction.
	compactionFiles vfs.DiskWriteCategory = "pebble-compaction"
)

// errNoSpace ends a compaction that would write into the reserve.
var errNoSpace = errors.New("a compaction needs more space than is free above COUNTER_DISK_RESERVE_MIB: free up space")

// reserveFS is a file system on which compactions cannot write into the reserve.
type reserveFS struct {
	vfs.FS
	dir     string
	reserve uint64

	claimed   atomic.Uint64 // the bytes that the current compaction has been allowed to write
	exhausted atomic.Bool   // the current compaction has been refused more
}

// GetDiskUsage leaves out the reserve, so that Pebble picks smaller compactions when there is little space.
func (fs *reserveFS) GetDiskUsage(path string) (vfs.DiskUsage, error) {
	usage, err := fs.FS.GetDiskUsage(path)
	usage.AvailBytes -= min(usage.AvailBytes, fs.reserve)
	return usage, err
}

// spare returns the free bytes above the reserve. If the free space is unknown, there is no limit.
func (fs *reserveFS) spare() uint64 {
	usage, err := fs.GetDiskUsage(fs.dir)
	if err != nil {
		return math.MaxUint64
	}
	return usage.AvailBytes
}

// Create implements vfs.FS. It limits no flush: a flush is small, and Pebble would retry it without a pause.
func (fs *reserveFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := fs.FS.Create(name, category)
	if err != nil || category != compactionFiles {
		return f, err
	}
	return &compactionFile{File: f, fs: fs}, nil
}

// compactionFile is a file that a compaction writes.
type compactionFile struct {
	vfs.File
	fs   *reserveFS
	left int // the bytes that may be written before the next look at the free space
}

func (f *compactionFile) Write(p []byte) (int, error) {
	if len(p) > f.left {
		claim := max(len(p), claimBytes)
		if f.fs.spare() < uint64(claim) {
			f.fs.exhausted.Store(true)
			return 0, errNoSpace
		}
		f.fs.claimed.Add(uint64(claim - f.left))
		f.left = claim
	}
	f.left -= len(p)
	return f.File.Write(p)
}

// scheduler implements [pebble.CompactionScheduler]. It runs one compaction at a time, when there is space for it.
// Pebble's own scheduler repeats a failed compaction at once, which would wear the disk.
type scheduler struct {
	fs      *reserveFS
	waiting atomic.Bool // compactions wait for space

	wanted  chan struct{} // Pebble has a compaction to run
	done    chan struct{} // the compaction has ended
	stop    chan struct{}
	stopped chan struct{}
}

func newScheduler(fs *reserveFS) *scheduler {
	return &scheduler{
		fs: fs, wanted: make(chan struct{}, 1), done: make(chan struct{}, 1),
		stop: make(chan struct{}), stopped: make(chan struct{}),
	}
}

// Register implements pebble.CompactionScheduler.
func (s *scheduler) Register(_ int, db pebble.DBForCompaction) { go s.run(db) }

// Unregister implements pebble.CompactionScheduler.
func (s *scheduler) Unregister() {
	close(s.stop)
	<-s.stopped
}

// TrySchedule always declines, so that only [scheduler.run] starts compactions. Pebble then waits to be called.
func (s *scheduler) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	select {
	case s.wanted <- struct{}{}:
	default:
	}
	return false, nil
}

// UpdateGetAllowedWithoutPermission does nothing, because the number of compactions at a time is fixed.
func (s *scheduler) UpdateGetAllowedWithoutPermission() {}

// run starts compactions until the database is closed.
func (s *scheduler) run(db pebble.DBForCompaction) {
	defer close(s.stopped)
	for s.receive(s.wanted) {
		for s.awaitSpace() && db.Schedule(grant{s.done}) {
			if !s.receive(s.done) {
				return
			}
		}
	}
}

// receive waits for a signal. It returns false if the database is closed first.
func (s *scheduler) receive(signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	case <-s.stop:
		return false
	}
}

// awaitSpace waits until the next compaction may begin. It returns false if the database is closed first.
//
// After a compaction has run out of space, the next needs twice as much as that one has written. So all failed attempts
// together write at most twice as much as the one that succeeds, apart from one attempt every retryAfter.
func (s *scheduler) awaitSpace() bool {
	defer s.waiting.Store(false)
	needed, written := uint64(claimBytes), s.fs.claimed.Swap(0)
	if s.fs.exhausted.Swap(false) {
		needed += 2 * written
	}
	for began := time.Now(); s.fs.spare() < needed; {
		s.waiting.Store(true)
		select {
		case <-time.After(lookEvery):
		case <-s.stop:
			return false
		}
		if time.Since(began) >= retryAfter {
			needed = claimBytes
		}
	}
	return true
}

// grant implements [pebble.CompactionGrantHandle]. It only reports the end of its compaction.
type grant struct{ done chan<- struct{} }

func (grant) Started()                                          {}
func (grant) MeasureCPU(pebble.CompactionGoroutineKind)         {}
func (grant) CumulativeStats(pebble.CompactionGrantHandleStats) {}
func (g grant) Done()                                           { g.done <- struct{}{} }
