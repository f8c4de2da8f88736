package history

import (
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

// Section selects videos by the beginning of their ids, by a list, or by both. The zero Section has all videos.
// Sections that were given the same videos are equal, so that they can share a cached result.
type Section struct {
	Prefix string
	list   string // a separator, and then the sorted ids, each followed by one; "" without a list
}

// separator is in no id.
const separator = "\x00"

// Listing returns the Section of some videos, or of none.
func Listing(ids []likes.VideoID) Section {
	var list strings.Builder
	list.WriteString(separator)
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		list.WriteString(string(id))
		list.WriteString(separator)
	}
	return Section{list: list.String()}
}

// IsAll reports whether the section has all videos.
func (s Section) IsAll() bool { return s == Section{} }

// IsList reports whether [Listing] has made the section.
func (s Section) IsList() bool { return s.list != "" }

// Len returns the number of videos in a list.
func (s Section) Len() int { return max(strings.Count(s.list, separator)-1, 0) }

// Size returns the bytes that the section takes in memory.
func (s Section) Size() int { return len(s.Prefix) + len(s.list) }

// IDs yields the videos of a list that have the prefix, in order.
func (s Section) IDs() iter.Seq[likes.VideoID] {
	return func(yield func(likes.VideoID) bool) {
		for id := range strings.SplitSeq(s.list, separator) {
			if id != "" && strings.HasPrefix(id, s.Prefix) && !yield(likes.VideoID(id)) {
				return
			}
		}
	}
}

// ListChart is like [History.SectionChart], for the hours or days of a list. It also returns the sum of each video that
// has counts in the chart, in the order of their ids.
func (h *History) ListChart(ctx context.Context, list Section, c Chart, now time.Time) (Series, []likes.Final, error) {
	var chart Series
	bounds := c.bounds()
	scan, err := h.scanList(ctx, list, now, func(stock *calendar.Stock) (covers []calendar.Cover) {
		chart, covers = divide(stock, c.zoneOfDays(), bounds)
		return covers
	})
	if err != nil {
		return Series{}, nil, err
	}
	for i, sum := range scan.sums {
		sum.total = 0
		chart.add(anyVideo, scan.covers[i], sum)
	}
	return chart, scan.finals(chart.From.UnixMilli(), chart.To.UnixMilli()), nil
}

// listSum returns the sum of the selected list, and that of each of its videos that has counts.
func (h *History) listSum(ctx context.Context, s Selection, now time.Time) (Sum, []likes.Final, error) {
	scan, err := h.scanList(ctx, s.Section, now, func(stock *calendar.Stock) []calendar.Cover {
		return []calendar.Cover{s.cover(stock)}
	})
	if err != nil {
		return Sum{}, nil, err
	}
	cover := scan.covers[0]
	return scan.sums[0].within(cover), scan.finals(cover.From, cover.To), nil
}

// pick is the [picker] of the history. It may pass empty rows.
func (h *History) pick(p period, ids []likes.VideoID, use func(i int, row []byte)) error {
	if len(ids) == 0 {
		return nil
	}
	unsaved, exists := h.unsavedOf(p, ids)
	for i, row := range unsaved {
		use(i, row)
	}
	if !exists || h.rows.disk == nil {
		return nil
	}
	return h.rows.disk.Pick(p.prefix(), ids, func(i int, row []byte) {
		if _, newer := unsaved[i]; !newer {
			use(i, row)
		}
	})
}

// unsavedOf returns the rows in memory that some videos have in a period, by the indexes of their ids.
func (h *History) unsavedOf(p period, ids []likes.VideoID) (rows map[int][]byte, periodExists bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := h.rows.periods[p]
	if r == nil || h.rows.isDropped(p, anyVideo) {
		return nil, false
	}
	rows = make(map[int][]byte)
	for i, id := range ids {
		if row, is := r.inMemory[id]; is {
			rows[i] = row
		}
	}
	return rows, true
}
