// Package journal remembers what restores and forced repairs have done with the likes of missing pairs. The totals do
// not show that: a total of 10 without pairs may still have the likes of lost pairs, or only anonymous ones.
//
// Each entry is a tag in COUNT's positions, which processors of every release with tags keep. Package importid has its
// format. Its serial is the sum of all partitions' steps before the entry.
//
// A restore that is killed and run again therefore decides as it did before.
package journal

import (
	"context"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/importid"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/processor/window"
)

// State says whether the totals have the likes of missing pairs, and whether a restore is bringing those pairs back.
type State byte

// The states. A restore goes from Keeping to Kept, or from Adding to Removed.
const (
	None    State = 0
	Keeping State = 'k' // a restore is unfinished, and the totals have the likes of its pairs
	Kept    State = 'K' // the totals have the likes of the pairs that are missing
	Adding  State = 'a' // a restore is unfinished, and each of its pairs adds a like
	Removed State = 'R' // the totals lack the likes of the pairs that are missing
)

// Unfinished and Remedy are what all commands say while a restore is unfinished.
const (
	Unfinished = "a restore has brought back only some of its pairs"
	Remedy     = "unless counter restore is still running, run it again with the same file and flags; " +
		"if that file is lost, run counter import --abandon"
)

// Entry is an entry of the journal.
type Entry struct {
	State State
	// Current is set if no import, correction or erasure has come after the entry.
	Current bool

	steps uint64
}

// Restoring reports whether a restore is running, or was interrupted.
func (e Entry) Restoring() bool { return e.State == Keeping || e.State == Adding }

// ID returns the id of the entry's tag.
func (e Entry) ID() window.ImportID {
	return importid.ID{Kind: importid.Journal, State: byte(e.State), Serial: e.steps}.Encode()
}

func parse(encoded window.ImportID) (Entry, bool) {
	id := importid.Parse(encoded)
	return Entry{State: State(id.State), steps: id.Serial}, id.Kind == importid.Journal
}

// Last returns the newest entry in any of COUNT's positions, which may be nil. Without entries, its state is None.
func Last(positions []*window.Position) (last Entry) {
	var copies uint64 // each has taken one step
	for _, pos := range positions {
		if pos == nil {
			continue
		}
		for _, r := range pos.Imports.Receipts {
			switch e, ok := parse(r.Import); {
			case !ok:
			case e == last:
				copies++
			case e.steps >= last.steps:
				last = e
				copies = 1
			}
		}
	}
	last.Current = steps(positions) == last.steps+copies
	return last
}

func steps(positions []*window.Position) (sum uint64) {
	for _, pos := range positions {
		if pos != nil {
			sum += pos.Imports.Steps
		}
	}
	return sum
}

// Read returns a fleet's newest entry.
func Read(ctx context.Context, c *cluster.Cluster) (Entry, error) {
	positions, err := c.Positions(ctx)
	return Last(positions), err
}

// Write adds an entry.
func Write(ctx context.Context, c *cluster.Cluster, s State) error {
	positions, err := c.Positions(ctx)
	if err != nil {
		return err
	}
	e := Entry{State: s, steps: steps(positions)}
	if last := Last(positions); last.State != None {
		e.steps = max(e.steps, last.steps+1) // a partition may have lost its position
	}
	return parcels.Seal(ctx, c, e.ID())
}

// EndRestore notes that the unfinished restore, if there is one, will add no more pairs.
func EndRestore(ctx context.Context, c *cluster.Cluster) error {
	last, err := Read(ctx, c)
	switch {
	case err != nil:
		return err
	case last.State == Keeping:
		return Write(ctx, c, Kept)
	case last.State == Adding:
		return Write(ctx, c, Removed)
	}
	return nil
}
