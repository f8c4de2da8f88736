package export

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// AwaitFinal waits until all partitions have published a pane that ends after every like so far was counted.
func AwaitFinal(ctx context.Context, c *cluster.Cluster) error {
	owners, err := c.Owners(ctx)
	if err != nil {
		return err
	}
	if err := awaitViewers(ctx, c); err != nil {
		return err
	}
	soFar, err := c.LikesSoFar(ctx)
	if err != nil {
		return err
	}
	if now := time.Now(); !soFar.Newest.IsZero() && soFar.Newest.Before(now) {
		soFar.Newest = now // a late like counts in a later pane than its timestamp says
	}
	target := likes.Never + 1
	for p := range int32(owners) {
		pos, err := c.AwaitPublished(ctx, p, soFar)
		if err != nil {
			return err
		}
		target = max(target, pos.Unpublished([]byte{0})) // of the lowest id, so a pane that is begun counts
	}
	// A partition without new likes was ready at once, and may be a pane behind the others.
	var p int32
	pane := c.Noted(ctx).Pane
	patience := max(pane+cluster.OverdueAfter, cluster.Patience)
	err = wait.Until(ctx, min(pane/10, time.Second), patience, func() (bool, error) {
		for ; p < int32(owners); p++ {
			pos, err := c.Position(ctx, p)
			if err != nil || pos == nil || pos.Published < target {
				return false, err
			}
		}
		return true, nil
	})
	if errors.Is(err, wait.ErrTooLong) {
		return cluster.ErrOverdue
	}
	return err
}

var errFound = errors.New("found")

// LacksImportedPairs reports whether an export may lack the likes of pairs that are imported already. Such likes reach
// the changelog only when their pane is published.
func LacksImportedPairs(ctx context.Context, c *cluster.Cluster) (bool, error) {
	if t, err := viewers.Find(ctx, c); t == nil {
		return false, err
	}
	positions, err := c.Positions(ctx)
	if err != nil {
		return false, err
	}
	// A stuck transaction must not keep an export from reading the changelog.
	ranges, err := c.RangesCutShort(ctx, c.Topics.Repartition, len(positions))
	if err != nil {
		return false, err
	}
	for p, unpublished := range ranges {
		if positions[p] == nil {
			return false, nil
		}
		unpublished.From = max(unpublished.From, positions[p].Replay)
		err := cluster.UnlessDeleted(c.Read(ctx, unpublished, findImported))
		if errors.Is(err, errFound) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
	}
	return false, nil
}

// findImported returns errFound if a record of the repartition topic has likes of imported pairs.
func findImported(rec *kgo.Record) error {
	if batch, err := window.ParseBatch(rec.Value); err == nil {
		for d := range batch.Deltas() {
			if d.Kind == likes.Imported {
				return errFound
			}
		}
	}
	return nil
}

// awaitViewers waits until the intents so far are likes in the ingestion topic, if the fleet has viewers.
func awaitViewers(ctx context.Context, c *cluster.Cluster) error {
	t, err := viewers.Find(ctx, c)
	if t == nil {
		return err
	}
	if err := t.Drain(ctx); errors.Is(err, viewers.ErrStopped) {
		c.Sayf("Warning: viewers' clicks that wait in Kafka are not included: %v.", err)
	} else if err != nil {
		return err
	}
	return c.AwaitSums(ctx)
}
