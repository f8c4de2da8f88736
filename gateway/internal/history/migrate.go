package history

import (
	"cmp"

	"distributed-counter/likes"
)

// sumOldRows makes the hours and days of a store of format 1, which has none.
func (m *summer) sumOldRows() error {
	m.lost[hours], m.lost[days] = m.rows.dropped[source], m.rows.dropped[source]
	for _, p := range m.rows.periodsOf(source) {
		var failed error
		err := m.rows.scan(p, m.rows.unsavedRows(p), func(id likes.VideoID, row []byte) {
			eachCount(row, source, func(i byte, c closedCount) {
				if failed == nil {
					failed = m.addToSums(id, p.number*perPeriod+int64(i), c, nil)
				}
			})
		})
		if err = cmp.Or(err, failed); err != nil {
			return err
		}
	}
	return nil
}

// sumSite makes the rows of the [Site], if the saved state says that they are missing or outdated. That takes a scan.
func (m *summer) sumSite() error {
	for p, r := range m.rows.periods {
		var t tally
		size := 0 // the saved size may include an outdated row of the Site
		err := m.rows.scan(p, m.rows.unsavedRows(p), func(id likes.VideoID, row []byte) {
			t.add(p.level, row, 1)
			size += rowSize(id, row)
		})
		if err != nil {
			return err
		}
		m.rows.resize(p, r, size)
		m.rows.replace(p, Site, nil, t.row(p.level))
	}
	m.unsummed = false
	return nil
}

// SumOldRows adds the hours and days to a store of format 1.
func (h *History) SumOldRows() error {
	return h.change(func() error { return cmp.Or(h.sums.sumOldRows(), h.evict()) })
}

// SumSite adds the rows of the [Site] to a store that lacks them.
func (h *History) SumSite() error {
	if !h.sums.unsummed {
		return nil
	}
	h.log.Info("adding the site's history to the counts on disk")
	return h.change(h.sums.sumSite)
}
