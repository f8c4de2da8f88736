package window_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// keyRecord is a record of an ingestion partition, with or without a key.
type keyRecord struct {
	at         int64 // event time, ms
	video, key string
	sent       []byte // the bytes of the field key, as passed in the record's headers
}

func (r *keyRecord) headers() *likes.Headers {
	return &likes.Headers{Count: 2, Key: r.sent}
}

// repeats is the definition of a duplicate, in the plainest way: record n is a duplicate
// if an earlier record with the same video and key had an event time within the window.
// The window ends at the greatest event time of the records before record n.
func repeats(records []keyRecord, n int, window int64) bool {
	newest := records[0].at
	for _, r := range records[:n] {
		newest = max(newest, r.at)
	}
	for _, r := range records[:n] {
		if r.key != "" && r.key == records[n].key && r.video == records[n].video && r.at >= newest-window {
			return true
		}
	}
	return false
}

const keyWindow = 1000 // ms

// keyWorld drives a combiner. The combiner adds the records of a partition, and at random it commits, or aborts and
// starts again. Whenever the combiner decides whether a record is a duplicate, the decision is compared with the
// result of the function repeats.
type keyWorld struct {
	keyMutation
	rng       *rand.Rand
	records   []keyRecord
	clock     int64
	task      *window.Combiner
	standby   *window.Combiner // has keys up to a committed position, or nil
	known     int64            // the standby has the keys of all records before this offset
	committed window.IngestionPosition
	repeated  int // how many duplicates there were
	replayed  int // how many of them came soon after a restart
	takenOver int // how many restarts took over the keys of a standby
	restored  int64
	fault     string
}

// keyMutation is a deliberate mistake.
type keyMutation struct {
	forget, keepAborted, wallClock, lateOffset, withoutVideo, leaveGap bool
}

func (w *keyWorld) restart() {
	pos, next := w.committed, int64(0)
	if w.task != nil {
		next = w.task.Next()
	}
	if w.wallClock {
		pos.Newest = pos.Watermark
	}
	if w.lateOffset {
		pos.Keys /= 2
	}
	w.task = newKeyCombiner(pos)
	if w.standby != nil && w.rng.IntN(2) == 0 {
		w.task.TakeKeys(w.standby, w.known)
		w.takenOver++
	}
	w.standby = nil // unusable: the task may have taken its key set, and will add uncommitted keys to that set
	end := w.task.Next()
	if w.keepAborted {
		end = max(end, next)
	}
	if !w.forget {
		w.remember(w.task, end)
	}
	w.restored = w.task.Next()
}

func newKeyCombiner(pos window.IngestionPosition) *window.Combiner {
	return window.NewCombiner(window.CombinerConfig{
		RepartitionPartitions: 1, Keys: window.KeyConfig{Window: keyWindow * time.Millisecond, Most: 1000},
	}, pos)
}

func (w *keyWorld) remember(c *window.Combiner, end int64) {
	for n := c.KeysFrom(); n < end; n++ {
		r := &w.records[n]
		rememberKey(c, n, r.at, r.video, r.headers())
	}
}

// rememberKey passes the key of a record to a combiner, if the record has a key.
func rememberKey(c *window.Combiner, offset, at int64, video string, h *likes.Headers) {
	hasher := c.KeyHasher()
	if key, ok := hasher.OldKey(offset, at, []byte(video), h); ok {
		c.Remember([]window.OldKey{key})
	}
}

// follow brings a standby up to the committed position, or, at random, only part of the way.
func (w *keyWorld) follow() {
	c := newKeyCombiner(w.committed)
	if w.standby != nil {
		c.TakeKeys(w.standby, w.known)
	}
	w.standby, w.known = c, c.KeysFrom()
	if w.rng.IntN(4) > 0 {
		w.remember(c, c.Next())
		w.known = c.Next()
		return
	}
	w.remember(c, w.known+w.rng.Int64N(c.Next()-w.known+1))
	if w.leaveGap {
		w.known = c.Next()
	}
}

func (w *keyWorld) produce() {
	w.clock += int64(w.rng.IntN(keyWindow / 10))
	if w.rng.IntN(40) == 0 {
		w.clock += int64(w.rng.IntN(3 * keyWindow))
	}
	r := keyRecord{at: w.clock, video: fmt.Sprint("v", w.rng.IntN(3))}
	if w.rng.IntN(4) == 0 {
		r.at -= int64(w.rng.IntN(2 * keyWindow))
	}
	if w.rng.IntN(5) > 0 {
		r.key = fmt.Sprint("k", w.rng.IntN(12))
		r.sent = []byte(r.key)
	}
	if w.rng.IntN(20) == 0 {
		r.video = "bad\n"
	}
	w.records = append(w.records, r)
}

// expect passes the keys of some of the next records to ExpectKeys.
func (w *keyWorld) expect() {
	var next []window.RecordKey
	for _, r := range w.records[w.task.Next():] {
		if r.key != "" && w.rng.IntN(5) > 0 {
			next = append(next, window.RecordKey{Video: []byte(r.video), Key: r.sent})
		}
	}
	w.task.ExpectKeys(next)
}

