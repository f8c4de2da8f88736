package main

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash/maphash"
	"math/rand"
	"time"
)

// workload is a sequence of likes. Every run of a workload gets the same sequence.
type workload struct {
	name   string
	likes  int // the number of records, including likes that are sent again
	videos [][]byte
	pick   func(r *rand.Rand) func() int
	keyed  bool
	late   bool      // retries come long after their likes, whose keys may be on disk by then
	start  time.Time // event time of the first like
	span   time.Duration
	answer answer           // the result of expected, once that is computed
	totals map[string]int64 // by video; computed with the answer
}

// like is a record of a workload.
type like struct {
	at      time.Time
	id      []byte
	key     []byte // nil in a workload without keys
	repeats bool   // true if the like was sent before with the same key, so that it must not be counted
}

// In a workload with idempotency keys, one like in retryEvery is a retry. A retry repeats the
// record that lies retryAfter places earlier in the sequence.
const (
	retryEvery = 20
	retryAfter = 999
)

func newWorkload(name string, o options) (*workload, error) {
	start := time.Now().Add(-o.span - 10*time.Minute).Truncate(10 * time.Minute)
	w := &workload{name: name, likes: o.likes, start: start, span: o.span, late: o.late}
	if o.long {
		w.likes = 20_000_000
		if name == "flat" { // a like costs several times as much
			w.likes = 5_000_000
		}
	}
	n := o.videos
	switch name {
	case "zipf", "keyed":
		n, w.keyed = orElse(n, 100_000), name == "keyed"
		w.pick = func(r *rand.Rand) func() int {
			z := rand.NewZipf(r, 1.1, 1, uint64(n-1))
			return func() int { return int(z.Uint64()) }
		}
	case "viral":
		n = orElse(n, 100_000)
		w.pick = func(r *rand.Rand) func() int {
			return func() int {
				if r.Intn(10) > 0 {
					return 0
				}
				return r.Intn(n)
			}
		}
	case "flat":
		n = orElse(n, 1_000_000)
		w.pick = func(r *rand.Rand) func() int { return func() int { return r.Intn(n) } }
	default:
		return nil, fmt.Errorf("workload %q: expected zipf, viral, flat or keyed", name)
	}
	r := rand.New(rand.NewSource(1))
	w.videos = make([][]byte, n)
	for i := range w.videos {
		w.videos[i] = uuid(r)
	}
	return w, nil
}

// firstFifth returns the beginning of the workload, in which a window has as many likes as in the whole.
func (w *workload) firstFifth() *workload {
	part := *w
	part.likes, part.span, part.answer = w.likes/5, w.span/5, answer{}
	return &part
}

func orElse(n, or int) int {
	if n == 0 {
		return or
	}
	return n
}

func (w *workload) String() string {
	return map[string]string{
		"zipf":  fmt.Sprintf("zipf (s = 1.1, %d videos)", len(w.videos)),
		"viral": fmt.Sprintf("viral (%d videos, one of which gets 90%% of the likes)", len(w.videos)),
		"flat":  fmt.Sprintf("flat (%d videos, uniform)", len(w.videos)),
		"keyed": fmt.Sprintf("keyed (zipf, each like with a key, one like in %d is sent again)", retryEvery),
	}[w.name]
}

// newRandom returns the random source that chooses the videos. Its seed is fixed, so
// every run chooses the same videos.
func newRandom() *rand.Rand { return rand.New(rand.NewSource(2)) }

// each calls f for each like, in order of event time. It stops when f reports false.
func (w *workload) each(f func(i int, l like) bool) {
	next := w.pick(newRandom())
	kept := retryAfter
	if w.late {
		kept = w.likes
	}
	sent := make([]int32, kept) // the videos of the last likes
	for i := range w.likes {
		since := time.Duration(float64(w.span) * float64(i) / float64(w.likes))
		l := like{at: w.start.Add(since).Truncate(time.Millisecond)}
		video, key := next(), i
		if w.keyed && i >= retryAfter && i%retryEvery == 0 {
			if key = i - retryAfter; w.late {
				key = i/2 + 1 // odd, so it is no retry itself
			}
			video, l.repeats = int(sent[key%kept]), true
		}
		sent[i%kept] = int32(video)
		l.id = w.videos[video]
		if w.keyed {
			l.key = fmt.Appendf(nil, "5f2b0f5e-0a8e-4d0c-8a36-%012d", key)
		}
		if !f(i, l) {
			return
		}
	}
}

// windows holds the lengths of the counted windows, in minutes.
var windows = [...]int{1, 5, 10}

// answer summarizes a set of output rows, whatever their order. If two answers
// are equal, their sets are equal too, unless the 64-bit hashes collide.
type answer struct {
	rows, sum, hash uint64
}

func (a *answer) add(minutes int, start time.Time, id []byte, count uint64) {
	var b [24]byte
	binary.LittleEndian.PutUint64(b[0:], uint64(minutes))
	binary.LittleEndian.PutUint64(b[8:], uint64(start.Unix()))
	binary.LittleEndian.PutUint64(b[16:], count)
	var h maphash.Hash
	h.SetSeed(seed)
	h.Write(b[:])
	h.Write(id)
	a.rows++
	a.sum += count
	a.hash += h.Sum64()
}

var seed = maphash.MakeSeed()

// expected returns the answer. The first call computes it.
func (w *workload) expected() answer {
	if w.answer.rows == 0 {
		w.totals = make(map[string]int64)
		w.eachRow(func(r row) {
			if w.answer.add(windows[r.window], r.start, []byte(r.id), r.count); r.window == 0 {
				w.totals[r.id] += int64(r.count)
			}
		})
	}
	return w.answer
}

// row is the final count of a video in a window.
type row struct {
	window int // index in windows
	start  time.Time
	id     string
	count  uint64
}

// eachRow calls f for each row that a contestant has to write. It counts the likes with a map per window.
func (w *workload) eachRow(f func(row)) {
	for i, minutes := range windows {
		length := time.Duration(minutes) * time.Minute
		counts := make(map[string]uint64)
		var start time.Time
		flush := func() {
			for id, n := range counts {
				f(row{i, start, id, n})
			}
			clear(counts)
		}
		w.each(func(_ int, l like) bool {
			if s := l.at.Truncate(length); !s.Equal(start) {
				flush()
				start = s
			}
			if !l.repeats {
				counts[string(l.id)]++
			}
			return true
		})
		flush()
	}
}

func uuid(r *rand.Rand) []byte {
	var b [16]byte
	r.Read(b[:])
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	h := hex.EncodeToString(b[:])
	return []byte(h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:])
}
