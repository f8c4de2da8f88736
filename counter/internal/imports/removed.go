package imports

import (
	"cmp"
	"context"
	"slices"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/pairs"
	"distributed-counter/internal/spool"
)

// LikesRemoved reports whether a repair has removed the likes of the pairs that a backup would bring back. Each pair
// must then bring its like, or it would take an anonymous one. The functions yield the backup's pairs and other likes.
//
// A repair leaves no receipt. It shows in totals that are below the backup's, or that corrections have lowered.
func LikesRemoved(
	ctx context.Context, c *cluster.Cluster, eachPair func(func(pairs.Row) error) error, eachOther parcels.Each,
) (bool, error) {
	t, err := viewers.Need(ctx, c)
	if err != nil {
		return false, err
	}
	b, err := repair.ReadBooks(ctx, c, t, nil)
	if err != nil {
		return false, err
	}
	defer b.Close()
	if balance, err := b.Balance(); err != nil || balance.Lost() || slices.Max(b.Steps) == 0 {
		return false, err
	}
	var saved pairfile.Tally
	defer saved.Close()
	if err := eachPair(func(r pairs.Row) error { return cmp.Or(saved.Add(r.Video), ctx.Err()) }); err != nil {
		return false, err
	}
	other := spool.NewCursor(eachOther)
	defer other.Close()
	var lacking, removed int64
	err = b.Join(saved.Each, func(a audit.Account, paired int64) error {
		total := paired
		for ; other.OK && other.Value.ID <= a.Video; other.Next() {
			if other.Value.ID == a.Video {
				total += other.Value.Total
			}
		}
		if n := paired - a.Pairs; n > 0 && !a.WasErased {
			lacking += n
			removed += min(n, max(total-a.Total, -a.Imported, 0))
		}
		return other.Err
	})
	return removed > lacking/2, err
}
