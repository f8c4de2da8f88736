package pace

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// loaded is a process with three tasks of each stage.
type loaded struct {
	Pacer
	now time.Time
}

// beats returns the intervals of 200 beats. The rate is that of one task's running counts, which come in batches.
func (p *loaded) beats(rate, batch int, took func() time.Duration) (intervals []time.Duration) {
	waiting := 0
	for range 200 {
		interval := p.intervalAt(p.now)
		intervals = append(intervals, interval)
		p.now = p.now.Add(interval)
		waiting += int(float64(rate) * interval.Seconds())
		for range 3 {
			p.Observe(p.now, Transaction{Took: took()})
		}
		for i := range int32(3) {
			p.Observe(p.now, Transaction{Took: took(), Counts: true, Partition: i, Running: waiting - waiting%batch})
		}
		waiting %= batch
	}
	return intervals
}

// The oracle is a pacer that knows no heavy load. Brokers are near or distant, have a quick or a slow disk, and pause.
func TestAnOrdinaryLoadDoesNotChangeThePace(t *testing.T) {
	const heavy, mostBatch, settled = 15_000, 4000, 100
	for seed := range uint64(200) {
		pace := func(p *loaded, rate int) []time.Duration {
			r := rand.New(rand.NewPCG(seed, 0))
			distance := 300 * ms >> r.IntN(9)
			disk := 200 * ms >> r.IntN(9)
			return p.beats(rate, mostBatch>>r.IntN(12), func() time.Duration {
				if r.IntN(200) == 0 {
					return 3 * time.Second
				}
				return distance + time.Duration(r.Int64N(int64(disk)))
			})
		}
		ordinary := rand.New(rand.NewPCG(seed, 1)).IntN(heavy/2 - mostBatch)
		want := pace(&loaded{Commit: configured, Short: 50 * ms}, ordinary)
		p := &loaded{Config: narrow}
		if got := pace(p, ordinary); !slices.Equal(got, want) {
			t.Fatalf("seed %d: at %d counts a second, the intervals are %v, want %v", seed, ordinary, got, want)
		}
		if got := pace(p, heavy+mostBatch+ordinary)[settled:]; slices.Min(got) < 100*ms || slices.Max(got) > 200*ms {
			t.Fatalf("seed %d: under a heavy load, the intervals are %v", seed, got)
		}
		if got := pace(p, ordinary); !slices.Equal(got[settled:], want[settled:]) {
			t.Fatalf("seed %d: after a heavy load, the intervals are %v, want %v", seed, got, want)
		}
	}
}
