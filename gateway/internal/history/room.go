package history

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

// A history has one of two kinds of room.
//
// Within a fixed bound, all levels count. The shorter windows give way first, down to a twentieth of the bound, so that
// the present is still recorded. Only then are days dropped.
//
// In a folder that keeps days, these do not count, and are never dropped. The shorter windows share a sixteenth of the
// disk, or the bound if that is more. Hours go last of them, since time zones need them.
const (
	leastShare = 20
	diskShare  = 16
	// mostPeriods bounds the periods of a level in the room that the disk adds to the bound, since each save lists them
	// all. That is five days of minutes, and eleven months of hours.
	mostPeriods = 256
	// mostHalved is the size of the largest period of shorter windows that is halved, which loads all its rows.
	mostHalved = 64 << 20
	// warnAt is the [History.DaysRatio] at which the operator is told.
	warnAt = 0.8
)

// shares weighs the levels against each other, in percent of a bound.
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
		if h.room.KeepsDays {
			return math.MaxInt64
		}
		return int64(h.bound) / bytesPerCount * (h.length(days) / h.length(source))
	}
	all := 0.0
	for _, w := range likes.Windows {
		all += 1 / float64(w.Panes)
	}
	share := 1 / float64(likes.Windows[window].Panes) / all
	return int64(share * float64(h.bound) / bytesPerCount)
}

// DaysRatio returns how much of their room the days take. At 1, the oldest are dropped. It is 0 if none ever are.
func (h *History) DaysRatio() float64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.daysRatio()
}

func (h *History) daysRatio() float64 {
	if h.room.KeepsDays || h.bound == 0 {
		return 0
	}
	return float64(h.sizes[days]) / float64(h.bound-h.bound/leastShare)
}

// makeRoom drops old counts until the history is within its room. The caller holds mu.
func (h *History) makeRoom() error {
	if !h.warned && h.daysRatio() >= warnAt {
		h.warned = true
		h.log.Warn("the days of the history nearly fill its bound: the oldest will be dropped",
			"remedy", "raise COUNTER_GATEWAY_HISTORY_MIB, or remove it and give the gateway a COUNTER_GATEWAY_DIR")
	}
	for {
		level, over := h.levelToDrop()
		if !over {
			return nil
		}
		if err := h.dropOldest(level); err != nil {
			return err
		}
	}
}

// levelToDrop returns the level that must give way next, if any must. The caller holds mu.
func (h *History) levelToDrop() (level int, over bool) {
	windows := h.sizeBelow(hours)
	shorter := windows + h.sizes[hours]
	if !h.room.KeepsDays {
		if shorter > h.bound/leastShare {
			level = h.fullestBelow(days)
		} else {
			level = days
		}
		return level, shorter+h.sizes[days] > h.bound
	}
	bound := max(h.bound, int(h.room.DiskBytes/diskShare))
	keptFromHours := max(h.bound/100*(100-shares[hours]-shares[days]), bound/10)
	switch {
	case shorter > bound && windows <= keptFromHours:
		return hours, true
	case shorter > bound:
		return h.fullestBelow(hours), true
	case shorter > h.bound:
		level = slices.IndexFunc(h.counts[:days], func(periods int) bool { return periods > mostPeriods })
		return level, level >= 0
	}
	return 0, false
}

// sizeBelow returns the size of all levels before the given one.
func (h *History) sizeBelow(end int) (size int) {
	for _, s := range h.sizes[:end] {
		size += s
	}
	return size
}

// fullestBelow returns the level that exceeds its share most, among those before the given one.
func (h *History) fullestBelow(end int) (fullest int) {
	for level, size := range h.sizes[:end] {
		if int64(size)*int64(shares[fullest]) > int64(h.sizes[fullest])*int64(shares[level]) {
			fullest = level
		}
	}
	return fullest
}

// resize sets the size of a period's rows. The caller holds mu.
func (h *History) resize(p period, r *videoRows, size int) {
	size = max(size, 0) // releases differ in whether they count the row of the Site
	h.sizes[p.window] += size - r.size
	h.counts[p.window] += min(size, 1) - min(r.size, 1)
	r.size = size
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
	_, canScan := h.store.(kv.Scanner)
	canHalve := (canScan || h.store == nil) && (!h.room.KeepsDays || h.periods[oldest].size <= mostHalved)
	if len(all) <= 2 && canHalve {
		if err := h.halve(oldest); err != nil {
			return err
		}
	} else {
		h.dropped[level] = max(h.dropped[level], h.end(oldest))
	}
	for p, r := range h.periods {
		if p.window == level && h.end(p) <= h.dropped[level] {
			h.drop(p, r)
		}
	}
	if until := at(h.dropped[level]); until.After(time.Now()) {
		h.log.Warn("the history is too small for so many videos: it keeps no counts of these windows for a while",
			"window", time.Duration(h.length(level))*time.Millisecond, "until", until, "remedy", h.remedy())
	}
	return nil
}

func (h *History) remedy() string {
	if h.room.KeepsDays {
		return "move COUNTER_GATEWAY_DIR to a larger disk"
	}
	return "raise COUNTER_GATEWAY_HISTORY_MIB"
}

// end returns when a period ends, in ms.
func (h *History) end(p period) int64 { return (p.number + 1) * perPeriod * h.length(p.window) }

// drop forgets the rows of a period, except one that outlasts them. The caller holds mu.
func (h *History) drop(p period, r *videoRows) {
	h.resize(p, r, 0)
	h.unsaved -= len(r.inMemory)
	maps.DeleteFunc(r.inMemory, func(id likes.VideoID, _ []byte) bool { return !h.outlasts(p, id) })
	h.unsaved += len(r.inMemory)
	if !h.outlasts(p, Site) {
		delete(h.periods, p)
	}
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
	if !h.outlasts(p, Site) {
		if rows[Site], err = h.row(p, Site); err != nil {
			return err
		}
	}
	for id, row := range rows {
		if after := keepFrom(row, p.window, keep); len(after) < len(row) {
			h.replace(p, id, row, slices.Clone(after))
		}
	}
	h.dropped[p.window] = max(h.dropped[p.window], (p.number*perPeriod+int64(keep))*h.length(p.window))
	return nil
}
