package history

import (
	"cmp"
	"slices"
	"time"

	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

// shares holds the percentage of the history that each level can count on. A level may use more while there is room.
var shares = [levels]int{40, 8, 12, 20, 20}

// bytesPerCount is the space that one final count takes if its video gets likes in
// most windows. A count of a rarely liked video takes more space. If the history
// has no room for all counts that were read, it drops the oldest.
const bytesPerCount = 16

// Capacity returns how many final counts of one window length fit into the
// history. Shorter windows are more numerous, so they get a proportionally larger
// share of the space. The counts that days are summed from are needed for as many days as fit.
func (h *History) Capacity(window int) int64 {
	if window == source && HasSums(h.pane) {
		return int64(h.bound) * int64(shares[days]) / 100 / bytesPerCount * (h.length(days) / h.length(source))
	}
	all := 0.0
	for _, w := range likes.Windows {
		all += 1 / float64(w.Panes)
	}
	share := 1 / float64(likes.Windows[window].Panes) / all
	return int64(share * float64(h.bound) / bytesPerCount)
}

// makeRoom drops old counts until the history is within its bound. It takes them from the level that exceeds its
// share most. The caller holds mu.
func (h *History) makeRoom() error {
	for h.size > h.bound {
		var sizes [levels]int64
		for p, r := range h.periods {
			sizes[p.window] += int64(r.size)
		}
		fullest := 0
		for level, size := range sizes {
			if size*int64(shares[fullest]) > sizes[fullest]*int64(shares[level]) {
				fullest = level
			}
		}
		if err := h.dropOldest(fullest); err != nil {
			return err
		}
	}
	return nil
}

// periodsOf returns the periods of a level that have rows, oldest first. The caller holds mu.
func (h *History) periodsOf(level int) []period {
	var all []period
	for p, r := range h.periods {
		if p.window == level && r.size > 0 {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b period) int { return cmp.Compare(a.number, b.number) })
	return all
}

// dropOldest drops the oldest period of a level, which is cheap. If that would leave the level with little or
// nothing, it drops only half of that period. The caller holds mu.
func (h *History) dropOldest(level int) error {
	all := h.periodsOf(level)
	oldest := all[0]
	if _, can := h.store.(kv.Scanner); len(all) <= 2 && (can || h.store == nil) {
		if err := h.halve(oldest); err != nil {
			return err
		}
	} else {
		h.dropped[level] = (oldest.number + 1) * perPeriod * h.length(level)
	}
	for p, r := range h.periods {
		if p.window == level && (p.number+1)*perPeriod*h.length(level) <= h.dropped[level] {
			h.size -= r.size
			h.unsaved -= len(r.inMemory)
			delete(h.periods, p)
		}
	}
	if until := at(h.dropped[level]); until.After(time.Now()) {
		h.log.Warn("the history is too small for so many videos: it keeps no counts of these windows for a while",
			"window", time.Duration(h.length(level))*time.Millisecond, "until", until,
			"remedy", "raise COUNTER_GATEWAY_HISTORY_MIB")
	}
	return nil
}

// halve drops the older half of the windows that a period has, and at least one. The caller holds mu.
func (h *History) halve(p period) error {
	rows := make(map[likes.VideoID][]byte)
	first, last := byte(perPeriod-1), byte(0)
	err := h.scan(p, h.unsavedRows(p), func(id likes.VideoID, row []byte) {
		rows[id] = slices.Clone(row)
		eachCount(row, p.window, func(i byte, _ closedCount) { first, last = min(first, i), max(last, i) })
	})
	if err != nil {
		return err
	}
	keep := (first+last)/2 + 1
	if len(rows) == 0 {
		keep = perPeriod // the period's size is wrong; dropping it whole corrects that
	}
	if rows[Site], err = h.row(p, Site); err != nil {
		return err
	}
	for id, row := range rows {
		if after := keepFrom(row, p.window, keep); len(after) < len(row) {
			h.replace(p, id, row, slices.Clone(after))
		}
	}
	h.dropped[p.window] = max(h.dropped[p.window], (p.number*perPeriod+int64(keep))*h.length(p.window))
	return nil
}
