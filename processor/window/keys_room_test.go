package window_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// fakeDisk keeps files in memory, and fails as its field fault says.
type fakeDisk struct {
	open  int
	fault string
}

type fakeFile struct {
	disk *fakeDisk
	data []byte
}

func (d *fakeDisk) fails(at string) error {
	if d.fault == at {
		return errors.New("cannot " + at)
	}
	return nil
}

func (*fakeDisk) Space() error { return nil }

func (d *fakeDisk) Create() (window.KeyFile, error) {
	if err := d.fails("create"); err != nil {
		return nil, err
	}
	d.open++
	return &fakeFile{disk: d}, nil
}

func (f *fakeFile) Write(b []byte) (int, error) {
	f.data = append(f.data, b...)
	return len(b), f.disk.fails("write")
}

func (f *fakeFile) ReadAt(b []byte, at int64) (int, error) {
	if err := f.disk.fails("read"); err != nil {
		return 0, err
	}
	n, err := bytes.NewReader(f.data).ReadAt(b, at)
	if f.disk.fault == "damage" {
		b[0]++
	}
	return n, err
}

func (f *fakeFile) Close() error { f.disk.open--; return nil }

// roomOracle holds the latest event time of every key that there ever was.
type roomOracle struct {
	cfg    window.KeyConfig
	newest int64
	seen   map[string]int64
}

func (o *roomOracle) repeats(r keyRecord) bool {
	at, known := o.seen[r.key]
	repeats := known && at >= o.newest-o.cfg.Window.Milliseconds()
	if repeats && o.cfg.Disk == nil && len(o.seen) > o.cfg.Most {
		// The newest key that does not fit is forgotten with its whole slice.
		times, slice := slices.Sorted(maps.Values(o.seen)), max(1, o.cfg.Window.Milliseconds()/1024)
		repeats = at/slice > times[len(times)-1-o.cfg.Most]/slice
	}
	if o.newest = max(o.newest, r.at); r.key != "" {
		o.seen[r.key] = max(at, r.at)
	}
	return repeats
}

// roomWorld adds records, with commits, crashes, standbys and disk faults at random.
type roomWorld struct {
	*rapid.T
	rng           *rand.Rand
	cfg           window.KeyConfig
	disk          *fakeDisk
	records       []keyRecord
	committed     window.IngestionPosition
	task, standby *window.Combiner
}

// restore returns a Combiner at the committed position, which takes the keys of the standby.
func (w *roomWorld) restore() *window.Combiner {
	c := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1, Keys: w.cfg}, w.committed)
	if w.standby != nil {
		if w.rng.IntN(3) > 0 {
			c.TakeKeys(w.standby, w.standby.Next())
		}
		w.standby.CloseKeys(c)
		w.standby = nil
	}
	for n := c.KeysFrom(); n < c.Next(); n++ {
		if r := &w.records[n]; r.at >= c.KeysSince() {
			rememberKey(c, n, r.at, "cat", r.headers())
		}
	}
	return c
}

func (w *roomWorld) restart() {
	w.task.CloseKeys(nil)
	w.disk.fault = ""
	w.task = w.restore()
}

// run draws n records of so many keys, and compares each decision with the oracle's. An event comes once in
// so many records.
func (w *roomWorld) run(n, keys, every int) {
	w.rng = rand.New(rand.NewPCG(rapid.Uint64().Draw(w.T, "seed"), 0))
	span := w.cfg.Window.Milliseconds()
	oracle, clock := roomOracle{cfg: w.cfg, seen: map[string]int64{}}, 10*span
	var want []bool
	for range n {
		if w.rng.IntN(keys) < 20 {
			clock += w.rng.Int64N(span/20 + 1)
		}
		if w.rng.IntN(n) == 0 {
			clock += w.rng.Int64N(2 * span)
		}
		r := keyRecord{at: clock}
		if w.rng.IntN(4) == 0 {
			r.at -= w.rng.Int64N(span * 5 / 4)
		}
		if w.rng.IntN(8) > 0 {
			r.key = fmt.Sprint(w.rng.IntN(keys))
			r.sent = []byte(r.key)
		}
		w.records, want = append(w.records, r), append(want, oracle.repeats(r))
	}
	w.committed = window.IngestionPosition{Identity: modelIdentity}
	for w.task = w.restore(); w.task.Next() < int64(n); {
		at := w.task.Next()
		r := &w.records[at]
		err := w.task.AddLikes(at, r.at, []byte("cat"), r.headers())
		if errors.Is(err, window.ErrKeysFull) && w.disk.fault != "" && w.task.Next() == at {
			w.restart()
			continue
		}
		if errors.Is(err, window.ErrRepeated) != want[at] || err != nil && !want[at] {
			w.Fatalf("record %d, %+v: error %v; is it a repeat? %v", at, *r, err, want[at])
		}
		switch w.rng.IntN(8 * every) {
		case 0, 1, 2, 3:
			w.committed = w.task.Flush(1).Position
		case 4, 5:
			w.standby = w.restore()
		case 6:
			w.restart()
		case 7:
			w.disk.fault = []string{"create", "write", "read", "damage"}[w.rng.IntN(4)]
		}
	}
	w.restart()
	if w.task.CloseKeys(nil); w.disk.open != 0 {
		w.Fatalf("%d files are left open", w.disk.open)
	}
}

func TestKeysAreForgottenByTheRule(t *testing.T) {
	race.SkipSlow(t)
	rapid.Check(t, func(t *rapid.T) {
		w := roomWorld{T: t, disk: new(fakeDisk), cfg: window.KeyConfig{
			Window: time.Duration(rapid.IntRange(20, 100_000).Draw(t, "window")) * time.Millisecond,
			Most:   rapid.IntRange(1, 30).Draw(t, "most"), Forget: true,
		}}
		w.run(400, 50, 3)
	})
}

func TestKeysOnDiskAreExact(t *testing.T) {
	race.SkipSlow(t)
	rapid.Check(t, func(t *rapid.T) {
		w := roomWorld{T: t, disk: new(fakeDisk)}
		w.cfg = window.KeyConfig{
			Window: time.Duration(rapid.IntRange(20, 100_000).Draw(t, "window")) * time.Millisecond,
			Most:   rapid.IntRange(1, 2000).Draw(t, "most"), Disk: w.disk,
		}
		w.run(8000, 2500, 300)
	})
}

// Runs that are longer than one read of a merge stay exact, and are deleted once their keys have expired.
func TestManyKeysOnDisk(t *testing.T) {
	race.SkipSlow(t)
	const keys = 1_500_000
	disk := new(fakeDisk)
	c := window.NewCombiner(window.CombinerConfig{
		RepartitionPartitions: 1, Keys: window.KeyConfig{Window: time.Minute, Most: keys / 8, Disk: disk},
	}, window.IngestionPosition{Identity: modelIdentity})
	var h likes.Headers
	add := func(key int, at int64, want error) {
		h.Key = append(h.Key[:0], byte(key), byte(key>>8), byte(key>>16))
		if err := c.AddLikes(c.Next(), at, []byte("cat"), &h); !errors.Is(err, want) {
			t.Fatalf("key %d: error %v, want %v", key, err, want)
		}
	}
	for key := range keys {
		add(key, 0, nil)
	}
	for key := 0; key < keys; key += 37 {
		add(key, 0, window.ErrRepeated)
	}
	if disk.open == 0 {
		t.Fatal("no key is on disk")
	}
	for n := range 13 {
		add(keys+n, int64(n+1)*10_000, nil)
	}
	if disk.open != 0 {
		t.Errorf("%d files are left after two windows", disk.open)
	}
}
