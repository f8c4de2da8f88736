package history

import (
	"cmp"

	"distributed-counter/gateway/internal/kv"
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
	// Site says that the rows of the [Site] are current. A release that does not keep them drops it when it saves.
	Site bool `json:"site,omitempty"`
	// SiteHours is the instant since which the hours of the [Site] are kept, in Unix milliseconds. Without it, they are
	// dropped with those of the videos. A release that does not keep them drops it when it saves.
	SiteHours *int64 `json:"site_hours,omitempty"`
	// Began is when this history was begun, in Unix milliseconds. It tells copies of different histories apart.
	Began int64 `json:"began,omitempty"`
}

type savedPeriod struct {
	Level  int   `json:"window"`
	Number int64 `json:"number"`
	Size   int   `json:"size"`
}

// Changed returns the rows that are only in memory, and a description of the history for the store. The caller writes
// both, and then calls [History.Saved]. Meanwhile, the history may change.
func (h *History) Changed() ([]kv.Row, State) {
	h.mu.Lock()
	s := State{FilledByTopic: h.filled, Done: h.done, Dropped: h.rows.dropped, Lost: h.sums.lost, Site: !h.sums.unsummed,
		Began: h.began}
	if h.rows.keepsSiteHours {
		s.SiteHours = new(h.sums.siteHours)
	}
	h.rows.saving = make(map[period]map[likes.VideoID][]byte)
	for p, r := range h.rows.periods {
		s.Periods = append(s.Periods, savedPeriod{p.level, p.number, r.size})
		if len(r.inMemory) > 0 {
			h.rows.saving[p], r.inMemory = r.inMemory, make(map[likes.VideoID][]byte)
		}
	}
	all := make([]kv.Row, 0, h.rows.unsaved)
	h.rows.unsaved = 0
	h.mu.Unlock()
	for p, videos := range h.rows.saving { // no lock is needed: only this goroutine replaces h.rows.saving
		for id, row := range videos {
			all = append(all, kv.Row{Key: p.key(id), Value: row})
		}
	}
	return all, s
}

// Saved must be called after each call of [History.Changed], which returns rows. If the caller has
// written these rows, the method drops them from memory. Otherwise it keeps them for the next save.
func (h *History) Saved(written bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for p, videos := range h.rows.saving {
		r := h.rows.periods[p]
		if written || r == nil { // r is nil if the period was dropped meanwhile
			continue
		}
		for id, row := range videos {
			if _, newer := r.inMemory[id]; !newer && !h.rows.isDropped(p, id) {
				r.inMemory[id] = row
				h.rows.unsaved++
			}
		}
	}
	h.rows.saving = nil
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

// Resume sets the history to the saved state s, so that it uses the rows that are already in the store.
func (h *History) Resume(s *State) {
	h.Clear()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.done, h.rows.dropped, h.sums.lost, h.began = s.Done, s.Dropped, s.Lost, cmp.Or(s.Began, h.began)
	h.sums.unsummed = !s.Site && len(s.Periods) > 0
	for i := range h.filled {
		h.filled[i] = max(s.Filled, s.FilledByTopic[i])
	}
	h.sums.siteHours = s.Dropped[hours]
	if s.SiteHours != nil {
		h.sums.siteHours = *s.SiteHours
	}
	for _, saved := range s.Periods {
		p, r := period{saved.Level, saved.Number}, &videoRows{inMemory: make(map[likes.VideoID][]byte)}
		h.rows.periods[p] = r
		h.rows.resize(p, r, saved.Size)
	}
}

// IsFull reports whether too many rows are unsaved. While that is the case, the
// feed saves them, and stops reading final counts from Kafka if it cannot.
func (h *History) IsFull() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.rows.disk != nil && h.rows.unsaved >= kv.MaxUnsaved
}
