package main

import (
	"context"
	"fmt"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/terminal"
)

func (c *console) resizeViewers(ctx context.Context, n int, yes bool) error {
	return c.withViewers(ctx, func(f *cluster.Cluster, t *viewers.Topics) error {
		plan, err := resize.PlanViewers(ctx, t, n)
		if err != nil {
			return fmt.Errorf("resize: %w", err)
		}
		if !plan.Done {
			if err := c.spreadViewers(ctx, f, t, plan, yes); err != nil {
				return fmt.Errorf("resize: %w", err)
			}
		}
		return c.print(plan, func(s terminal.Screen) []string {
			return s.Wrap(fmt.Sprintf("Viewers are spread over %s. Start the processors with VIEWER_INTENTS_TOPIC_PARTITIONS=%d.",
				terminal.Count(int64(n), "partition[s]"), n), 0)
		})
	})
}

func (c *console) spreadViewers(
	ctx context.Context, f *cluster.Cluster, t *viewers.Topics, plan *resize.ViewersPlan, yes bool,
) error {
	ingestion, err := f.IngestionPartitions(ctx)
	if err != nil {
		return err
	}
	if err := c.confirm(ctx, fmt.Sprintf("This moves %s from %d to %d partitions. There is no way back.",
		terminal.Count(plan.Pairs, "like[s] of [a viewer|viewers]"), plan.From, plan.To), yes); err != nil {
		return err
	}
	show, end := c.progressOrLines("read", "records")
	err = resize.Viewers(ctx, t, plan.To, ingestion, show)
	if end(); err != nil {
		return fmt.Errorf("%w; run the command again to finish: until then, viewers' likes may wait", err)
	}
	c.done("viewers resized", "from", plan.From, "to", plan.To)
	return nil
}
