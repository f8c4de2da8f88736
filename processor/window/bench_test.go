package window_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// These benchmarks measure the work per like, per delta and per video. The ids are UUIDs.
// In the benchmarks that measure adding a like, a few videos get most of the likes, as in real traffic.

const benchVideos = 100_000

func uuids(n int) [][]byte {
	rng := rand.New(rand.NewPCG(1, 2))
	ids := make([][]byte, n)
	for i := range ids {
		a, b := rng.Uint64(), rng.Uint64()
		ids[i] = fmt.Appendf(nil, "%08x-%04x-%04x-%04x-%012x", a>>32, a>>16&0xffff, a&0xffff, b>>48, b&(1<<48-1))
	}
	return ids
}

// zipf draws ids so that the n-th video is liked about 1/n as often as the first.
func zipf(ids [][]byte, n int) [][]byte {
	z := rand.NewZipf(rand.New(rand.NewPCG(3, 4)), 1.1, 1, uint64(len(ids)-1))
	drawn := make([][]byte, n)
	for i := range drawn {
		drawn[i] = ids[z.Uint64()]
	}
	return drawn
}

func benchCombiner() *window.Combiner {
	pos := window.IngestionPosition{Pane: time.Minute}
	return window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 3, Grace: 5 * time.Second}, pos)
}

// BenchmarkCombinerAdd measures the cost of one like, including its share of a flush. The benchmark
// flushes every 20,000 likes, which is once per commit interval at a rate of 200,000 likes a second.
func BenchmarkCombinerAdd(b *testing.B) {
	likes := zipf(uuids(benchVideos), 1<<20)
	s := benchCombiner()
	for i, id := range likes { // let the combiner see every id before the measurement
		_ = s.Add(int64(i), 60_000, id)
	}
	s.Flush(3)
	b.ReportAllocs()
	for b.Loop() {
		n := s.Next()
		if err := s.Add(n, 60_000, likes[n%int64(len(likes))]); err != nil {
			b.Fatal(err)
		}
		if n%20_000 == 0 {
			s.Flush(3)
		}
	}
}

// BenchmarkCombinerFlush measures a flush of 10,000 videos.
func BenchmarkCombinerFlush(b *testing.B) {
	const videos = 10_000
	ids := uuids(videos)
	s := benchCombiner()
	b.ReportAllocs()
	for b.Loop() {
		b.StopTimer()
		for _, id := range ids {
			_ = s.Add(s.Next(), 60_000, id)
		}
		b.StartTimer()
		s.Flush(3)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/videos, "ns/video")
}

// benchLog returns batches of 10,000 deltas each, all from one ingestion partition.
func benchLog(ids [][]byte, pane int64) [][]byte {
	pos := window.IngestionPosition{Pane: time.Minute}
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, pos)
	var log [][]byte
	for chunk := range slices.Chunk(ids, 10_000) {
		for _, id := range chunk {
			_ = s.Add(s.Next(), pane*60_000, id)
		}
		log = append(log, s.Flush(1).Batches[0]...)
	}
	return log
}

func benchCounter() *window.Counter {
	return window.NewCounter(window.Position{
		Pane: time.Minute, Published: 9, At: window.Progress{Frontier: never},
	})
}

