package history

import (
	"context"
	"slices"
	"time"

	"distributed-counter/likes"
)

// SectionSum is like [History.SumIn], for all videos of the selection's section together.
func (h *History) SectionSum(ctx context.Context, s Selection, now time.Time) (Sum, error) {
	if s.IsList() {
		all, _, err := h.listSum(ctx, s, now)
		return all, err
	}
	return h.sumOf(h.section(ctx, s.Section), anyVideo, s, now)
}

// SectionChart is like [History.Chart], for all videos of a section together. The counts have no totals, and their ids
// mean nothing.
func (h *History) SectionChart(ctx context.Context, s Section, c Chart, now time.Time) (Series, error) {
	if s.IsList() && c.Unit != 0 {
		chart, _, err := h.ListChart(ctx, s, c, now)
		return chart, err
	}
	return h.chartOf(h.section(ctx, s), anyVideo, c, now)
}

// mostSectionRows bounds the rows of sections in memory. Each takes a few hundred bytes.
const mostSectionRows = 8192

type sectionKey struct {
	prefix string
	period period
}

// sectionRow is the sum of a section's rows in a period, encoded like a row of the [Site]. It is kept so that a sum and
// its chart share their scans, and so that today's likes do not cause a scan of the whole year.
type sectionRow struct {
	row     []byte
	version uint64 // that of the period before the scan; the row is right while the period has it
}

// section returns the rows of a made-up video that has the likes of all videos of a section.
func (h *History) section(ctx context.Context, of Section) rowSource {
	ids := slices.Collect(of.IDs())
	return func(p period, _ likes.VideoID) ([]byte, error) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		var t tally
		if of.IsList() { // needs no scan, so its rows are not kept
			err := h.pick(p, ids, func(_ int, row []byte) { t.add(p.level, row, 1) })
			return t.row(p.level), err
		}
		key := sectionKey{of.Prefix, p}
		s, unsaved, known := h.knownSection(key)
		if known {
			return s.row, nil
		}
		add := func(_ likes.VideoID, row []byte) { t.add(p.level, row, 1) }
		if err := h.rows.scanWithPrefix(p, of.Prefix, unsaved, add); err != nil {
			return nil, err
		}
		s.row = t.row(p.level)
		h.keepSection(key, s)
		return s.row, nil
	}
}

// knownSection returns the row of a section, if that is known. Otherwise the period needs a scan, for which it returns
// the version and the section's unsaved rows.
func (h *History) knownSection(key sectionKey) (_ sectionRow, unsaved map[likes.VideoID][]byte, known bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	rows := h.rows.periods[key.period]
	if rows == nil || h.rows.isDropped(key.period, anyVideo) {
		return sectionRow{}, nil, true
	}
	if s, kept := h.sections[key]; kept && s.version == rows.version {
		return s, nil, true
	}
	return sectionRow{version: rows.version}, h.rows.unsavedWithPrefix(key.period, key.prefix), false
}

func (h *History) keepSection(key sectionKey, s sectionRow) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.sections == nil || len(h.sections) >= mostSectionRows {
		h.sections = make(map[sectionKey]sectionRow)
	}
	h.sections[key] = s
}
