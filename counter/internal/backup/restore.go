package backup

import (
	"context"
	"errors"
	"fmt"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/lineage"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/processor/window"
)

// Check returns an error unless the file can be restored into a fleet. It reports whether that is done already.
func (f *File) Check(ctx context.Context, c *cluster.Cluster) (done bool, err error) {
	plan, err := f.prepare(ctx, c)
	return err == nil && plan.Finished, err
}

func (f *File) prepare(ctx context.Context, c *cluster.Cluster) (*parcels.Plan, error) {
	plan, err := parcels.Prepare(ctx, c, window.ImportID(f.digest[:]))
	if err != nil || plan.Finished {
		return plan, err
	}
	if err := lineage.Check(ctx, c, f.Fleet, f.digest); errors.Is(err, lineage.ErrKnown) {
		return nil, fmt.Errorf("%w; restore into a new fleet, with new topics and empty folders", err)
	} else if err != nil {
		return nil, err
	}
	if err := parcels.CheckShares(ctx, c); err != nil || f.Pairs == 0 {
		return plan, err
	}
	t, err := viewers.Need(ctx, c)
	if err != nil {
		return nil, fmt.Errorf("the backup has pairs, but %w", err)
	}
	return plan, t.Running(ctx)
}

// Restore adds the file's likes to a fleet, which may take new likes meanwhile. It can be repeated after any failure.
func (f *File) Restore(ctx context.Context, c *cluster.Cluster) error {
	plan, err := f.prepare(ctx, c)
	if err != nil || plan.Finished {
		return err
	}
	if err := lineage.Claim(ctx, c, f.Fleet, f.digest); err != nil {
		return err
	}
	if _, err := f.RestorePairs(ctx, c, false); err != nil {
		return err
	}
	// The other likes come last, so that their receipt also says that the restore is finished.
	return parcels.Send(ctx, c, plan, f.eachOther, func(done int64) {
		c.Progress("restored", done, f.Videos, "totals")
	})
}

// LikesRemoved reports whether a repair has removed the likes of the file's pairs from a fleet's totals.
func (f *File) LikesRemoved(ctx context.Context, c *cluster.Cluster) (bool, error) {
	if f.Pairs == 0 {
		return false, nil
	}
	return imports.LikesRemoved(ctx, c, f.eachPair, f.eachOther)
}

// TooFewPairs reports whether a fleet's pairs would look lost even if all of the file's pairs were new to it.
func (f *File) TooFewPairs(ctx context.Context, c *cluster.Cluster) (bool, error) {
	t, err := viewers.Find(ctx, c)
	if t == nil {
		return false, err
	}
	balance, err := repair.ReadBalance(ctx, t)
	if err != nil {
		return false, err
	}
	balance.Unpaired -= f.Pairs
	return balance.Lost(), nil
}

// RestorePairs adds only the file's pairs, as [imports.Pairs] does.
func (f *File) RestorePairs(ctx context.Context, c *cluster.Cluster, keepTotals bool) (added int64, err error) {
	if f.Pairs == 0 {
		return 0, nil
	}
	return imports.Pairs(ctx, c, keepTotals, f.eachPair, func(done int64) {
		c.Progress("restored", done, f.Pairs, "pairs")
	})
}
