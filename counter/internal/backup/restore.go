package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/importid"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/window"
)

// Check returns an error unless the file can be restored into a fleet. It reports whether that is done already.
func (f *File) Check(ctx context.Context, c *cluster.Cluster) (done bool, err error) {
	plan, err := f.prepare(ctx, c)
	return err == nil && plan.Finished, err
}

func (f *File) prepare(ctx context.Context, c *cluster.Cluster) (*parcels.Plan, error) {
	plan, err := parcels.Prepare(ctx, c, importid.OfFile(f.digest))
	if err != nil || plan.Finished {
		return plan, err
	}
	if err := parcels.CheckLineage(ctx, c, f.Fleet, f.digest); errors.Is(err, parcels.ErrKnownLikes) {
		return nil, fmt.Errorf("%w; restore into a new fleet, with new topics and empty folders", err)
	} else if err != nil {
		return nil, err
	}
	if f.Pairs == 0 {
		return plan, parcels.Running(ctx, c)
	}
	return plan, checkViewers(ctx, c)
}

// CheckImported returns an error if the fleet may have the file's likes from a table, which names no fleet.
func (f *File) CheckImported(ctx context.Context, c *cluster.Cluster) error {
	if begun, err := parcels.HasClaimed(ctx, c, f.Fleet, f.digest); begun || err != nil {
		return err // the first run has passed this check
	}
	var likes pairfile.Tally
	defer likes.Close()
	err := cmp.Or(
		f.eachPair(func(r pairs.Row) error { return cmp.Or(likes.Add(r.Video), ctx.Err()) }),
		f.eachOther(func(t window.ImportedTotal) error { return likes.AddMany(t.ID, max(t.Total, 0)) }),
	)
	if err != nil {
		return err
	}
	return imports.CheckRestore(ctx, c, likes.Each, importid.OfFile(f.digest))
}

// checkViewers returns an error unless a fleet can take pairs now.
func checkViewers(ctx context.Context, c *cluster.Cluster) error {
	if err := parcels.Running(ctx, c); err != nil {
		return err
	}
	t, err := viewers.Need(ctx, c)
	if err != nil {
		return fmt.Errorf("the backup has viewers' likes, but %w", err)
	}
	return t.Running(ctx)
}

// Restore adds the file's likes to a fleet, which may take new likes meanwhile. It can be repeated after any failure.
func (f *File) Restore(ctx context.Context, c *cluster.Cluster) error {
	plan, err := f.prepare(ctx, c)
	if err != nil || plan.Finished {
		return err
	}
	if err := parcels.ClaimLineage(ctx, c, f.Fleet, f.digest); err != nil {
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

// RestorePairs adds only the file's pairs, as [imports.Pairs] does. It first notes in the journal how it treats the
// totals, because its own work wipes out the signs of a loss.
func (f *File) RestorePairs(ctx context.Context, c *cluster.Cluster, keepTotals bool) (added int64, err error) {
	if f.Pairs == 0 {
		return 0, nil
	}
	state := parcels.Adding
	if keepTotals {
		state = parcels.Keeping
	}
	if err := checkViewers(ctx, c); err != nil {
		return 0, err
	}
	if err := parcels.WriteJournal(ctx, c, state); err != nil {
		return 0, err
	}
	added, err = imports.Pairs(ctx, c, keepTotals, f.eachPair, func(done int64) {
		c.Progress("restored", done, f.Pairs, "likes")
	})
	if err != nil {
		return 0, err
	}
	return added, parcels.EndRestore(ctx, c)
}
