package likes

import (
	"math"
	"time"
)

// Pane is the number of an aligned interval of event time, one minute long by
// default (COUNTER_PANE). Pane n covers [n·length, (n+1)·length) since the Unix
// epoch. Every like is counted in exactly one pane; windows are sums of panes.
// Panes before 1970 are negative.
type Pane int64

// Never is a pane before all others. It is used where there is no real pane yet: for
// example, while the frontier is not known, or while nothing is published.
const Never Pane = math.MinInt64

// PaneOf returns the pane of an instant, given in milliseconds since the epoch.
// The length of a pane must be a positive, whole number of milliseconds. The division rounds
// down, so that instants before 1970 are in the right pane too.
func PaneOf(ms int64, length time.Duration) Pane {
	l := length.Milliseconds()
	p := ms / l
	if ms%l < 0 {
		p--
	}
	return Pane(p)
}

// Start returns the first instant of the pane, in UTC.
func (p Pane) Start(length time.Duration) time.Time {
	return time.UnixMilli(int64(p) * length.Milliseconds()).UTC()
}

// Window describes one of [Windows]. Windows are tumbling and aligned to the
// epoch: a window of n panes starts at each multiple of n panes.
type Window struct {
	// Name is the value of Final.Type, such as "1min". It does not change with
	// COUNTER_PANE.
	Name string
	// Panes is the length, in panes.
	Panes int
}

// Windows lists the windows that are counted, the shortest first. The first is one
// pane long, and each length is a multiple of the one before.
//
// Do not add a window here: longer periods belong in gateway/internal/history, which sums them from final counts. A
// longer window would enlarge every changelog record, since a stored video holds the ten panes of the longest one.
// Releases also export this variable and Topics.Aggregations as arrays of three.
var Windows = [...]Window{
	{Name: "1min", Panes: 1},
	{Name: "5min", Panes: 5},
	{Name: "10min", Panes: 10},
}

// LongestWindow is the length of the longest of [Windows], in panes.
const LongestWindow = 10

// First returns the first pane of the window that contains p.
func (w Window) First(p Pane) Pane {
	n := Pane(w.Panes)
	r := p % n
	if r < 0 {
		r += n
	}
	return p - r
}

// EndsWith reports whether p is the last pane of its window.
func (w Window) EndsWith(p Pane) bool { return w.First(p)+Pane(w.Panes)-1 == p }
