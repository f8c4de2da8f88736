package feed

import (
	"cmp"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"distributed-counter/likes"
)

// MaxHistory is the maximum number of windows in a History: a day of minutes, and one hour more.
const MaxHistory = 1500

// History holds the final counts of a video in the closed windows of one length.
type History struct {
	// From and To delimit the requested time range, extended to whole windows.
	From, To time.Time
	// CompleteSince is the start of a window. From that window on, no count is
	// missing. Older counts may be missing because Kafka no longer has them, because
	// the feed has dropped them to make room, or because it has not read them yet.
	CompleteSince time.Time
	// Counts holds the windows with likes or unlikes, oldest first.
	Counts []likes.Final
}

// History returns the final counts of a video in the windows that overlap [from, to). This time
// range must not contain more than MaxHistory windows. History returns any error from the store.
func (f *Feed) History(window int, id likes.VideoID, from, to time.Time) (History, error) {
	first := empty(window, from, f.cfg.Pane)
	last := empty(window, to.Add(-time.Millisecond), f.cfg.Pane)
	h := History{From: first.Start, To: last.End, CompleteSince: f.history.completeSince(window)}
	length := first.End.Sub(first.Start).Milliseconds()
	err := f.history.read(window, id, first.Start.UnixMilli()/length, last.End.UnixMilli()/length,
		func(n int64, c closedCount) {
			h.Counts = append(h.Counts, likes.Final{Type: likes.Windows[window].Name, Video: id, Count: c.count,
				Start: at(n * length), End: at((n + 1) * length), Late: c.late, Total: c.total, Unlikes: c.unlikes})
		})
	return h, err
}

// history keeps the final counts of closed windows. A row has the counts of one video in one period, which
// is a series of 32 windows of one length. When the size of all rows exceeds the field 'bound', the rows of
// the oldest period are dropped for all videos.
//
// With a store, only the rows that have changed since the last save are in memory.
type history struct {
	bound int // bytes; 0: nothing is kept
	pane  time.Duration
	store Store // nil: everything stays in memory
	log   *slog.Logger

	mu      sync.Mutex // guards the rest
	periods map[period]*videoRows
	saving  map[period]map[likes.VideoID][]byte // rows that are being written to the store; read-only
	size    int                                 // estimated bytes of all rows, including those in the store
	unsaved int                                 // rows in memory
	filled  int64                               // the counts of all windows since this instant have been read, in ms
	done    bool                                // no older counts will be read, so the field 'filled' is final
	dropped [len(likes.Windows)]int64           // windows that begin before this instant were dropped; in ms
}

// videoRows are the rows of all videos in a period.
type videoRows struct {
	size     int // estimated bytes of these rows, including those in the store
	inMemory map[likes.VideoID][]byte
}

// length returns the length of a window in milliseconds.
func (h *history) length(window int) int64 {
	return int64(likes.Windows[window].Panes) * h.pane.Milliseconds()
}

