package probe

import (
	"sync"
	"time"

	"distributed-counter/test/bench/program"
)

// Delays collects how long likes or requests have taken. It is safe for concurrent use.
type Delays struct {
	mu      sync.Mutex
	samples []sample
}

type sample struct {
	began time.Time
	took  time.Duration
}

// Add adds a delay.
func (d *Delays) Add(began, ended time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.samples = append(d.samples, sample{began, ended.Sub(began)})
}

// Between returns the delays that began in a period. When they ended does not matter, or the slowest would be left out.
func (d *Delays) Between(from, to time.Time) program.Times {
	d.mu.Lock()
	defer d.mu.Unlock()
	var times program.Times
	for _, s := range d.samples {
		if !s.began.Before(from) && s.began.Before(to) {
			times = append(times, s.took)
		}
	}
	return times
}

// All returns all delays.
func (d *Delays) All() program.Times {
	d.mu.Lock()
	defer d.mu.Unlock()
	times := make(program.Times, len(d.samples))
	for i, s := range d.samples {
		times[i] = s.took
	}
	return times
}

// Millis returns a quantile of all delays; see [Millis].
func (d *Delays) Millis(q float64) float64 { return Millis(d.All(), q) }

// Millis sorts the times, and returns their quantile q in milliseconds, or 0 if there are none.
func Millis(t program.Times, q float64) float64 {
	t.Sort()
	return float64(t.At(q).Microseconds()) / 1000
}
