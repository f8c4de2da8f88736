// Package history keeps the final counts of past windows, and their sums by hour and day, within the room that it has.
// It hides how they are encoded, and which are dropped to make room. Its caller reads Kafka, and writes the store.
package history

import (
	"bytes"
	"log/slog"
	"maps"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

// History keeps the final counts of closed windows. A row has the counts of one video in one period, which
// is a series of 32 windows of one length. When the rows exceed their room, old windows
// are dropped for all videos: see room.go.
//
// With a store, only the rows that have changed since the last save are in memory.
type History struct {
	bound int // bytes; 0: nothing is kept
	room  kv.Room
	pane  time.Duration
	store kv.Store // nil: everything stays in memory
	log   *slog.Logger

	version atomic.Uint64

	mu      sync.Mutex // guards the rest
	periods map[period]*videoRows
	saving  map[period]map[likes.VideoID][]byte // rows that are being written to the store; read-only
	sizes   [levels]int                         // estimated bytes of the rows, including those in the store
	counts  [levels]int                         // periods that have a size
	unsaved int                                 // rows in memory
	filled  [len(likes.Windows)]int64           // each topic's windows since this instant have been read; in ms
	done    bool                                // no older counts will be read, so the field 'filled' is final
	dropped [levels]int64                       // windows that begin before this instant were dropped; in ms
	lost    [levels]int64                       // sums that begin before this instant may lack counts; in ms

	siteHours int64 // as in State, if the room keeps days
	warned    bool  // about days that nearly fill the bound
	unsummed  bool  // the rows of the Site are missing or outdated
	began     int64 // as in State
}

// New returns an empty History that takes up to 'bound' bytes, or what the [kv.Room] of its store allows.
// Without a store, everything stays in memory.
func New(bound int, pane time.Duration, store kv.Store, log *slog.Logger) *History {
	return &History{
		bound: bound, room: kv.RoomOf(store), pane: pane, store: store, log: log, periods: make(map[period]*videoRows),
	}
}

// Version returns a number that grows with each change.
func (h *History) Version() uint64 { return h.version.Load() }

// videoRows are the rows of all videos in a period.
type videoRows struct {
	size     int // estimated bytes of these rows, including those in the store
	inMemory map[likes.VideoID][]byte
}

// length returns the length of a level's windows in milliseconds.
func (h *History) length(level int) int64 {
	switch level {
	case hours:
		return time.Hour.Milliseconds()
	case days:
		return 24 * time.Hour.Milliseconds()
	}
	return int64(likes.Windows[level].Panes) * h.pane.Milliseconds()
}

// Add adds a final count; window is an index of likes.Windows. Adding the same count twice has no effect.
func (h *History) Add(window int, f *likes.Final) error {
	if h.bound == 0 {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	n, c := f.Start.UnixMilli()/h.length(window), closedCount{f.Count, f.Late, f.Unlikes, f.Total}
	var old *closedCount
	if f.Start.UnixMilli() >= h.dropped[window] {
		err := h.change(period{window, n / perPeriod}, f.Video, func(row []byte) []byte {
			row, old = setCount(row, byte(n%perPeriod), &c)
			return row
		})
		if err != nil {
			return err
		}
	}
	if window == source && n >= 0 {
		if err := h.addToSums(f.Video, n, c, old); err != nil {
			return err
		}
	}
	return h.makeRoom()
}

// change replaces the row of a video with the result of the function 'by'. The caller holds mu.
func (h *History) change(p period, id likes.VideoID, by func(row []byte) []byte) error {
	before, err := h.row(p, id)
	if err != nil {
		return err
	}
	after := by(before)
	if bytes.Equal(before, after) {
		return nil
	}
	if err := h.changeSite(p, before, after); err != nil {
		return err
	}
	h.replace(p, id, before, after)
	return nil
}

// replace replaces the row 'before' of a video. The caller holds mu.
func (h *History) replace(p period, id likes.VideoID, before, after []byte) {
	if len(after) == 0 {
		after = nil // only nil deletes a row from the store
	}
	h.version.Add(1)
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
	if !h.outlasts(p, id) {
		h.resize(p, r, r.size+rowSize(id, after)-rowSize(id, before))
	}
}

// row returns the row of a video, or nothing if it has none. The caller holds mu.
func (h *History) row(p period, id likes.VideoID) ([]byte, error) {
	if row, known := h.known(p, id); known {
		return row, nil
	}
	return h.load(p, id)
}

// known returns the row of a video from memory. It reports false if the row has to be
// looked up in the store. The caller holds mu.
func (h *History) known(p period, id likes.VideoID) ([]byte, bool) {
	r := h.periods[p]
	if r == nil || h.isDropped(p, id) {
		return nil, true
	}
	if row, is := r.inMemory[id]; is || h.store == nil {
		return row, true
	}
	row, is := h.saving[p][id]
	return row, is
}

// isDropped reports whether a period that the history still knows has lost a video's row. The caller holds mu.
func (h *History) isDropped(p period, id likes.VideoID) bool {
	return h.end(p) <= h.dropped[p.window] && !h.outlasts(p, id)
}

// load returns the row of a video in the store, or nothing if it has none.
func (h *History) load(p period, id likes.VideoID) ([]byte, error) {
	row, err := h.store.Get(p.key(id))
	if err != nil {
		return nil, &kv.Error{Err: err}
	}
	return row, nil
}

// lookUp is like [History.row], for callers that do not hold mu.
func (h *History) lookUp(p period, id likes.VideoID) ([]byte, error) {
	h.mu.Lock()
	row, known := h.known(p, id)
	unsummed := h.unsummed
	h.mu.Unlock()
	if id == Site && unsummed {
		return nil, &kv.Error{Err: kv.ErrNoScan}
	}
	if known {
		return row, nil
	}
	return h.load(p, id) // without holding mu, or the feed and all viewers would wait for the disk
}

// rowSource returns the row of a video, or nothing if it has none.
type rowSource func(period, likes.VideoID) ([]byte, error)

// each calls the function 'use' with each count of a video in the windows [begin, end), oldest first. Windows are
// numbered from the Unix epoch.
func (h *History) each(rows rowSource, level int, id likes.VideoID, begin, end int64,
	use func(n int64, c closedCount),
) error {
	for p := (period{level, begin / perPeriod}); p.number*perPeriod < end; p.number++ {
		row, err := rows(p, id)
		if err != nil {
			return err
		}
		p.each(row, begin, end, use)
	}
	return nil
}

// unsavedRows returns the rows of a period that are in memory, or nil if there is no such period. The caller holds mu.
func (h *History) unsavedRows(p period) map[likes.VideoID][]byte {
	r := h.periods[p]
	if r == nil || h.isDropped(p, anyVideo) {
		return nil
	}
	rows := make(map[likes.VideoID][]byte, len(h.saving[p])+len(r.inMemory))
	maps.Copy(rows, h.saving[p])
	maps.Copy(rows, r.inMemory)
	return rows
}

// scan calls the function 'use' with each video's row in a period, given the result of [History.unsavedRows]. A row
// is valid only during the call.
func (h *History) scan(p period, unsaved map[likes.VideoID][]byte, use func(likes.VideoID, []byte)) error {
	for id, row := range unsaved {
		if len(row) > 0 && id != Site {
			use(id, row)
		}
	}
	if unsaved == nil || h.store == nil {
		return nil
	}
	return h.scanSaved(p, func(id likes.VideoID, row []byte) {
		if _, newer := unsaved[id]; !newer {
			use(id, row)
		}
	})
}

// scanSaved calls the function 'use' with each video's row that the store has of a period.
func (h *History) scanSaved(p period, use func(likes.VideoID, []byte)) error {
	prefix := p.prefix()
	return kv.Scan(h.store, prefix, period{p.window, p.number + 1}.prefix(), func(key, row []byte) {
		use(likes.VideoID(key[len(prefix):]), row)
	})
}

// since returns the instant from which on no window of a level lacks a count of a video, in ms. The caller holds mu.
func (h *History) since(level int, id likes.VideoID) int64 {
	dropped := h.dropped[level]
	if h.outlasts(period{window: level}, id) {
		dropped = h.siteHours
	}
	return max(h.filled[min(level, source)], dropped, h.lost[level])
}

// Erase deletes the counts of a video in windows that have ended by the given instant.
func (h *History) Erase(id likes.VideoID, until time.Time) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.giveUpSiteHours(id, until.UnixMilli()); err != nil {
		return err
	}
	for p := range h.periods {
		ended := until.UnixMilli()/h.length(p.window) - p.number*perPeriod // how many of the period's windows ended
		if ended <= 0 {
			continue
		}
		first := byte(min(ended, math.MaxUint8))
		if err := h.change(p, id, func(row []byte) []byte { return keepFrom(row, p.window, first) }); err != nil {
			return err
		}
	}
	for level := hours; level < levels && HasSums(h.pane) && until.UnixMilli() > 0; level++ {
		if err := h.eraseWithin(level, id, until.UnixMilli()); err != nil {
			return err
		}
	}
	return nil
}

// Bytes returns the estimated size.
func (h *History) Bytes() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.sizeBelow(levels)
}

// SetFilled sets the instants since which the counts of each window length have been read.
// The argument 'done' is true if no older counts will be read.
func (h *History) SetFilled(since [len(likes.Windows)]time.Time, done bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i := range since {
		h.filled[i] = since[i].UnixMilli()
	}
	h.done = done
	h.version.Add(1)
}

// Clear drops everything in memory, as if nothing had ever been there.
func (h *History) Clear() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.periods, h.sizes, h.counts = make(map[period]*videoRows), [levels]int{}, [levels]int{}
	h.unsaved, h.unsummed, h.siteHours = 0, false, 0
	h.filled, h.done, h.dropped, h.lost = [len(likes.Windows)]int64{}, false, [levels]int64{}, [levels]int64{}
	h.began = time.Now().UnixMilli()
	h.version.Add(1)
}
