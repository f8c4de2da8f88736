package window_test

import (
	"maps"
	"slices"
	"strings"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// shelf is the simplest store that a counter can read from: a map of videos. It computes the rows of a pane from that
// map on each read.
type shelf struct {
	videos   map[string]window.Video
	position *window.Position // nil before the first put
	next     int              // changelog offset
}

func newShelf() *shelf { return &shelf{videos: map[string]window.Video{}} }

// put stores the videos of a chunk together with its position.
func (s *shelf) put(chunk *window.Chunk) {
	for _, p := range chunk.Panes {
		for _, v := range p.Values {
			s.videos[strings.Clone(v.ID)] = v.Video
		}
	}
	s.position = &chunk.Position
}

func (s *shelf) Videos(ids []string, videos []window.Video) error {
	for i, id := range ids {
		videos[i] = s.videos[id]
	}
	return nil
}

func (s *shelf) Pane(p likes.Pane, after string) window.Rows {
	r := &shelfRows{}
	for _, id := range slices.Sorted(maps.Keys(s.videos)) {
		v := s.videos[id]
		if c := v.At(p); id > after && c != (window.Count{}) {
			r.rest = append(r.rest, window.Row{ID: []byte(id), Count: c, Total: v.PublishedTotal(p)})
		}
	}
	return r
}

// shelfRows implements window.Rows. It overwrites the id of a row at the next call of Next or Close, as that interface
// allows. So tests fail if the counter keeps an id for too long.
type shelfRows struct {
	row  window.Row
	rest []window.Row
}

func (r *shelfRows) Next() bool {
	for i := range r.row.ID {
		r.row.ID[i] = 0xff
	}
	if len(r.rest) == 0 {
		return false
	}
	r.row, r.rest = r.rest[0], r.rest[1:]
	return true
}

func (r *shelfRows) Row() window.Row { return r.row }

func (r *shelfRows) Close() error {
	for i := range r.row.ID {
		r.row.ID[i] = 0xff
	}
	return nil
}
