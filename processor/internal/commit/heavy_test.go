package commit

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// beats returns the intervals of 100 beats, in each of which three tasks of each stage commit. The rate is that of one
// task's running counts.
func beats(tempo *Tempo, rate int, took func() time.Duration) (intervals []time.Duration) {
	const configured = 100 * time.Millisecond
	for range 100 {
		interval := tempo.Interval(configured)
		intervals = append(intervals, interval)
		for range 3 {
			tempo.Committed(took())
		}
		for range 3 {
			tempo.Committed(tempo.Weigh(took(), int(float64(rate)*interval.Seconds()), interval))
		}
	}
	return intervals
}

// The oracle is a tempo that knows no heavy load. Brokers are near or distant, have a quick or a slow disk, and pause.
func TestOnlyAHeavyLoadChangesThePace(t *testing.T) {
	const ms, heavy, settled = time.Millisecond, 15_000, 50
	for seed := range uint64(500) {
		pace := func(tempo *Tempo, rate int) []time.Duration {
			r := rand.New(rand.NewPCG(seed, 0))
			distance := 300 * ms >> r.IntN(9)
			disk := 200 * ms >> r.IntN(9)
			return beats(tempo, rate, func() time.Duration {
				if r.IntN(200) == 0 {
					return 3 * time.Second
				}
				return distance + time.Duration(r.Int64N(int64(disk)))
			})
		}
		ordinary := rand.New(rand.NewPCG(seed, 1)).IntN(heavy)
		want := pace(&Tempo{Short: 50 * ms}, ordinary)
		tempo := &Tempo{Short: 50 * ms, Heavy: heavy}
		if got := pace(tempo, ordinary); !slices.Equal(got, want) {
			t.Fatalf("seed %d: at %d counts a second, the intervals are %v, want %v", seed, ordinary, got, want)
		}
		if got := pace(tempo, heavy+ordinary)[3:]; slices.Min(got) != 100*ms || slices.Max(got) != 100*ms {
			t.Fatalf("seed %d: under a heavy load, the intervals are %v", seed, got)
		}
		if got := pace(tempo, ordinary); !slices.Equal(got[settled:], want[settled:]) {
			t.Fatalf("seed %d: after a heavy load, the intervals are %v, want %v", seed, got, want)
		}
	}
}
