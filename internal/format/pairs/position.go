package pairs

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// PositionKey is the key of a position in the topic of likes. A position is the last record of each transaction.
const PositionKey = "\x00p"

// version is the newest. A position has the lowest that it can: 3 with Refill, 2 with Shares. The audit and the judge
// take version 3 itself for the sign that rows are missing.
const version = 3

// MaxImports is the most imports of release 0.3.0 that a position remembers, and MaxClosed the most videos that
// can be closed at a time.
const MaxImports, MaxClosed = 100, 1000

// WriteEvery is the longest time without a position while VIEWER runs. Kafka begins a new segment only when it gets a
// record, and compacts no other, so a quiet partition would keep erased viewers for good.
const WriteEvery = 5 * time.Minute

// Position is how far a VIEWER task has come, and all of its state but the rows.
type Position struct {
	Group     string `json:"group"`
	Owners    int    `json:"owners"`    // the number of partitions over which the viewers are spread
	Ingestion int32  `json:"ingestion"` // the ingestion partition that gets the task's sums
	Mark
	Pairs   int64      `json:"pairs"` // how many the partition has
	Closed  []Closed   `json:"closed,omitempty"`
	Imports []Imported `json:"imports,omitempty"` // those that release 0.3.0 has begun
	Added   int64      `json:"added,omitempty"`   // how many pairs imports have added
	Shares  Shares     `json:"shares,omitempty"`
	Erasing Erasures   `json:"erasing,omitempty"`
	Dropped Dropped    `json:"dropped,omitzero"`
	PairsID string     `json:"likes,omitempty"` // the id of the topic of pairs, in hex; in a copy, that of the original
	// Refill is set while a task writes the rows again from its store. Until it has finished, some are missing.
	Refill bool `json:"refill,omitempty"`
}

// Shares says since when the sums of a partition name their kind. It is empty if they do not yet.
type Shares string

// The values of Shares.
const (
	Always Shares = "always" // so the viewers' shares have all of its pairs
	Since  Shares = "since"  // since an intent Share; the shares lack earlier pairs until "counter repair" records them
)

// Mark is a place in a partition of the intents.
type Mark struct {
	Topic     string `json:"topic"` // the topic's id, in hex
	Partition int32  `json:"partition"`
	Next      int64  `json:"next"`  // the offset after the last record that was handled
	Epoch     int32  `json:"epoch"` // the leader epoch of that record, or -1
}

// Closed is a video that takes no likes, because it is being erased.
type Closed struct {
	Video  string `json:"video"`
	Purged bool   `json:"purged,omitempty"` // the partition has no pair of it any more
}

// Dropped counts the likes that a viewer's limits have dropped. A processor of release 0.16.0 forgets the counts.
type Dropped struct {
	Hourly int64 `json:"hourly,omitempty"` // at [Config.PerHour]
	Total  int64 `json:"total,omitempty"`  // at [MaxPairs]
	Last   int64 `json:"last"`             // the time of the latest one, in Unix milliseconds
}

// Imported is how far an import has come in one partition.
type Imported struct {
	ID      string `json:"id"`      // [Parcel.ID] in hex
	Parcels int64  `json:"parcels"` // how many were applied; only the parcel with this Seq is taken next
	Done    bool   `json:"done,omitempty"`
}

type versioned struct {
	Version int `json:"version"`
	Position
}

// Encode returns the value of the position's record.
func (p Position) Encode() []byte {
	v := versioned{1, p}
	if p.Refill {
		v.Version = 3
	} else if p.Shares != "" {
		v.Version = 2
	}
	b, _ := json.Marshal(v) // no field can fail
	return b
}

// ErrNewer is the error for a position that a later release wrote.
var ErrNewer = errors.New("written by a newer version")

// ParsePosition parses the value of a position's record.
func ParsePosition(value []byte) (Position, error) {
	var v versioned
	err := json.Unmarshal(value, &v)
	switch {
	case v.Version > version:
		err = ErrNewer
	case err == nil && (v.Version < 1 || v.Owners < 1):
		err = errors.New("no version or owners")
	}
	if err != nil {
		return Position{}, fmt.Errorf("position of VIEWER: %w", err)
	}
	return v.Position, nil
}

// The headers of the sums that VIEWER writes to the ingestion topic.
const (
	// TimeHeader is on every sum: the start of the pane of its intents, in decimal Unix milliseconds. It puts the
	// likes into that pane, and never moves a watermark. It is ignored if it is malformed or after the record's time.
	TimeHeader = "viewer-time"
	// MarkHeader is on the last sum of each transaction: the [Mark] of that transaction's position.
	MarkHeader = "viewer-intents"
)

// String returns the value of a [MarkHeader].
func (m Mark) String() string { return fmt.Sprint(m.Topic, " ", m.Partition, m.Next, m.Epoch) }

// ParseMark parses the value of a [MarkHeader].
func ParseMark(value []byte) (m Mark, ok bool) {
	_, err := fmt.Sscan(string(value), &m.Topic, &m.Partition, &m.Next, &m.Epoch)
	return m, err == nil
}
