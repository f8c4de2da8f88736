package fleet

import (
	"context"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

// AwaitFinal waits until all partitions have published a pane that ends after every like so far was counted.
func (f *Fleet) AwaitFinal(ctx context.Context) error {
	owners, err := f.owners(ctx)
	if err != nil {
		return err
	}
	if err := f.awaitViewers(ctx); err != nil {
		return err
	}
	soFar, err := f.likesSoFar(ctx)
	if err != nil {
		return err
	}
	if now := time.Now(); soFar.newest.Before(now) {
		soFar.newest = now // a late like counts in a later pane than its timestamp says
	}
	target := likes.Never + 1
	for p := range int32(owners) {
		pos, err := f.awaitPublished(ctx, p, soFar)
		if err != nil {
			return err
		}
		target = max(target, pos.Unpublished([]byte{0})) // of the lowest id, so a pane that is begun counts
	}
	// A partition without new likes was ready at once, and may be a pane behind the others.
	for p, began := int32(0), time.Now(); p < int32(owners); {
		pos, err := f.newestPosition(ctx, p)
		switch {
		case err != nil:
			return err
		case pos != nil && pos.Published >= target:
			p++
		case time.Since(began) > f.cfg.Pane+overdueAfter:
			return errOverdue
		case !wait.Sleep(ctx, min(f.cfg.Pane/10, time.Second)):
			return ctx.Err()
		}
	}
	return nil
}
