package program

import (
	"fmt"
	"slices"
	"time"
)

// Times are durations of one kind, reported as quantiles.
type Times []time.Duration

// At returns the quantile q, from 0 to 1. The times must be sorted. It returns
// 0 if there are none.
func (t Times) At(q float64) time.Duration {
	if len(t) == 0 {
		return 0
	}
	return t[int(q*float64(len(t)-1))]
}

// Sort sorts the times in place, as [Times.At] requires.
func (t Times) Sort() { slices.Sort(t) }

// Columns is the heading for the columns that [Times.Row] returns.
const Columns = "    p50 ms     p99 ms     max ms"

// Row returns three columns of milliseconds: median, 99th percentile, maximum.
func (t Times) Row() string {
	t.Sort()
	ms := func(q float64) float64 { return float64(t.At(q).Microseconds()) / 1000 }
	return fmt.Sprintf("%10.2f %10.2f %10.2f", ms(.5), ms(.99), ms(1))
}

// Values returns the three numbers of [Times.Row] in the form that [PrintLine] takes.
func (t Times) Values() []Value {
	t.Sort()
	ms := func(q float64) float64 { return float64(t.At(q).Microseconds()) / 1000 }
	return []Value{{ms(.5), "p50-ms"}, {ms(.99), "p99-ms"}, {ms(1), "max-ms"}}
}
