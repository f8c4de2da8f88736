package store

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
)

// disk is a file system in memory that has a size, and counts the bytes of Pebble's tables.
type disk struct {
	vfs.FS
	reads atomic.Int64

	mu      sync.Mutex
	tables  map[string]int64
	free    int64
	least   int64 // the least free space after a write of a compaction
	written int64
}

func newDisk() *disk {
	return &disk{FS: vfs.NewMem(), tables: make(map[string]int64), free: 1 << 40, least: 1 << 40}
}

func (d *disk) setFree(free int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.free = free
}

func (d *disk) counts() (free, least, written int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.free, d.least, d.written
}

func (d *disk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	free, _, _ := d.counts()
	return vfs.DiskUsage{AvailBytes: uint64(max(free, 0))}, nil
}

func (d *disk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.Create(name, category)
	return &diskFile{f, d, name, category == "pebble-memtable-flush"}, err
}

func (d *disk) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := d.FS.Open(name, opts...)
	if err != nil {
		return nil, err
	}
	return &diskFile{File: f, disk: d}, nil
}

func (d *disk) Remove(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.free += d.tables[name]
	delete(d.tables, name)
	return d.FS.Remove(name)
}

type diskFile struct {
	vfs.File
	disk    *disk
	name    string
	isFlush bool
}

func (f *diskFile) ReadAt(p []byte, offset int64) (int, error) {
	f.disk.reads.Add(1)
	return f.File.ReadAt(p, offset)
}

func (f *diskFile) Write(p []byte) (int, error) {
	d := f.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	d.written += int64(len(p))
	if strings.HasSuffix(f.name, ".sst") {
		d.tables[f.name] += int64(len(p))
		d.free -= int64(len(p))
		if !f.isFlush {
			d.least = min(d.least, d.free)
		}
	}
	return f.File.Write(p)
}

// site writes to a store as a feed does. It runs in a bubble of synctest, so its minutes take no time.
type site struct {
	*Store
	t      *testing.T
	disk   *disk
	rng    *rand.Rand
	videos int
	state  []byte
}

const testReserve = 8 << 20

// newSite opens an empty store. The number of videos, the state and all sizes of the store are those of a gateway
// with three million videos, divided by scale.
func newSite(t *testing.T, scale int, tune func(*pebble.Options)) *site {
	s := &site{t: t, disk: newDisk(), rng: rand.New(rand.NewPCG(1, 2)), videos: 3_000_000 / scale}
	for len(s.state) < 150_000/scale {
		s.state = fmt.Appendf(s.state, `{"video":"%s","count":%d,"total":%d},`, s.anyVideo(), s.rng.IntN(9), s.rng.IntN(9999))
	}
	var err error
	cfg := Config{Dir: "/gateway", MemoryBytes: 48 << 20, ReserveBytes: testReserve, fs: s.disk}
	cfg.tune = func(o *pebble.Options) {
		tune(o)
		o.CacheSize /= int64(scale)
		o.MemTableSize /= uint64(scale)
		o.LBaseMaxBytes /= int64(scale)
		for i := range o.TargetFileSizes {
			o.TargetFileSizes[i] /= int64(scale)
		}
	}
	s.Store, err = Open(cfg)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

func asItIs(*pebble.Options) {}

// withOneLevel sets options with which the level below the flushed files is the whole store.
func withOneLevel(o *pebble.Options) {
	o.CacheSize, o.MemTableSize, o.LBaseMaxBytes = 64<<20, 16<<20, 256<<20
	o.TargetFileSizes[1] = 32 << 20
	o.Experimental.CompactionScheduler = nil
}

// videoID returns an id that is as long and as random as a UUID.
func videoID(n int) []byte {
	rng := rand.NewPCG(uint64(n), 0)
	return fmt.Appendf(nil, "%016x----%016x", rng.Uint64(), rng.Uint64())
}

func (s *site) anyVideo() []byte { return videoID(s.rng.IntN(s.videos)) }

func (s *site) row(key []byte, size int) kv.Row {
	value := make([]byte, size)
	for i := range value {
		value[i] = byte(s.rng.Uint32())
	}
	return kv.Row{Key: key, Value: value}
}

// save writes rows with the state, and lets Pebble do all that follows from them.
func (s *site) save(rows []kv.Row) error {
	err := s.Write(append(rows, kv.Row{Key: []byte{kv.StateKey}, Value: s.state}))
	synctest.Wait()
	return err
}

// fill writes a row for each video.
func (s *site) fill() {
	var rows []kv.Row
	for n := range s.videos {
		rows = append(rows, s.row(videoID(n), 52))
		if len(rows) == s.videos/150 || n == s.videos-1 {
			must(s.t, s.save(rows))
			rows = nil
		}
	}
}

// like writes the rows of one like: that of its video, and one for each level of the history.
func (s *site) like(rows []kv.Row, minute int) []kv.Row {
	id := s.anyVideo()
	rows = append(rows, s.row(id, 52))
	for level, length := range [...]int{1, 5, 10, 60, 1440} {
		period := minute / length / 32
		rows = append(rows, s.row(append([]byte{kv.HistoryKey, byte(level), byte(period >> 8), byte(period)}, id...), 8))
	}
	return rows
}

// live saves once a second, with five likes a second for every three million videos.
func (s *site) live(minutes int, eachMinute func()) {
	likes := 0
	for second := range 60 * minutes {
		var rows []kv.Row
		for ; likes < 5*second*s.videos/3_000_000; likes++ {
			rows = s.like(rows, second/60)
		}
		must(s.t, s.save(rows))
		time.Sleep(time.Second)
		if second%60 == 0 {
			eachMinute()
		}
	}
}

var fullSize = flag.Bool("full-size", false, "run TestWear with three million videos")

// wear is what a store costs.
type wear struct {
	filling, perMinute float64 // MiB written
	readsPerGet        float64
}

func measureWear(t *testing.T, name string, scale, minutes int, tune func(*pebble.Options)) (w wear) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, scale, tune)
		s.fill()
		_, _, filled := s.disk.counts()
		size := s.db.Metrics().Total().TablesSize
		var gets, reads, depth int64
		s.live(minutes, func() {
			before := s.disk.reads.Load()
			for range 300 {
				if value, err := s.Get(s.anyVideo()); len(value) != 52 {
					t.Fatalf("got %x, %v, want the row of a video", value, err)
				}
				gets++
			}
			reads += s.disk.reads.Load() - before
			depth += int64(s.db.Metrics().ReadAmp())
		})
		_, _, written := s.disk.counts()
		w = wear{float64(filled) / (1 << 20), float64(written-filled) / (1 << 20) / float64(minutes), float64(reads) / float64(gets)}
		t.Logf("%s: %d videos in %d MiB; filling writes %.1f MiB; %d minutes write %.3f MiB each; a Get has %.1f levels and %.2f reads",
			name, s.videos, size>>20, w.filling, minutes, w.perMinute, float64(depth)/float64(minutes), w.readsPerGet)
	})
	return w
}

