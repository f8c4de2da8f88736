package history

import (
	"time"

	"distributed-counter/likes"
)

// A level is a length of windows in the history. The first levels are those of likes.Windows. UTC hours and days
// follow, which are sums of the final counts of the level 'source'.
const (
	source = len(likes.Windows) - 1 + iota
	hours
	days
	levels
)

// HasSums reports whether hours and days can be summed with panes of this length: no window may span two hours.
func HasSums(pane time.Duration) bool { return time.Hour%(likes.LongestWindow*pane) == 0 }

// scale knows how long the windows of each level are.
type scale struct{ pane time.Duration }

// length returns the length of a level's windows in milliseconds.
func (s scale) length(level int) int64 {
	switch level {
	case hours:
		return time.Hour.Milliseconds()
	case days:
		return 24 * time.Hour.Milliseconds()
	}
	return int64(likes.Windows[level].Panes) * s.pane.Milliseconds()
}

// start returns when a period begins, in ms.
func (s scale) start(p period) int64 { return p.number * perPeriod * s.length(p.level) }

// end returns when a period ends, in ms.
func (s scale) end(p period) int64 { return (p.number + 1) * perPeriod * s.length(p.level) }

// windowAt returns the number of the window that contains an instant, in a level of likes.Windows.
func (s scale) windowAt(level int, ms int64) int64 {
	w := likes.Windows[level]
	return int64(w.First(likes.PaneOf(ms, s.pane))) / int64(w.Panes)
}
