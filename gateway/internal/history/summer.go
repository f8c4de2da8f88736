package history

import (
	"bytes"
	"math"

	"distributed-counter/likes"
)

// summer changes the counts in a cache, and keeps all that is summed from them in step: the hours and days of each
// video, and the rows of the [Site]. It has no lock.
type summer struct {
	scale
	rows      *cache
	lost      [levels]int64 // sums that begin before this instant may lack counts; in ms
	siteHours int64         // as in State, if the cache keeps them
	unsummed  bool          // the rows of the Site are missing or outdated
	seam      Seam
}

// add sets a video's count in window n of a level of likes.Windows.
func (m *summer) add(level int, id likes.VideoID, n int64, c closedCount) error {
	if err := m.set(level, id, n, c); err != nil {
		return err
	}
	return m.sumPanes(id, n*m.length(level))
}

// set is like add, but leaves the longer windows in a seam alone. A count of the level 'source' goes into its hour and
// its day even if that level is dropped at its time.
func (m *summer) set(level int, id likes.VideoID, n int64, c closedCount) error {
	var old *closedCount
	if n*m.length(level) >= m.rows.dropped[level] {
		err := m.change(m.rows.nextRow, period{level, n / perPeriod}, id, func(row []byte) []byte {
			row, old = setCount(row, byte(n%perPeriod), &c)
			return row
		})
		if err != nil {
			return err
		}
	}
	if level == source && n >= 0 {
		return m.addToSums(id, n, c, old)
	}
	return nil
}

// change replaces the row of a video with the result of the function 'by'.
func (m *summer) change(read rowSource, p period, id likes.VideoID, by func(row []byte) []byte) error {
	before, err := read(p, id)
	if err != nil {
		return err
	}
	after := by(before)
	if bytes.Equal(before, after) {
		return nil
	}
	if err := m.changeSite(p, before, after); err != nil {
		return err
	}
	m.rows.replace(p, id, before, after)
	return nil
}

// addToSums adds the count of window n of the level 'source' to its hour and its day. See [sum.include] for 'old'.
func (m *summer) addToSums(id likes.VideoID, n int64, c closedCount, old *closedCount) error {
	if !HasSums(m.pane) {
		return nil
	}
	var before, after closedCount // after the loop, those of the day, which is the last level
	for level := hours; level < levels; level++ {
		parts := m.length(level) / m.length(source)
		if n/parts*m.length(level) < m.rows.dropped[level] {
			continue
		}
		err := m.change(m.rows.nextRow, period{level, n / parts / perPeriod}, id, func(row []byte) []byte {
			return changeSum(row, byte(n/parts%perPeriod), func(s *sum) {
				before = s.closedCount
				s.include(int(n%parts), c, old)
				after = s.closedCount
			})
		})
		if err != nil {
			return err
		}
	}
	hour := n * m.length(source) / m.length(hours)
	if m.rows.keepsSiteHours && hour*m.length(hours) < m.rows.dropped[hours] {
		return m.addToSiteHour(hour, before, after)
	}
	return nil
}

// erase deletes the counts of a video in windows that have ended by the given instant, in ms.
func (m *summer) erase(id likes.VideoID, until int64) error {
	periods, err := m.rows.periodsWith(id)
	if err != nil {
		return err
	}
	if err := m.eraseSiteHours(id, until, periods); err != nil {
		return err
	}
	// Usually a longer window has no count until it closes. In the seam it has one from its panes, which may include
	// erased ones. So erase the open longer windows too, and sum them again from the remaining panes at the end.
	longer := until
	if start := until - until%m.length(source); start < until && m.inSeam(start) {
		longer = start + m.length(source)
	}
	for _, p := range periods {
		end := longer
		if p.level == 0 {
			end = until
		}
		ended := end/m.length(p.level) - p.number*perPeriod // how many of the period's windows ended
		if ended <= 0 {
			continue
		}
		first := byte(min(ended, math.MaxUint8))
		err := m.change(m.rows.row, p, id, func(row []byte) []byte { return keepFrom(row, p.level, first) })
		if err != nil {
			return err
		}
	}
	for level := hours; level < levels && HasSums(m.pane) && until > 0; level++ {
		if err := m.eraseWithin(level, id, longer); err != nil {
			return err
		}
	}
	return m.sumPanes(id, until)
}

// eraseWithin removes the windows that have ended by an instant from the sum that contains this instant. A sum
// cannot be taken apart, so it is made again from its later windows. If the history has dropped one of them, the
// level is no longer complete.
func (m *summer) eraseWithin(level int, id likes.VideoID, until int64) error {
	n, parts := until/m.length(level), m.length(level)/m.length(source)
	first := int(until / m.length(source) % parts) // the first window that stays
	later := make(map[int]closedCount)
	err := eachWindow(m.rows.row, source, id, n*parts+int64(first), (n+1)*parts, func(window int64, c closedCount) {
		later[int(window%parts)] = c
	})
	if err != nil {
		return err
	}
	return m.change(m.rows.row, period{level, n / perPeriod}, id, func(row []byte) []byte {
		return changeSum(row, byte(n%perPeriod), func(s *sum) {
			if !s.keepFrom(first, later) {
				m.lost[level] = max(m.lost[level], (n+1)*m.length(level))
			}
		})
	})
}