// With many videos and few likes, a store writes a tenth of what one with a single level writes. Reading costs about the same.
// Filling passes through more levels, and may write twice as much.
func TestWear(t *testing.T) {
	race.SkipSlow(t)
	scale := 32
	if *fullSize {
		scale = 1
	}
	old := measureWear(t, "one level", scale, 32, withOneLevel)
	now := measureWear(t, "this store", scale, 480, asItIs) // long enough for compactions of all levels
	if now.perMinute > old.perMinute/10 {
		t.Errorf("%.3f MiB a minute, want at most a tenth of %.3f", now.perMinute, old.perMinute)
	}
	if now.filling > old.filling*2 || now.readsPerGet > old.readsPerGet*1.25 {
		t.Errorf("got %+v, want filling and reads close to %+v", now, old)
	}
}

// While compactions lack room, they leave the reserve alone and are not repeated. Write goes on, and then fails
// instead of waiting. When space returns, the store catches up by itself.
func TestCompactionsRespectTheReserve(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 128, func(o *pebble.Options) { o.LBaseMaxBytes = 1 << 40 }) // each compaction needs 2 MiB
		s.fill()
		const room = 1 << 20
		s.disk.setFree(testReserve + room)
		_, _, before := s.disk.counts()
		var last []kv.Row
		minutes := 0
		for ; ; minutes++ {
			time.Sleep(time.Minute)
			rows := []kv.Row{s.row(s.anyVideo(), 52), s.row([]byte("z"), 52)}
			err := s.save(rows)
			if errors.Is(err, errFull) {
				break
			}
			must(t, err)
			if minutes > 500 {
				t.Fatal("Write still succeeds, want errFull before Pebble makes it wait")
			}
			last = rows
		}
		_, least, written := s.disk.counts()
		t.Logf("%d minutes wrote %d bytes, and left at least %d above the reserve", minutes, written-before, least-testReserve)
		if least < testReserve || least > testReserve+room/2 {
			t.Errorf("compactions left %d bytes, want a little more than %d", least, testReserve)
		}
		if minutes < mostSublevels/2 || written-before > 4*room {
			t.Errorf("%d minutes wrote %d bytes, want many minutes, and few attempts of %d", minutes, written-before, room)
		}

		s.disk.setFree(1 << 30)
		time.Sleep(2 * lookEvery)
		must(t, s.save(nil))
		if n := s.db.Metrics().Levels[0].Sublevels; n >= 8 {
			t.Errorf("with space: %d flushes are not compacted, want few", n)
		}
		if got, err := s.Get(last[0].Key); !bytes.Equal(got, last[0].Value) {
			t.Errorf("got %x, %v, want the last accepted row %x", got, err, last[0].Value)
		}
	})
}

// Rows that were cleared just before the disk became full give their space back, so that Write works again.
func TestClearFreesAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, 128, asItIs)
		s.fill()
		must(t, s.Clear([]byte("0"), []byte("c")))
		s.disk.setFree(testReserve - 1)
		if err := s.save(nil); !errors.Is(err, errFull) {
			t.Fatalf("got %v, want errFull", err)
		}
		time.Sleep(time.Minute)
		must(t, s.save(nil))
		if _, least, _ := s.disk.counts(); least < testReserve {
			t.Errorf("compactions left %d bytes, want at least %d", least, testReserve)
		}
	})
}
