package commit

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// loaded is a process with three tasks of each stage.
type loaded struct {
	tempo Tempo
	loads [3]Load
	now   time.Time
}

// beats returns the intervals of 200 beats. The rate is that of one task's running counts, which come in batches.
func (p *loaded) beats(rate, batch int, took func() time.Duration) (intervals []time.Duration) {
	waiting := 0
	for range 200 {
		interval := p.tempo.Interval(100 * time.Millisecond)
		intervals = append(intervals, interval)
		p.now = p.now.Add(interval)
		waiting += int(float64(rate) * interval.Seconds())
		for range 3 {
			p.tempo.Committed(took())
		}
		for i := range p.loads {
			p.tempo.Committed(p.loads[i].Weigh(&p.tempo, p.now, waiting-waiting%batch, took()))
		}
		waiting %= batch
	}
	return intervals
}

// The oracle is a tempo that knows no heavy load. Brokers are near or distant, have a quick or a slow disk, and pause.
func TestOnlyAHeavyLoadChangesThePace(t *testing.T) {
	const ms, heavy, mostBatch, settled = time.Millisecond, 15_000, 4000, 80
	for seed := range uint64(500) {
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
		ordinary := rand.New(rand.NewPCG(seed, 1)).IntN(heavy - mostBatch)
		want := pace(&loaded{tempo: Tempo{Short: 50 * ms}}, ordinary)
		p := &loaded{tempo: Tempo{Short: 50 * ms, Heavy: heavy}}
		if got := pace(p, ordinary); !slices.Equal(got, want) {
			t.Fatalf("seed %d: at %d counts a second, the intervals are %v, want %v", seed, ordinary, got, want)
		}
		if got := pace(p, heavy+mostBatch+ordinary)[settled:]; slices.Min(got) != 100*ms || slices.Max(got) != 100*ms {
			t.Fatalf("seed %d: under a heavy load, the intervals are %v", seed, got)
		}
		if got := pace(p, ordinary); !slices.Equal(got[settled:], want[settled:]) {
			t.Fatalf("seed %d: after a heavy load, the intervals are %v, want %v", seed, got, want)
		}
	}
}