// BenchmarkCounterFold folds a pane of 100,000 videos, with ten deltas for each video.
func BenchmarkCounterFold(b *testing.B) {
	log := benchLog(slices.Concat(slices.Repeat([][][]byte{uuids(benchVideos)}, 10)...), 9)
	b.ReportAllocs()
	for b.Loop() {
		c := benchCounter()
		for i, value := range log {
			if _, err := c.Fold(int64(i), value); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/(10*benchVideos), "ns/delta")
}

// benchTable imitates a store in which each video in ids has published likes in
// every pane from 0 to 8. Reading it costs next to nothing, so that the benchmark
// measures Plan.
type benchTable struct{ ids []string }

func (t benchTable) Videos(_ []string, videos []window.Video) error {
	var v window.Video
	v.Add(0, window.Count{Likes: 7})
	v.Add(8, window.Count{Likes: 7})
	for i := range videos {
		videos[i] = v
	}
	return nil
}

func (t benchTable) Pane(_ likes.Pane, after string) window.Rows {
	i, found := slices.BinarySearch(t.ids, after)
	if found {
		i++
	}
	return &benchRows{ids: t.ids[i:]}
}

type benchRows struct {
	ids []string
	buf []byte
}

func (r *benchRows) Next() bool {
	if len(r.ids) == 0 {
		return false
	}
	r.buf = append(r.buf[:0], r.ids[0]...)
	r.ids = r.ids[1:]
	return true
}
func (r *benchRows) Row() window.Row {
	return window.Row{ID: r.buf, Count: window.Count{Likes: 1}, Total: 14}
}
func (r *benchRows) Close() error { return nil }

// BenchmarkPlan plans a pane of 100,000 videos in chunks of 100,000 records. Windows
// of all three lengths end with this pane, so ten rows are merged for every video.
func BenchmarkPlan(b *testing.B) {
	ids := uuids(benchVideos)
	log := append(benchLog(ids, 9), benchClose(benchVideos, 10))
	table := benchTable{}
	for _, id := range ids {
		table.ids = append(table.ids, string(id))
	}
	slices.SortFunc(table.ids, cmp.Compare)
	b.ReportAllocs()
	for b.Loop() {
		b.StopTimer()
		c := benchCounter()
		for i, value := range log {
			if _, err := c.Fold(int64(i), value); err != nil {
				b.Fatal(err)
			}
		}
		b.StartTimer()
		for n := 0; c.Due(); n++ {
			chunk, err := c.Plan(table, 100_000)
			if err != nil || n > 10 {
				b.Fatal(n, err)
			}
			c.Apply(chunk)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/benchVideos, "ns/video")
}

// benchClose returns a batch that has no likes and moves the frontier to the given pane.
func benchClose(next, pane int64) []byte {
	pos := window.IngestionPosition{Pane: time.Minute, Next: next, Known: true}
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, pos)
	s.AdvanceWatermark(pane * 60_000)
	return s.Flush(1).Batches[0][0]
}

// BenchmarkRunningCounts takes the running counts of 500 videos from a queue of up to a million
// videos. By default, a partition may publish 500 running counts in a tenth of a second.
func BenchmarkRunningCounts(b *testing.B) {
	const waiting, limit = 1_000_000, 500
	log := benchLog(uuids(waiting), 9)
	table := benchTable{}
	var c *window.Counter
	b.ReportAllocs()
	for n := 0; b.Loop(); n++ {
		if n%(waiting/limit/2) == 0 { // start over, so that at least half of the videos always wait
			b.StopTimer()
			c = benchCounter()
			for i, value := range log {
				if _, err := c.Fold(int64(i), value); err != nil {
					b.Fatal(err)
				}
			}
			b.StartTimer()
		}
		if running, err := c.TakeRunning(table, limit); err != nil || len(running) != limit {
			b.Fatal(len(running), err)
		}
	}
}

// Adding a like allocates nothing if the combiner already knows the video.
func TestAddAllocatesNothing(t *testing.T) {
	s, ids := benchCombiner(), uuids(1000)
	for _, id := range ids {
		_ = s.Add(s.Next(), 60_000, id)
	}
	s.Flush(3)
	_ = s.Add(s.Next(), 60_000, ids[0])
	n := testing.AllocsPerRun(500, func() {
		if err := s.Add(s.Next(), 60_000, ids[0]); err != nil {
			t.Fatal(err)
		}
	})
	if n != 0 {
		t.Errorf("%v allocations, want 0", n)
	}
}

// BenchmarkAddKeyed measures the cost of one like with an idempotency key, while five million keys are remembered.
func BenchmarkAddKeyed(b *testing.B) {
	const remembered = 5_000_000
	ids := zipf(uuids(benchVideos), 1<<20)
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 3, Grace: 5 * time.Second,
		Keys: window.KeyConfig{Window: 10 * time.Minute, Most: 2 * remembered}}, window.IngestionPosition{Pane: time.Minute})
	var keys [window.MaxExpected][]byte
	next := make([]window.RecordKey, len(keys))
	add := func() {
		n := s.Next()
		if n%window.MaxExpected == 0 {
			for i := range next {
				k := n + int64(i)
				if k%20 == 0 {
					k = max(0, k-1000)
				}
				keys[i] = strconv.AppendInt(append(keys[i][:0], "93f98662-8907-4f43-bb4c-"...), 100_000_000_000+k, 10)
				next[i] = window.RecordKey{Video: ids[k%int64(len(ids))], Key: keys[i]}
			}
			s.ExpectKeys(next)
		}
		r := next[n%window.MaxExpected]
		err := s.AddLikes(n, n*600_000/remembered, r.Video, &likes.Headers{Key: r.Key})
		if err != nil && !errors.Is(err, window.ErrRepeated) {
			b.Fatal(err)
		}
		if n%20_000 == 0 {
			s.Flush(3)
		}
	}
	for range remembered {
		add()
	}
	b.ReportAllocs()
	for b.Loop() {
		add()
	}
}
