package history

import (
	"github.com/bits-and-blooms/bloom/v3"

	"distributed-counter/likes"
)

// An index on the disk would make each final count dearer. The video's days cannot serve as one, since a minute may
// lack its longer windows.

// An erasure must find all rows of a video. Years of history have thousands of periods, and most videos have rows in
// few of them. So erasures give each period a Bloom filter of its videos, in memory, and skip the periods that lack the
// video. Making a filter takes a scan of the period, which these limits bound, in estimated bytes of rows.
const (
	// indexedAtOnce is how much one erasure may scan, since running counts wait meanwhile. Later erasures go on.
	indexedAtOnce = 4 << 20
	// largestIndexed is the size of the largest period that gets a filter. In a larger one, looking the video up is
	// cheaper than a scan, and the retention allows only few such periods: see mostPeriods.
	largestIndexed = 1 << 20
)

// periodsWith returns all periods in which a video has a row, in any order. It also returns those that have no filter
// yet, and the filters' false positives.
func (c *cache) periodsWith(id likes.VideoID) (found []period, err error) {
	budget := indexedAtOnce
	for p, r := range c.periods {
		if r.ids == nil && r.size <= min(budget, largestIndexed) {
			budget -= r.size
			if r.ids, err = c.filterOf(p); err != nil {
				return nil, err
			}
		}
		if r.ids == nil || r.ids.TestString(string(id)) {
			found = append(found, p)
		}
	}
	return found, nil
}

// filterOf returns a filter of the videos that have a row in a period.
func (c *cache) filterOf(p period) (*bloom.BloomFilter, error) {
	var all []likes.VideoID
	err := c.scan(p, c.unsavedRows(p), func(id likes.VideoID, _ []byte) { all = append(all, id) })
	if err != nil {
		return nil, err
	}
	ids := bloom.New(16*uint(len(all)), 3) // one in 200 is a false positive
	for _, id := range all {
		ids.AddString(string(id))
	}
	return ids, nil
}
