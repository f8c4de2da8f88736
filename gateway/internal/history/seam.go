package history

import (
	"cmp"
	"math"
	"slices"

	"distributed-counter/likes"
)

// Seam is the time around a break in the history's input: a copy was restored on a new cluster, or counts have expired
// unread. The longer windows that were open at the break never arrive, or have only the likes from after it. For
// example, a copy from 12:07 has the minutes since 12:00, but no count for 12:00 to 12:10. Hours and days are summed
// from the longest windows, and would lack those seven minutes. So within the seam, a longer window is raised to the
// sum of its panes.
//
// Times are Unix milliseconds.
type Seam struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
	Open bool  `json:"open,omitempty"` // the panes before the break are not summed yet, and From is not known
}

// inSeam reports whether the longest window that begins at an instant is in the seam, and still has its panes.
func (m *summer) inSeam(start int64) bool {
	return start < m.seam.To && start >= max(m.seam.From, m.rows.dropped[0])
}

// sumPanes raises a video's longer windows around an instant to the sums of their panes, if they are in the seam.
func (m *summer) sumPanes(id likes.VideoID, around int64) error {
	first := around - around%m.length(source)
	if !m.inSeam(first) {
		return nil
	}
	for level := 1; level <= source; level++ {
		panes := int64(likes.Windows[level].Panes)
		for n := first / m.length(level); n*m.length(level) < first+m.length(source); n++ {
			var parts, whole closedCount
			err := cmp.Or(
				eachWindow(m.rows.row, 0, id, n*panes, (n+1)*panes, func(_ int64, c closedCount) { parts.add(c) }),
				eachWindow(m.rows.row, level, id, n, n+1, func(_ int64, c closedCount) { whole = c }))
			if err == nil && parts.count+parts.unlikes > whole.count+whole.unlikes {
				err = m.set(level, id, n, parts)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// OpenSeam notes a break: final counts are lost after the instant that [History.Settle] was last given.
func (h *History) OpenSeam() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.sums.seam.Open {
		h.sums.seam = Seam{To: h.closed.Load() + h.length(source), Open: true}
	}
}

// CloseSeam sums the last panes before the break into their longer windows, if the seam is open. That can change a row
// of every video, so it calls save whenever too many rows are unsaved.
func (h *History) CloseSeam(save func()) error {
	seam := &h.sums.seam
	if !seam.Open {
		return nil
	}
	periods := slices.DeleteFunc(h.rows.periodsOf(0), func(p period) bool {
		return p.number*perPeriod*h.length(0) >= seam.To
	})
	if len(periods) == 0 {
		seam.Open = false
		return nil
	}
	// The last two periods are enough. The gateway reads the topics of all window lengths side by side, so the longer
	// windows of earlier panes have arrived.
	periods = periods[max(len(periods)-2, 0):]
	seam.From = periods[0].number*perPeriod*h.length(0) - h.length(source)
	for _, p := range periods {
		var failed error
		err := h.rows.scan(p, h.rows.unsavedRows(p), func(id likes.VideoID, row []byte) {
			last := int64(-1)
			p.each(row, 0, math.MaxInt64, func(n int64, _ closedCount) {
				if window := n / likes.LongestWindow; window != last && failed == nil {
					last = window
					failed = h.change(func() error { return h.sums.sumPanes(id, n*h.length(0)) })
				}
			})
			if h.IsFull() {
				save()
			}
		})
		if err := cmp.Or(err, failed); err != nil {
			return err
		}
	}
	seam.Open = false
	return h.change(h.evict)
}
