// Package history keeps the final counts of past windows, and their sums by hour and day, within the space that it has.
// It hides how they are encoded, and which are dropped. Its caller reads Kafka, and writes the disk.
//
// The package uses these words:
//
//   - A level is a length of window. With the default pane, the levels are 1, 5 and 10 minutes, which the fleet
//     publishes, and UTC hours and days, which are summed here from the 10-minute counts.
//   - A period is a run of 32 windows of one level. Old counts are dropped by period, which on disk is one range of
//     keys.
//   - A row has the counts of one video in one period. It is the unit that is read and written.
//   - The [Site] is a made-up video whose rows have the sums of all others.
//   - A section is all videos whose ids have some prefix, or those of a list. Its rows are not stored, but summed
//     on request.
//
// A [History] is a lock around three parts: a cache of rows, a summer that keeps the sums in step with the counts, and
// a retention that decides what to drop. Instants of type int64 are Unix milliseconds.
package history

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// History keeps the final counts of closed windows. One goroutine changes and saves it, and any may read it.
type History struct {
	scale
	bound     int // bytes; 0: nothing is kept
	retention retention
	log       *slog.Logger
	version   *atomic.Uint64                // shared with successors, so that it never falls
	erased    *atomic.Uint64                // see LastErasure; shared likewise
	closed    atomic.Int64                  // as last given to Settle, in ms; 0 before that
	extent    atomic.Pointer[[levels]int64] // since when each level is complete; lets Settle work without mu

	mu     sync.Mutex // guards the rest
	rows   *cache
	sums   summer
	filled [len(likes.Windows)]int64 // each topic's windows since this instant have been read; in ms
	done   bool                      // no older counts will be read
	warned bool                      // the log has said that the days nearly fill the bound
	began  int64                     // as in State

	sections map[sectionKey]sectionRow
}

// New returns an empty History that takes up to 'bound' bytes, or what the capacity of its disk allows. Without a disk,
// everything stays in memory.
func New(bound int, pane time.Duration, disk kv.Store, log *slog.Logger) *History {
	first := &History{scale: scale{pane}, bound: bound, log: log,
		version: new(atomic.Uint64), erased: new(atomic.Uint64)}
	return first.Successor(disk, new(State))
}

// Touch raises the version without a change of counts, so that cached results are computed again. That is needed when
// this history takes the place of another.
func (h *History) Touch() { h.erased.Store(h.version.Add(1)) }

// LastErasure returns the version after the last erasure or [History.Touch]. A sum from an earlier version may include
// likes that are gone.
func (h *History) LastErasure() uint64 { return h.erased.Load() }

// Version returns a number that grows with each change.
func (h *History) Version() uint64 { return h.version.Load() }

// change calls a function that changes the history, with mu held, and then updates the extent.
func (h *History) change(by func() error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	defer h.publish()
	return by()
}

// publish updates the extent, and raises the version if it has moved, since answers say from when on they are complete.
// The caller holds mu.
func (h *History) publish() {
	var since [levels]int64
	for level := range since {
		since[level] = h.since(level, anyVideo)
	}
	if old := h.extent.Load(); old == nil || *old != since {
		h.extent.Store(new(since))
		h.version.Add(1)
	}
}

// Add adds a final count; window is an index of likes.Windows. Adding the same count twice has no effect.
func (h *History) Add(window int, f *likes.Final) error {
	if h.bound == 0 {
		return nil
	}
	n, c := f.Start.UnixMilli()/h.length(window), closedCount{f.Count, f.Late, f.Unlikes, f.Total}
	return h.change(func() error {
		if err := h.sums.add(window, f.Video, n, c); err != nil {
			return err
		}
		return h.evict()
	})
}

// Erase deletes the counts of a video in windows that have ended by the given instant.
func (h *History) Erase(id likes.VideoID, until time.Time) error {
	return h.change(func() error {
		before := h.Version()
		err := h.sums.erase(id, until.UnixMilli())
		if after := h.Version(); after != before {
			h.erased.Store(after)
		}
		return err
	})
}

// warnAt is the [History.DaysRatio] at which the log warns, early enough to raise the bound before days are dropped.
const warnAt = 0.8

// evict drops the oldest counts of the levels that the retention names, until the history fits. The caller holds mu.
func (h *History) evict() error {
	if !h.warned && h.retention.daysRatio(&h.rows.usage) >= warnAt {
		h.warned = true
		h.log.Warn("the days of the history nearly fill its bound: the oldest will be dropped",
			"remedy", "raise COUNTER_GATEWAY_HISTORY_MIB, or remove it and give the gateway a COUNTER_GATEWAY_DIR")
	}
	for {
		level, over := h.retention.levelToDrop(&h.rows.usage)
		if !over {
			return nil
		}
		if err := h.rows.dropOldest(level, h.retention.mostHalved()); err != nil {
			return err
		}
		if until := at(h.rows.dropped[level]); until.After(time.Now()) {
			h.log.Warn("the history is too small for so many videos: it keeps no counts of these windows for a while",
				"window", time.Duration(h.length(level))*time.Millisecond, "until", until,
				"remedy", h.retention.remedy())
		}
	}
}

// MostCounts estimates how many final counts of one window length are worth reading from Kafka into a new history.
// Shorter windows are more numerous, so they get a proportionally larger share of the space. The longest windows are an
// exception: days are summed from them, so they are needed for as many days as fit.
func (h *History) MostCounts(window int) int64 {
	if window == source && HasSums(h.pane) {
		return h.retention.sourceCounts(h.length(days) / h.length(source))
	}
	all := 0.0
	for _, w := range likes.Windows {
		all += 1 / float64(w.Panes)
	}
	share := 1 / float64(likes.Windows[window].Panes) / all
	return int64(share * float64(h.bound) / bytesPerCount)
}

// DaysRatio returns how much of their space the days take. At 1, the oldest are dropped. It is 0 if none ever are.
func (h *History) DaysRatio() float64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.retention.daysRatio(&h.rows.usage)
}

// Bytes returns the estimated size.
func (h *History) Bytes() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.rows.sizeBelow(levels)
}

// SetFilled notes since when the counts of each window length have been read, in ms, and that no older ones will be.
func (h *History) SetFilled(since [len(likes.Windows)]int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.filled, h.done = since, true
	h.publish()
}

// LacksBefore notes that counts of one window length may be missing before an instant.
func (h *History) LacksBefore(window int, t time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.filled[window] = max(h.filled[window], t.UnixMilli())
	h.publish()
}
