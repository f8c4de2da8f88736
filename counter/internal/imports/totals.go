// Package imports brings totals and pairs into a running fleet. Only the undoing of unlikes changes a window.
package imports

import (
	"context"
	"encoding/hex"
	"slices"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/processor/window"
)

// Set makes the totals that each yields, in the order of their ids, the totals of their videos. It changes the other
// likes, and calls confirm as [repair.Correct] does. If onlyRaise is set, it keeps the totals that are higher.
func Set(
	ctx context.Context, c *cluster.Cluster, each EachTotal, onlyRaise bool, confirm func(*repair.Plan) error,
) (*repair.Plan, error) {
	return repair.Correct(ctx, c, nil, func(b *books.Books, see func(books.Account, int64, int64) error) error {
		return b.Join(each, func(a books.Account, total int64) error {
			if onlyRaise {
				total = max(total, a.Total)
			}
			return see(a, total, a.Share)
		})
	}, confirm)
}

// Unfinished lists the imports and the restore that are running, or were killed. Those of merges are not among them.
type Unfinished struct {
	Totals  []window.ImportID
	pairs   []string // the imports of release 0.3.0
	restore parcels.JournalEntry
	topics  *viewers.Topics
}

// FindUnfinished returns the unfinished imports.
func FindUnfinished(ctx context.Context, c *cluster.Cluster) (*Unfinished, error) {
	positions, err := c.Positions(ctx)
	if err != nil {
		return nil, err
	}
	u := &Unfinished{Totals: parcels.Unfinished(positions), restore: parcels.LastEntry(positions)}
	if u.topics, err = viewers.Find(ctx, c); u.topics == nil {
		return u, err
	}
	state, err := u.topics.State(ctx)
	if err != nil {
		return nil, err
	}
	u.pairs = state.Unfinished()
	return u, nil
}

// IDs returns the ids of the imports, in hex.
func (u *Unfinished) IDs() []string {
	ids := slices.Clone(u.pairs)
	for _, id := range u.Totals {
		ids = append(ids, hex.EncodeToString(id[:]))
	}
	if u.restore.Restoring() {
		id := u.restore.ID()
		ids = append(ids, hex.EncodeToString(id[:]))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Abandon ends the imports where they are.
func (u *Unfinished) Abandon(ctx context.Context, c *cluster.Cluster) error {
	for _, id := range u.Totals {
		if err := parcels.Seal(ctx, c, id); err != nil {
			return err
		}
	}
	if u.restore.Restoring() {
		if err := parcels.EndRestore(ctx, c); err != nil {
			return err
		}
	}
	if len(u.pairs) == 0 {
		return nil
	}
	return abandonEarlier(ctx, u.topics, u.pairs)
}
