package merge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A lock is a [transfer] of no likes that stays unfinished while the merge is. In the place of its progress, COUNT's
// positions have the two ids with a tab between them. Ids that are too long for that get one such transfer each.
//
// Partition 0 lists its imports by age, so all commands agree on whose lock came first.

// ErrBusy is the error if a merge of other videos is unfinished.
var ErrBusy = errors.New("only one merge can run at a time")

// transfers returns the imports of merges that some position has.
func transfers(positions []*window.Position) (all []transfer) {
	eachReceipt(positions, func(t transfer, _ string) {
		if !slices.Contains(all, t) {
			all = append(all, t)
		}
	})
	return all
}

func eachReceipt(positions []*window.Position, see func(t transfer, progress string)) {
	for _, pos := range positions {
		if pos == nil {
			continue
		}
		for _, r := range pos.Imports.Receipts {
			if parcels.OfMerge(r.Import) && r.Partitions > 0 {
				see(transfer(r.Import), r.Through)
			}
		}
	}
}

// unfinished returns those of the [transfers] that are not finished, the oldest first.
func unfinished(positions []*window.Position) []transfer {
	return slices.DeleteFunc(transfers(positions), func(t transfer) bool {
		return window.ImportFinished(positions, window.ImportID(t))
	})
}

// look returns all transfers, and the unfinished ones of this merge. It fails if an older one is of another merge.
func (m *merger) look(ctx context.Context) (all, open []transfer, _ error) {
	positions, err := m.c.Positions(ctx)
	if err != nil {
		return nil, nil, err
	}
	other := func(t transfer) bool { return !t.between(m.from, m.to) }
	if open = unfinished(positions); len(open) > 0 && other(open[0]) {
		return nil, nil, fmt.Errorf("%w, and %v", ErrBusy, describe(positions, open[0], m.c.Place))
	}
	return transfers(positions), slices.DeleteFunc(open, other), nil
}

// lock takes the lock, unless this run has it. Other runs of the same merge do not stand in its way, since nobody can
// tell whether they are alive.
func (m *merger) lock(ctx context.Context) error {
	_, earlier, err := m.look(ctx)
	if err != nil || len(m.locks) > 0 && slices.Contains(earlier, m.locks[len(m.locks)-1]) {
		return err
	}
	texts := []string{m.from + "\t" + m.to}
	if len(texts[0]) > likes.MaxVideoID {
		texts = []string{m.from, m.to}
	}
	var receipts []window.Receipt
	m.locks = nil
	for _, text := range texts {
		t := newTransfer(m.from, m.to, rand.Uint64(), 0)
		m.locks = append(m.locks, t)
		receipts = append(receipts, window.Receipt{Import: window.ImportID(t), Through: text})
	}
	if err := parcels.Advance(ctx, m.c, receipts); err != nil {
		return err
	}
	if _, _, err = m.look(ctx); errors.Is(err, ErrBusy) {
		return cmp.Or(m.unlock(ctx), err)
	}
	m.locks = append(slices.DeleteFunc(earlier, transfer.hasLikes), m.locks...)
	return err
}

// unlock ends the lock of this run, and those of the runs before it.
func (m *merger) unlock(ctx context.Context) error {
	var receipts []window.Receipt
	for _, t := range m.locks {
		receipts = append(receipts, window.Receipt{Import: window.ImportID(t), Through: window.AllVideos})
	}
	return parcels.Advance(ctx, m.c, receipts)
}

// Half describes a merge that is running, or was interrupted.
type Half struct{ What, Remedy string }

func (h Half) String() string { return h.What + ": " + h.Remedy }

// Unfinished returns the unfinished merges, in the order in which they can be finished. It takes COUNT's positions.
func Unfinished(positions []*window.Position, at cluster.Place) (all []Half) {
	for _, t := range unfinished(positions) {
		if h := describe(positions, t, at); !slices.Contains(all, h) {
			all = append(all, h)
		}
	}
	return all
}

// Between returns what somebody must know who has read the likes between two readings of COUNT's positions.
func Between(before, after []*window.Position, at cluster.Place) []Half {
	known := transfers(before)
	isNew := func(t transfer) bool { return !slices.Contains(known, t) }
	open := Unfinished(after, at)
	if len(open) == 0 && (len(unfinished(before)) > 0 || slices.ContainsFunc(transfers(after), isNew)) {
		return []Half{{"a merge has run meanwhile, so its likes may be missing or count twice", "try again"}}
	}
	return open
}

// describe finds the videos of a transfer among the ids that the locks have.
func describe(positions []*window.Position, t transfer, at cluster.Place) Half {
	const state, unless = " is unfinished, so its likes may be missing or count twice", ", unless it is still running"
	var ids []string
	eachReceipt(positions, func(lock transfer, progress string) {
		if lock.videos() == t.videos() && progress != window.AllVideos {
			ids = append(ids, strings.Split(progress, "\t")...)
		}
	})
	for _, from := range ids {
		for _, to := range ids {
			if t.between(from, to) {
				return Half{
					fmt.Sprintf("the merge of %s into %s%s", terminal.Quote(from), terminal.Quote(to), state),
					"run " + at.Command("merge", from, to) + " to finish it" + unless,
				}
			}
		}
	}
	// Only a lock names the videos, and a transfer may have none.
	return Half{"a merge" + state, "run " + at.Command("merge") + " again with the same videos" + unless}
}
