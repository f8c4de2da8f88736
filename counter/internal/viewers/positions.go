package viewers

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"distributed-counter/counter/internal/importid"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/window"
)

// State is the last committed position of every partition. None is nil.
type State []*pairs.Position

// State returns the positions, or an error unless VIEWER can work with the topics.
func (t *Topics) State(ctx context.Context) (State, error) {
	if err := t.BothExist(); err != nil {
		return nil, err
	}
	positions, err := t.Positions(ctx)
	if err != nil {
		return nil, err
	}
	return positions, t.CheckSpread(positions, max(len(t.Intents.Partitions), len(positions)))
}

// BothExist returns an error unless both topics exist.
func (t *Topics) BothExist() error {
	missing := t.Config.Intents
	if len(t.Pairs.Partitions) == 0 {
		missing = t.Config.Pairs
	} else if len(t.Intents.Partitions) > 0 {
		return nil
	}
	return fmt.Errorf(`there is no topic %s: "counter status" shows what to do`, missing)
}

// CheckSpread returns an error unless the viewers are spread over n partitions, each of which has a position.
func (t *Topics) CheckSpread(positions []*pairs.Position, n int) error {
	for _, pos := range positions {
		if pos != nil && (pos.Owners != n || len(positions) != n) {
			return fmt.Errorf("the viewers are not spread over all partitions: stop the processors, and run counter resize --viewers %d", n)
		}
	}
	if p := slices.Index(positions, nil); p >= 0 {
		return t.NoPosition(p)
	}
	return nil
}

// NoPosition returns the error for a partition without a position.
func (t *Topics) NoPosition(p int) error {
	return fmt.Errorf(`%s/%d has no checkpoint: start the processors with COUNTER_VIEWERS=on; if they run, "counter status" shows the reason`, t.Config.Pairs, p)
}

// Pairs returns how many pairs there are.
func (s State) Pairs() (n int64) {
	for _, pos := range s {
		n += pos.Pairs
	}
	return n
}

// Added returns how many pairs imports have added.
func (s State) Added() (n int64) {
	for _, pos := range s {
		n += pos.Added
	}
	return n
}

// SharesKnown is the tag that COUNT's positions get once the viewers' shares include all older pairs.
var SharesKnown = importid.ID{Kind: importid.SharesKnown}.Encode()

// Recorded reports whether the viewers' shares of the totals stand for all pairs. It takes the positions of COUNT.
func (s State) Recorded(counts []*window.Position) bool {
	tagged := window.ImportFinished(counts, SharesKnown)
	return !slices.ContainsFunc(s, func(pos *pairs.Position) bool {
		return pos.Shares == "" || pos.Shares != pairs.Always && !tagged
	})
}

// Closed returns the videos that are closed in some partition, in order.
func (s State) Closed() (videos []string) {
	for _, pos := range s {
		for _, c := range pos.Closed {
			videos = append(videos, c.Video)
		}
	}
	slices.Sort(videos)
	return slices.Compact(videos)
}

// ImportID names an import of pairs that has added its totals first. Other imports leave no trace in a position.
type ImportID [16]byte

func (id ImportID) String() string { return hex.EncodeToString(id[:]) }

// Imported returns how far an import has come in a partition.
func (s State) Imported(p int, id string) pairs.Imported {
	for _, i := range s[p].Imports {
		if i.ID == id {
			return i
		}
	}
	return pairs.Imported{}
}

// Imports returns the ids of the imports that some partition has begun, in order.
func (s State) Imports() (ids []string) {
	for _, pos := range s {
		for _, i := range pos.Imports {
			ids = append(ids, i.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Unfinished returns those of [State.Imports] that some partition has not finished.
func (s State) Unfinished() []string {
	return slices.DeleteFunc(s.Imports(), func(id string) bool {
		for p := range s {
			if !s.Imported(p, id).Done {
				return false
			}
		}
		return true
	})
}

// NoImport returns an error if an import is unfinished.
func (s State) NoImport() error {
	if ids := s.Unfinished(); len(ids) > 0 {
		return UnfinishedError(ids[0])
	}
	return nil
}

// FinishImport is the remedy for an import of [State.Unfinished].
const FinishImport = "run it again with the counter of release 0.16.0; if its file is lost, run counter import --abandon"

// UnfinishedError returns the error for an import of [State.Unfinished].
func UnfinishedError(id string) error {
	return fmt.Errorf("import %s has added only some of its likes: %s", id, FinishImport)
}
