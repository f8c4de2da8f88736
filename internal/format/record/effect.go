package record

import (
	"github.com/twmb/franz-go/pkg/kgo"
)

// Effect is what likes change of a video. It depends on their kind:
//
//	0, other      windows and the total
//	1, clicked    windows, the total and the viewers' share
//	2, imported   the total and the share
//	3, moved      the share
type Effect struct {
	Count    Count // in windows; zero for the last two kinds
	Imported int64 // in the total, but in no window
	Share    int64
}

var kinds = [...]string{"other", "clicked", "imported", "moved"}

func effect(kind string, n Count) Effect {
	switch kind {
	case "clicked":
		return Effect{Count: n, Share: n.Net()}
	case "imported":
		return Effect{Imported: n.Net(), Share: n.Net()}
	case "moved":
		return Effect{Share: n.Net()}
	}
	return Effect{Count: n}
}

// EffectOf returns the effect of an ingestion record for which [Likes] returns n. Its last header "viewer-share"
// names the kind.
func EffectOf(r *kgo.Record, n int64) Effect {
	var kind []byte
	for _, h := range r.Headers {
		if h.Key == "viewer-share" {
			kind = h.Value
		}
	}
	return effect(string(kind), Count{Likes: uint64(max(n, 0)), Unlikes: uint64(max(-n, 0))})
}

// Total returns by how much the total changes.
func (e Effect) Total() int64 { return e.Count.Net() + e.Imported }
