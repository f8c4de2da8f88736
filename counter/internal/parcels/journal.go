package parcels

import (
	"context"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/importid"
	"distributed-counter/processor/window"
)

// The journal remembers what restores and forced repairs have done with the likes of missing pairs. The totals do
// not show that: a total of 10 without pairs may still have the likes of lost pairs, or only anonymous ones.
// A restore that is killed and run again therefore decides as it did before.
//
// Each entry is a tag in COUNT's positions. Package importid has its format. Its serial is the sum of all
// partitions' steps before the entry.

// JournalState says whether the totals have the likes of missing pairs, and whether a restore is bringing those
// pairs back.
type JournalState byte

// The states. A restore goes from Keeping to Kept, or from Adding to Removed.
const (
	NoEntry JournalState = 0
	Keeping JournalState = 'k' // a restore is unfinished, and the totals have the likes of its pairs
	Kept    JournalState = 'K' // the totals have the likes of the pairs that are missing
	Adding  JournalState = 'a' // a restore is unfinished, and each of its pairs adds a like
	Removed JournalState = 'R' // the totals lack the likes of the pairs that are missing
)

// RestoreUnfinished and RestoreRemedy are what all commands say while a restore is unfinished.
const (
	RestoreUnfinished = "a restore has brought back only some of its viewers' likes"
	RestoreRemedy     = "unless counter restore is still running, run it again with the same file and flags; " +
		"if that file is lost, run counter import --abandon"
)

// JournalEntry is an entry of the journal.
type JournalEntry struct {
	State JournalState
	// Current is set if no import, correction or erasure has come after the entry.
	Current bool

	steps uint64
}

// Restoring reports whether a restore is running, or was interrupted.
func (e JournalEntry) Restoring() bool { return e.State == Keeping || e.State == Adding }

// ID returns the id of the entry's tag.
func (e JournalEntry) ID() window.ImportID {
	return importid.ID{Kind: importid.Journal, State: byte(e.State), Serial: e.steps}.Encode()
}

func parseEntry(encoded window.ImportID) (JournalEntry, bool) {
	id := importid.Parse(encoded)
	return JournalEntry{State: JournalState(id.State), steps: id.Serial}, id.Kind == importid.Journal
}

// LastEntry returns the newest entry in any of COUNT's positions, which may be nil. Without entries, its state is
// NoEntry.
func LastEntry(positions []*window.Position) (last JournalEntry) {
	var copies uint64 // each has taken one step
	for _, pos := range positions {
		if pos == nil {
			continue
		}
		for _, r := range pos.Imports.Receipts {
			switch e, ok := parseEntry(r.Import); {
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

// ReadJournal returns a fleet's newest entry.
func ReadJournal(ctx context.Context, c *cluster.Cluster) (JournalEntry, error) {
	positions, err := c.Positions(ctx)
	return LastEntry(positions), err
}

// WriteJournal adds an entry.
func WriteJournal(ctx context.Context, c *cluster.Cluster, s JournalState) error {
	positions, err := c.Positions(ctx)
	if err != nil {
		return err
	}
	e := JournalEntry{State: s, steps: steps(positions)}
	if last := LastEntry(positions); last.State != NoEntry {
		e.steps = max(e.steps, last.steps+1) // a partition may have lost its position
	}
	return Seal(ctx, c, e.ID())
}

// EndRestore notes that the unfinished restore, if there is one, will add no more pairs.
func EndRestore(ctx context.Context, c *cluster.Cluster) error {
	last, err := ReadJournal(ctx, c)
	switch {
	case err != nil:
		return err
	case last.State == Keeping:
		return WriteJournal(ctx, c, Kept)
	case last.State == Adding:
		return WriteJournal(ctx, c, Removed)
	}
	return nil
}
