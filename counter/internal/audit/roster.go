package audit

import (
	"bytes"
	"iter"
)

// roster holds the videos of a ledger, numbered from 0. It has hardly any pointers, so the garbage collector can run
// often at little cost, and it grows without copying. With a map of strings, an audit took twice the CPU time.
type roster struct {
	numbers map[uint64]uint32 // by the hash of the id, or by the next number that no other id has taken
	pages   []*rosterPage
}

const videosPerPage = 1024

type rosterPage struct {
	ids    []byte
	ends   [videosPerPage + 1]uint32 // of each id in ids, after a zero
	videos [videosPerPage]video
}

func newRoster() *roster { return &roster{numbers: make(map[uint64]uint32)} }

func (r *roster) len() int { return len(r.numbers) }

func (r *roster) at(n uint32) *video { return &r.pages[n/videosPerPage].videos[n%videosPerPage] }

func (r *roster) id(n uint32) []byte {
	page, i := r.pages[n/videosPerPage], n%videosPerPage
	return page.ids[page.ends[i]:page.ends[i+1]]
}

// find returns the video with an id and its hash, or nil. It also returns the key under which that video belongs.
func (r *roster) find(id []byte, hash uint64) (v *video, key uint64) {
	for key = hash; ; key++ {
		n, taken := r.numbers[key]
		if !taken {
			return nil, key
		}
		if bytes.Equal(r.id(n), id) {
			return r.at(n), key
		}
	}
}

// add enters a copy of v under an id that the roster lacks.
func (r *roster) add(id []byte, hash uint64, v video) *video {
	_, key := r.find(id, hash)
	v.number = uint32(r.len())
	r.numbers[key] = v.number
	i := v.number % videosPerPage
	if i == 0 {
		r.pages = append(r.pages, new(rosterPage))
	}
	page := r.pages[len(r.pages)-1]
	page.ids = append(page.ids, id...)
	page.ends[i+1], page.videos[i] = uint32(len(page.ids)), v
	return &page.videos[i]
}

func (r *roster) all() iter.Seq[*video] {
	return func(yield func(*video) bool) {
		for n := range uint32(r.len()) {
			if !yield(r.at(n)) {
				return
			}
		}
	}
}
