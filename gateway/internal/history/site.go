package history

import (
	"errors"
	"slices"

	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

// Site stands for all videos together. No video has this id. In each period, its row is the sum of all other rows,
// without totals. It changes by what they change, so it follows repeated records, erasures and dropped windows.
// Adding the rows up on request would read every video.
const Site likes.VideoID = ""

// tally is a decoded row of the [Site].
type tally [perPeriod]struct{ count, late, unlikes int64 }

// add adds the counts of a row, each multiplied by sign.
func (t *tally) add(level int, row []byte, sign int64) {
	eachCount(row, level, func(i byte, c closedCount) {
		s := &t[i%perPeriod]
		s.count += sign * int64(c.count)
		s.late += sign * int64(c.late)
		s.unlikes += sign * int64(c.unlikes)
	})
}

func (t *tally) row(level int) []byte {
	row := make([]byte, 0, 512)
	for i, s := range t {
		c := closedCount{count: uint64(s.count), late: uint64(s.late), unlikes: uint64(s.unlikes)}
		if c == (closedCount{}) {
			continue
		}
		if row = c.append(row, byte(i)); level > source {
			row = append(row, 0, 0) // a sum that names no parts
		}
	}
	return slices.Clone(row)
}

// changeSite applies the change of a video's row to the row of the [Site]. The caller holds mu.
func (h *History) changeSite(p period, before, after []byte) error {
	if h.unsummed {
		return nil
	}
	site, err := h.row(p, Site)
	if err != nil {
		return err
	}
	var t tally
	t.add(p.window, site, 1)
	t.add(p.window, before, -1)
	t.add(p.window, after, 1)
	h.replace(p, Site, site, t.row(p.window))
	return nil
}

// outlasts reports whether a row stays when its period is dropped, and so takes no room. Where days are kept, the hours
// of the [Site] are too: they are tiny, and give its days in other time zones.
func (h *History) outlasts(p period, id likes.VideoID) bool {
	return id == Site && p.window == hours && h.room.KeepsDays
}

// addToSiteHour follows a change of a video's day in an hour that only the [Site] still has. The caller holds mu.
func (h *History) addToSiteHour(hour int64, before, after closedCount) error {
	if before == after {
		return nil
	}
	asRow := func(c closedCount) []byte { return append(c.append(nil, byte(hour%perPeriod)), 0, 0) }
	err := h.changeSite(period{hours, hour / perPeriod}, asRow(before), asRow(after))
	if err != nil { // the day has changed, so another attempt would find nothing to add
		h.siteHours = max(h.siteHours, (hour+1)*h.length(hours))
	}
	return err
}

// giveUpSiteHours prepares the erasure of a video up to an instant. Where its hours are gone, they cannot be taken out
// of those of the [Site], which are then complete only after the video's last such day. The caller holds mu.
func (h *History) giveUpSiteHours(id likes.VideoID, until int64) error {
	day, gone := h.length(days), min(until, h.dropped[hours])
	if !h.room.KeepsDays || gone <= h.siteHours {
		return nil
	}
	return h.each(h.row, days, id, h.siteHours/day, (gone+day-1)/day, func(n int64, _ closedCount) {
		h.siteHours = min((n+1)*day, h.dropped[hours])
	})
}

// SumSite makes the rows of the [Site], if the store was last written by a release that does not keep them. If the
// store is no Scanner, reads of the Site fail instead.
func (h *History) SumSite() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.unsummed {
		return nil
	}
	h.log.Info("adding the site's history to the counts on disk")
	for p, r := range h.periods {
		var t tally
		size := 0 // the saved size may include an outdated row of the Site
		err := h.scan(p, h.unsavedRows(p), func(id likes.VideoID, row []byte) {
			t.add(p.window, row, 1)
			size += rowSize(id, row)
		})
		if errors.Is(err, kv.ErrNoScan) {
			return nil
		} else if err != nil {
			return err
		}
		h.resize(p, r, size)
		h.replace(p, Site, nil, t.row(p.window))
	}
	h.unsummed = false
	return nil
}
