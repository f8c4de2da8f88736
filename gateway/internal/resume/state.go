package resume

import (
	"cmp"
	"encoding/json"
	"maps"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// Format is the version of all rows. Format 1 lacks hours, days and the all-time ranking, which are made from its rows.
// A store with any other version is set aside.
const Format = 2

// State holds the offsets up to which the topics have been read. It is written to the store
// together with the counts from those records. After a restart, a feed goes on from these offsets.
type State struct {
	Format int              `json:"format"`
	Pane   time.Duration    `json:"pane"`
	At     time.Time        `json:"at"`
	Topics map[string]Topic `json:"topics"`
	counts.Summary
	// History describes the final counts of closed windows.
	History history.State `json:"history"`
	Away    Erasures      `json:"away,omitempty"`
	// Newest is the latest timestamp before the offsets, in Unix milliseconds. An old state may lack it.
	Newest int64 `json:"newest,omitempty"`
	// Rewound is set if Kafka has lost records while the feed was running.
	Rewound bool `json:"rewound,omitempty"`
	// Restored takes the place of Topics in a history that an operator has put back from a copy, without counts.
	Restored map[string]Topic `json:"restored,omitempty"`
	// Backfilled is how far the history had read at its last backfill. An old state may lack it.
	Backfilled Position `json:"backfilled,omitzero"`
}

// Position is how far all topics have been read.
type Position struct {
	Topics map[string]Topic `json:"topics"`
	Newest int64            `json:"newest"` // as in State
}

// Latest returns Newest, or else a bound for it that allows for clocks that differ.
func (s *State) Latest() int64 {
	return cmp.Or(s.Newest, s.At.Add(time.Minute).UnixMilli())
}

// Until returns an instant by which all saved windows have ended.
func (s *State) Until() time.Time { return time.UnixMilli(max(s.At.UnixMilli(), s.Latest())) }

// Topic is how far a topic has been read.
type Topic struct {
	ID     string          `json:"id"`
	Next   map[int32]int64 `json:"next"`   // offset by partition
	Epochs map[int32]int32 `json:"epochs"` // leader epoch of the record before that offset
	// Erased has the partitions in which the history has taken the erasures up to a later offset than the counts.
	Erased map[int32]int64 `json:"erased,omitempty"`
}

// Parse returns the State in a row, or nil if there is no row. A state that cannot be read has the format 0.
func Parse(row []byte) *State {
	if row == nil {
		return nil
	}
	s := new(State)
	if json.Unmarshal(row, s) != nil {
		*s = State{}
	}
	return s
}

// Row returns the row of the State.
func (s *State) Row() kv.Row {
	text, err := json.Marshal(s)
	if err != nil {
		panic("resume: encode state: " + err.Error()) // numbers, texts and times can be encoded
	}
	return kv.Row{Key: []byte{kv.StateKey}, Value: text}
}

// DisownCounts makes the next start keep only the history. It takes the name of the topic of running counts.
func (s *State) DisownCounts(live string) { delete(s.Topics, live) }

// Erasures holds the videos whose tombstones have been read lately. With this map, the feed detects an
// erasure that it missed while the gateway was stopped. An erasure writes one tombstone for a video's running
// counts, and others for its final counts. Kafka soon deletes the tombstone of the running counts, but keeps
// the others. So if the feed finds only tombstones of final counts, its store may still hold erased running
// counts.
type Erasures map[likes.VideoID]erasedCounts

// erasedCounts holds the cutoff times of a video's tombstones, in milliseconds since the epoch. A tombstone erases
// the counts up to its cutoff. Only the latest cutoffs are kept. All tombstones of an erasure have the same cutoff.
type erasedCounts struct {
	Running int64 `json:"running"`
	Final   int64 `json:"final"`
}

// Add notes a tombstone.
func (a Erasures) Add(id likes.VideoID, until time.Time, running bool) {
	if a == nil {
		return
	}
	e := a[id]
	if running {
		e.Running = max(e.Running, until.UnixMilli())
	} else {
		e.Final = max(e.Final, until.UnixMilli())
	}
	a[id] = e
}

// Missed reports whether the feed has missed a tombstone of running counts. That happens if Kafka
// deletes the tombstone before the feed reads it.
func (a Erasures) Missed() bool {
	for _, e := range a {
		if e.Final > e.Running {
			return true
		}
	}
	return false
}

// Forget drops the erasures that are older than the given instant.
func (a Erasures) Forget(before time.Time) {
	until := before.UnixMilli()
	maps.DeleteFunc(a, func(_ likes.VideoID, e erasedCounts) bool { return max(e.Running, e.Final) < until })
}