// add adds a final count; window is an index of likes.Windows. Adding the same count twice has no effect.
func (h *history) add(window int, f *likes.Final) error {
	if h.bound == 0 {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if f.Start.UnixMilli() < h.dropped[window] {
		return nil
	}
	n := f.Start.UnixMilli() / h.length(window)
	err := h.change(period{window, n / perPeriod}, f.Video, func(row []byte) []byte {
		return setCount(row, byte(n%perPeriod), &closedCount{f.Count, f.Late, f.Unlikes, f.Total})
	})
	for h.size > h.bound && err == nil {
		h.dropOldest()
	}
	return err
}

// change replaces the row of a video with the result of the function 'by'. The caller holds mu.
func (h *history) change(p period, id likes.VideoID, by func(row []byte) []byte) error {
	before, err := h.row(p, id)
	if err != nil {
		return err
	}
	after := by(before)
	if len(before)+len(after) == 0 {
		return nil
	}
	r := h.periods[p]
	if r == nil {
		r = &videoRows{inMemory: make(map[likes.VideoID][]byte)}
		h.periods[p] = r
	}
	if _, is := r.inMemory[id]; !is {
		h.unsaved++
	}
	if r.inMemory[id] = after; len(after) == 0 && h.store == nil {
		delete(r.inMemory, id)
	}
	grown := rowSize(id, after) - rowSize(id, before)
	r.size += grown
	h.size += grown
	return nil
}

// row returns the row of a video, or nothing if it has none. The caller holds mu.
func (h *history) row(p period, id likes.VideoID) ([]byte, error) {
	if row, known := h.known(p, id); known {
		return row, nil
	}
	return h.load(p, id)
}

// known returns the row of a video from memory. It reports false if the row has to be
// looked up in the store. The caller holds mu.
func (h *history) known(p period, id likes.VideoID) ([]byte, bool) {
	r := h.periods[p]
	if r == nil {
		return nil, true
	}
	if row, is := r.inMemory[id]; is || h.store == nil {
		return row, true
	}
	row, is := h.saving[p][id]
	return row, is
}

// load returns the row of a video in the store, or nothing if it has none.
func (h *history) load(p period, id likes.VideoID) ([]byte, error) {
	row, err := h.store.Get(p.key(id))
	if err != nil {
		return nil, &storeError{err}
	}
	return row, nil
}

// dropOldest drops the period that began first. The caller holds mu.
func (h *history) dropOldest() {
	begin := func(p period) int64 { return p.number * perPeriod * h.length(p.window) }
	oldest := slices.MinFunc(slices.Collect(maps.Keys(h.periods)), func(a, b period) int {
		return cmp.Or(cmp.Compare(begin(a), begin(b)), cmp.Compare(a.window, b.window))
	})
	r := h.periods[oldest]
	h.size -= r.size
	h.unsaved -= len(r.inMemory)
	delete(h.periods, oldest)
	h.dropped[oldest.window] = begin(period{oldest.window, oldest.number + 1})
	if until := at(h.dropped[oldest.window]); until.After(time.Now()) {
		h.log.Warn("the history is too small for so many videos: it keeps no counts of these windows for a while",
			"window", likes.Windows[oldest.window].Name, "until", until,
			"remedy", "raise COUNTER_GATEWAY_HISTORY_MIB")
	}
}

// read calls the function 'use' with each count of a video in the windows [begin,
// end), oldest first. Windows are numbered from the Unix epoch.
func (h *history) read(window int, id likes.VideoID, begin, end int64, use func(n int64, c closedCount)) error {
	for p := (period{window, begin / perPeriod}); p.number*perPeriod < end; p.number++ {
		h.mu.Lock()
		row, known := h.known(p, id)
		h.mu.Unlock()
		if !known { // load without holding mu, or the feed and all viewers would wait for the disk
			var err error
			if row, err = h.load(p, id); err != nil {
				return err
			}
		}
		eachCount(row, func(i byte, c closedCount) {
			if n := p.number*perPeriod + int64(i); n >= begin && n < end {
				use(n, c)
			}
		})
	}
	return nil
}

// completeSince returns the instant at which the complete part of the history begins.
func (h *history) completeSince(window int) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	since := at(max(h.filled, h.dropped[window]))
	if w := empty(window, since, h.pane); w.Start.Before(since) {
		return w.End
	}
	return since
}

// erase deletes the counts of a video in windows that have ended by the given instant.
func (h *history) erase(id likes.VideoID, until time.Time) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for p := range h.periods {
		ended := until.UnixMilli()/h.length(p.window) - p.number*perPeriod // how many of the period's windows ended
		if ended <= 0 {
			continue
		}
		err := h.change(p, id, func(row []byte) []byte { return keepFrom(row, byte(min(ended, math.MaxUint8))) })
		if err != nil {
			return err
		}
	}
	return nil
}

// bytes returns the estimated size.
func (h *history) bytes() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.size
}

// setFilled sets the instant since which the counts of all window lengths have been read.
// The argument 'done' is true if no older counts will be read.
func (h *history) setFilled(since time.Time, done bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.filled, h.done = since.UnixMilli(), done
}

// clear drops everything in memory, as if nothing had ever been there.
func (h *history) clear() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.periods, h.size, h.unsaved = make(map[period]*videoRows), 0, 0
	h.filled, h.done, h.dropped = 0, false, [len(likes.Windows)]int64{}
}
