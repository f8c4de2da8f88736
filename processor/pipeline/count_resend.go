package pipeline

import (
	"context"
	"fmt"
)

// resendRunning sends running counts of all videos in the store, whether they have new likes or
// not. It does so at an operator's request. It also does so after the topic of running counts
// was created again, because gateways would otherwise show a total of 0 for a video until its
// next like. Each call begins at most one transaction, with some of the videos. resendRunning
// uses at most half of the [allowance] for running counts, and leaves the rest to videos that are being liked.
func (c *countRun) resendRunning(ctx context.Context) error {
	topic := c.w.ids[c.w.cfg.Topics.Live]
	if c.counter.Position().Running == topic || c.folded < c.runningFrom || c.counter.Partial() {
		return nil
	}
	limit := min(c.allowance.now()/2, c.room())
	if limit == 0 {
		return nil
	}
	page, err := c.store.List(c.allUpTo, limit)
	if err != nil {
		return fmt.Errorf("list the store's videos in order to send their running counts: %w", err)
	}
	if len(page) == 0 {
		c.counter.AllRunningSent(topic)
		c.log.Info("running counts of all videos were sent to their topic", "topic", c.w.cfg.Topics.Live)
		return nil
	}
	c.allUpTo = page[len(page)-1].ID
	c.allowance.spend(len(page))
	c.addRunning(c.producer.begin(), c.counter.RunningOf(page))
	c.commit(ctx)
	return nil
}