func (w *keyWorld) add() {
	n := w.task.Next()
	if n == int64(len(w.records)) {
		return
	}
	if w.rng.IntN(4) == 0 {
		w.expect()
	}
	r := &w.records[n]
	err := w.task.AddLikes(n, r.at, []byte(r.video), r.headers())
	got, want := errors.Is(err, window.ErrRepeated), r.video != "bad\n" && repeats(w.records, int(n), keyWindow)
	if got != want {
		w.fault = fmt.Sprintf("record %d, %+v: treated as a duplicate = %v, want %v", n, *r, got, want)
	}
	if want {
		w.repeated++
		if w.restored > n-5 && w.restored > 0 {
			w.replayed++
		}
	}
	if w.withoutVideo {
		for v := range 3 {
			rememberKey(w.task, n, r.at, fmt.Sprint("v", v), r.headers())
		}
	}
}

func runKeyWorld(seed uint64, m keyMutation) *keyWorld {
	w := &keyWorld{keyMutation: m, rng: rand.New(rand.NewPCG(seed, 1)), clock: 1_000_000}
	w.committed = window.IngestionPosition{Identity: modelIdentity}
	w.restart()
	for range 600 {
		switch x := w.rng.IntN(100); {
		case x < 45:
			w.produce()
		case x < 90:
			w.add()
		case x < 94:
			w.clock += int64(w.rng.IntN(keyWindow))
			w.task.AdvanceWatermark(w.clock) // time passes without records; this must not make any key expire
		case x < 98:
			w.committed = w.task.Flush(1).Position
			if w.rng.IntN(2) == 0 {
				w.follow()
			}
		default:
			w.task.Flush(1) // as for a transaction that is then aborted
			w.restart()
		}
		if w.fault != "" {
			break
		}
	}
	return w
}

func TestKeysModel(t *testing.T) {
	race.SkipSlow(t)
	repeated, replayed, takenOver := 0, 0, 0
	for seed := range uint64(400) {
		w := runKeyWorld(seed, keyMutation{})
		if w.fault != "" {
			t.Fatalf("schedule %d: %s", seed, w.fault)
		}
		repeated, replayed, takenOver = repeated+w.repeated, replayed+w.replayed, takenOver+w.takenOver
	}
	if repeated < 4000 || replayed < 400 || takenOver < 1000 {
		t.Errorf("%d duplicates, %d of them soon after a restart, %d restarts with a standby's keys: too few to prove anything", repeated, replayed, takenOver)
	}
}

func TestKeysModelCatches(t *testing.T) {
	for name, m := range map[string]keyMutation{
		"keys are forgotten at a restart":                            {forget: true},
		"keys are remembered although their transaction was aborted": {keepAborted: true},
		"keys expire by the clock instead of by event time":          {wallClock: true},
		"the oldest keys are left out when the set is rebuilt":       {lateOffset: true},
		"equal keys of different videos are treated as duplicates":   {withoutVideo: true},
		"a standby claims to have keys that it has not read yet":     {leaveGap: true},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(1000) {
				if w := runKeyWorld(seed, m); w.fault != "" {
					t.Logf("schedule %d: %s", seed, w.fault)
					return
				}
			}
			t.Error("the model did not notice this mistake in 1000 schedules")
		})
	}
}

// When there is no room for another key, a record with a new key is refused until
// event time has moved on. If the combiner forgot a key to make room, a like could count twice.
func TestKeysFull(t *testing.T) {
	const most = 100
	c := window.NewCombiner(window.CombinerConfig{
		RepartitionPartitions: 1, Keys: window.KeyConfig{Window: time.Minute, Most: most},
	}, window.IngestionPosition{Identity: modelIdentity})
	add := func(key string, at int64) error {
		return c.AddLikes(c.Next(), at, []byte("cat"), &likes.Headers{Key: []byte(key)})
	}
	for n := range most {
		if err := add(fmt.Sprint(n), 1000); err != nil {
			t.Fatal(n, err)
		}
	}
	for range 3 {
		if err := add("one more", 1000); !errors.Is(err, window.ErrKeysFull) || c.Next() != most {
			t.Errorf("error %v, next offset %d; want %v, and %d as before", err, c.Next(), window.ErrKeysFull, most)
		}
	}
	if err := add("0", 1000); !errors.Is(err, window.ErrRepeated) {
		t.Errorf("a known key: error %v, want %v", err, window.ErrRepeated)
	}
	if err := c.Add(c.Next(), 1000, []byte("cat")); err != nil {
		t.Errorf("a like without a key: %v", err)
	}
	if err := add("much later", 200_000); err != nil {
		t.Errorf("a new key is refused although all earlier keys have left the window: %v", err)
	}
}

// A remembered key takes at most KeyBytes, even while keys come and go.
func TestKeysMemory(t *testing.T) {
	race.SkipSlow(t)
	const (
		perWindow = 500_000
		most      = 2 * perWindow
	)
	heap := func() int64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := heap()
	c := window.NewCombiner(window.CombinerConfig{
		RepartitionPartitions: 1, Keys: window.KeyConfig{Window: 10 * time.Minute, Most: most},
	}, window.IngestionPosition{Identity: modelIdentity})
	id, key := []byte("cat"), make([]byte, 8)
	for n := range 5 * perWindow / 4 {
		at := int64(n) * 600_000 / perWindow
		binary.LittleEndian.PutUint64(key, uint64(n))
		if err := c.AddLikes(int64(n), at, id, &likes.Headers{Key: key}); err != nil {
			t.Fatal(n, err)
		}
		if n%50_000 == 0 {
			c.Flush(1)
		}
	}
	c.Flush(1)
	got := float64(heap()-before) / perWindow
	runtime.KeepAlive(c)
	t.Logf("%.1f bytes per remembered key", got)
	if got > window.KeyBytes {
		t.Errorf("%.1f bytes per remembered key, want at most %d", got, window.KeyBytes)
	}
}
