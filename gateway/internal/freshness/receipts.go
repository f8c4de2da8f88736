package freshness

import (
	"maps"
	"slices"
	"strings"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
)

// handled holds the offsets before which VIEWER has committed the intents of a topic.
type handled struct {
	topic string // its id, in hex
	next  kclient.Offsets
	notes offsetNotes // of these offsets
}

func (h handled) has(at kclient.Partition, r pairs.Receipt) bool {
	return r.Offset < h.next[at] && strings.HasPrefix(h.topic, r.Topic) &&
		!h.notes[at].Losses.Skipped(r.Offset)
}

// maxConvoys bounds the convoys that wait for a stage. Intents beyond it join a later convoy.
const maxConvoys = 32

// receipts follows intents from VIEWER to the feed, by offsets alone. AsOf cannot do that: it assumes that a
// like passes all stages within [intervals.settle] unless it sees one fall behind.
type receipts struct {
	counted handled  // the feed has read the counts of these intents
	convoys []convoy // oldest first
}

// convoy stands for the likes of some intents on their way.
type convoy struct {
	handled
	stage int             // how many stages after VIEWER they have passed
	ends  kclient.Offsets // they lie before these offsets in the input of the next stage; nil until the next sample
}

// add moves each convoy on by at most one stage. The requests of a sample run at the same time, so only a later
// sample has ends that are sure to include what a stage has written.
func (r *receipts) add(s sample) {
	later := [...]struct{ ends, done kclient.Offsets }{
		{s.ingestion, s.partitioned}, {s.repartition, s.sent}, {s.results, s.read},
	}
	arrived := 0
	for i := range r.convoys {
		c := &r.convoys[i]
		if c.ends == nil {
			c.ends = later[c.stage].ends
		}
		if c.ends != nil && later[c.stage].done.Cover(c.ends) {
			c.stage, c.ends = c.stage+1, nil
		}
		if c.stage == len(later) {
			r.counted, arrived = c.handled, i+1
		}
	}
	r.convoys = slices.Delete(r.convoys, 0, arrived)
	last := r.counted
	if n := len(r.convoys); n > 0 {
		last = r.convoys[n-1].handled
	}
	same := last.topic == s.intentsID && maps.Equal(last.next, s.applied)
	if s.intentsID != "" && !same && len(r.convoys) < maxConvoys {
		r.convoys = append(r.convoys, convoy{handled: handled{s.intentsID, s.applied, s.appliedNotes}})
	}
}
