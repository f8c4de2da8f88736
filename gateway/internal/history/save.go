package history

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"time"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// State describes the rows of a history in a store.
type State struct {
	Filled        int64                     `json:"filled,omitempty"` // format 1 has this one instant for all topics
	FilledByTopic [len(likes.Windows)]int64 `json:"filled_by_topic"`
	Done          bool                      `json:"done"` // no older counts will be read from Kafka
	Dropped       [levels]int64             `json:"dropped"`
	Lost          [levels]int64             `json:"lost"`
	Periods       []savedPeriod             `json:"periods"`
	// Site says that the rows of the [Site] are current. If a saved state lacks it, they are summed again.
	Site bool `json:"site,omitempty"`
	// SiteHours is the instant since which all hours of the [Site] are kept and right, in Unix milliseconds. If a
	// saved state lacks it, they are trusted only as far back as the hours of the videos.
	SiteHours *int64 `json:"site_hours,omitempty"`
	// Seam is where the history has changed from one fleet's topics to another's. An old state may lack it.
	Seam Seam `json:"seam,omitzero"`
	// Began is when this history was begun, in Unix milliseconds. It tells copies of different histories apart.
	Began int64 `json:"began,omitempty"`
}

type savedPeriod struct {
	Level  int   `json:"window"`
	Number int64 `json:"number"`
	Size   int   `json:"size"`
}

// Changed returns the rows that are only in memory, and a description of the history for the disk. It takes no lock,
// so the history must not change meanwhile.
func (h *History) Changed() ([]kv.Row, State) {
	s := State{FilledByTopic: h.filled, Done: h.done, Dropped: h.rows.dropped, Lost: h.sums.lost,
		Site: !h.sums.unsummed, Began: h.began, Seam: h.sums.seam}
	if h.rows.keepsSiteHours {
		s.SiteHours = new(h.sums.siteHours)
	}
	var changed []period
	for p, r := range h.rows.periods {
		s.Periods = append(s.Periods, savedPeriod{p.level, p.number, r.size})
		if len(r.inMemory) > 0 {
			changed = append(changed, p)
		}
	}
	slices.SortFunc(s.Periods, func(a, b savedPeriod) int { // so that the list compresses well
		return cmp.Or(cmp.Compare(a.Level, b.Level), cmp.Compare(a.Number, b.Number))
	})

	// Rows are cheaper to write in the order of their keys.
	slices.SortFunc(changed, func(a, b period) int { return bytes.Compare(a.prefix(), b.prefix()) })
	all := make([]kv.Row, 0, h.rows.unsaved)
	var site []kv.Row
	for _, p := range changed {
		rows := h.rows.periods[p].inMemory
		ids := slices.AppendSeq(make([]likes.VideoID, 0, len(rows)), maps.Keys(rows))
		slices.Sort(ids)
		for _, id := range ids {
			if row := (kv.Row{Key: p.key(id), Value: rows[id]}); id == Site {
				site = append(site, row)
			} else {
				all = append(all, row)
			}
		}
	}
	all = append(all, site...)
	return all, s
}

// Saved notes that the result of [History.Changed] is on the disk. The history must not have changed since.
func (h *History) Saved() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.rows.markSaved()
}

// ClearDropped deletes the rows of dropped periods from the store. The arguments describe the history at
// two saves; if no period was dropped between them, nothing is deleted. A crash may have undone an earlier
// deletion, so the deleted range always begins with period 0.
func (h *History) ClearDropped(before, now *State) error {
	for i := range levels {
		if before.Dropped[i] == now.Dropped[i] {
			continue
		}
		end := period{i, now.Dropped[i] / h.length(i) / perPeriod}
		if err := h.rows.disk.Clear(period{i, 0}.prefix(), end.prefix()); err != nil {
			return err
		}
		if h.rows.outlasts(end, Site) {
			continue
		}
		if err := h.rows.disk.Clear(period{i, 0}.key(Site), end.key(Site)); err != nil {
			return err
		}
	}
	return nil
}

// Successor returns a History with the settings of h, and the rows that a state describes on a disk. The disk may be
// nil if there are none.
func (h *History) Successor(disk kv.Store, s *State) *History {
	n := &History{scale: h.scale, bound: h.bound, log: h.log, version: h.version, erased: h.erased,
		retention: retentionOf(h.bound, kv.CapacityOf(disk)), done: s.Done,
		began: cmp.Or(s.Began, time.Now().UnixMilli())}
	for i := range n.filled {
		n.filled[i] = max(s.Filled, s.FilledByTopic[i])
	}
	n.rows = &cache{scale: n.scale, disk: disk, keepsSiteHours: n.retention.keepsSiteHours(), version: n.version,
		periods: make(map[period]*videoRows), dropped: s.Dropped}
	for _, saved := range s.Periods {
		p, r := period{saved.Level, saved.Number}, &videoRows{inMemory: make(map[likes.VideoID][]byte)}
		// The saved state does not say which ids have rows, so any id must be looked up.
		r.lastID = likes.VideoID([]byte{kv.EndOfKeys})
		n.rows.periods[p] = r
		n.rows.resize(p, r, saved.Size)
	}
	n.sums = summer{scale: n.scale, rows: n.rows, lost: s.Lost, unsummed: !s.Site && len(s.Periods) > 0,
		siteHours: *cmp.Or(s.SiteHours, &s.Dropped[hours]), seam: s.Seam}
	n.publish()
	return n
}

// MoveTo gives a disk to a history that has been only in memory. It returns a History on that disk, which must be
// empty. All rows of h count as unsaved there, so the next save writes them.
func (h *History) MoveTo(disk kv.Store) *History {
	_, state := h.Changed()
	n := h.Successor(disk, &state)
	n.closed.Store(h.closed.Load())
	for p, r := range h.rows.periods {
		n.rows.periods[p].inMemory = maps.Clone(r.inMemory)
		n.rows.unsaved += len(r.inMemory)
	}
	return n
}

// IsFull reports whether too many rows are unsaved. Like [History.Changed], it needs no lock.
func (h *History) IsFull() bool {
	return h.rows.disk != nil && h.rows.unsaved >= kv.MaxUnsaved
}

// Unsaved returns the number of rows that are only in memory. Like [History.Changed], it needs no lock.
func (h *History) Unsaved() int { return h.rows.unsaved }
