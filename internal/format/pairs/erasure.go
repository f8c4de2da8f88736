package pairs

import (
	"cmp"
	"slices"
	"strings"
)

// MaxErasing is the most erasures that a position lists.
const MaxErasing = 1000

// Erasure is the erasure of a viewer who has more likes than one step takes back.
//
// The transaction of each step but the last writes another Erase to the end of the partition's intents, so other
// viewers' requests have their turn between the steps. One that comes within [ErasurePause] is only written again.
//
// That record looks like the first one, forwarded. So a processor whose position lacks the Erasure, as in release
// 0.16.0, still finishes the work, and spares the likes that were sent later.
type Erasure struct {
	Viewer  string `json:"viewer"`
	Sent    int64  `json:"sent"`    // the [Intent.Sent] of its further steps
	Until   int64  `json:"until"`   // in Unix milliseconds: it takes the likes up to then; new ones get a later time
	After   string `json:"after"`   // the last video that a step has taken, in the order of [CompareVideos]
	Stepped int64  `json:"stepped"` // the time of the last step's intent, in Unix milliseconds
	// Liked is set once the viewer has a like that the erasure leaves. Until then, a list needs no scan.
	Liked bool `json:"liked,omitempty"`
}

// Erasures are the unfinished erasures of a partition.
type Erasures []Erasure

// Of returns the erasure of a viewer, or nil.
func (all Erasures) Of(viewer string) *Erasure {
	if i := slices.IndexFunc(all, func(e Erasure) bool { return e.Viewer == viewer }); i >= 0 {
		return &all[i]
	}
	return nil
}

// Takes reports whether a like of the erasure's viewer, with the given time, is to be taken back. e may be nil.
func (e *Erasure) Takes(at int64) bool { return e != nil && at <= e.Until }

// CompareVideos orders the likes of one viewer as every store does: UUIDs in canonical lower case come first, and the
// other ids follow by their length. The empty id comes before all.
func CompareVideos(a, b string) int {
	return cmp.Or(cmp.Compare(Rank(a), Rank(b)), strings.Compare(a, b))
}

// Rank returns the first key of [CompareVideos].
func Rank(video string) int {
	switch {
	case video == "":
		return -1
	case isUUID(video):
		return 0
	}
	return len(video)
}

func isUUID(id string) bool {
	const form = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"
	if len(id) != len(form) {
		return false
	}
	for i := range len(form) {
		c := id[i]
		if '0' <= c && c <= '9' || 'a' <= c && c <= 'f' {
			c = 'x'
		} else if c != '-' {
			return false
		}
		if c != form[i] {
			return false
		}
	}
	return true
}
