package feed

import (
	"strings"

	"distributed-counter/likes"
)

// hotPerShard is the size of a [hot]. All shards together have 16,384 rows, which take at most 8 MiB.
const hotPerShard = 16

// hot holds copies of the rows that were last read from the store, including those that it lacks. A new one
// replaces the oldest, which is soon back if its video is popular.
// A change of a row drops its copy, so none is outdated.
type hot struct {
	tags   [hotPerShard]uint16 // a part of each id's hash, so that a search reads only the row that it finds
	rows   [hotPerShard]*hotRow
	oldest int
}

type hotRow struct {
	id likes.VideoID
	values
}

func hotTag(hash uint64) uint16 { return uint16(hash / shards) }

// index returns the index of a video's row, or -1.
func (h *hot) index(hash uint64, id likes.VideoID) int {
	for i, tag := range h.tags {
		if tag == hotTag(hash) && h.rows[i] != nil && h.rows[i].id == id {
			return i
		}
	}
	return -1
}

func (h *hot) add(hash uint64, id likes.VideoID, v *values) {
	id = likes.VideoID(strings.Clone(string(id))) // it may be a part of a long request
	h.tags[h.oldest], h.rows[h.oldest] = hotTag(hash), &hotRow{id, *v}
	h.oldest = (h.oldest + 1) % hotPerShard
}

func (h *hot) remove(hash uint64, id likes.VideoID) {
	if i := h.index(hash, id); i >= 0 {
		h.rows[i] = nil
	}
}
