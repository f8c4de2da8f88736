package history

import (
	"iter"
	"slices"
	"strings"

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

// eachListed calls the function 'use' with the row of each video of a list in a period, in the order of their ids. It
// may pass empty rows.
func (h *History) eachListed(p period, list Section, use func(likes.VideoID, []byte)) error {
	h.mu.Lock()
	exists := h.rows.periods[p] != nil
	h.mu.Unlock()
	if !exists { // as most periods of a sum since 1970
		return nil
	}
	for id := range list.IDs() {
		row, err := h.lookUp(p, id)
		if err != nil {
			return err
		}
		use(id, row)
	}
	return nil
}
