package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/erase"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/terminal"
)

// erasedViewers is the result of "counter erase --viewer".
type erasedViewers struct {
	Viewers int `json:"viewers"`
	// GoneBy is when neither Kafka nor a running processor holds the ids any more; zero if no time is promised.
	GoneBy time.Time `json:"gone_by,omitzero"`
}

func (c *console) eraseViewers(ctx context.Context, ids []string, yes bool) error {
	for _, id := range ids {
		if err := pairs.CheckViewer(id); err != nil {
			return fmt.Errorf("%q is not the id of a viewer: %w", id, err)
		}
	}
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))
	return c.withViewers(ctx, func(_ *cluster.Cluster, t *viewers.Topics) error {
		plan := "This takes back all likes of " + visibleIDs(ids) + ". It cannot be undone."
		if err := c.confirm(ctx, plan, yes); err != nil {
			return err
		}
		if err := erase.Viewers(ctx, t, ids); err != nil {
			return fmt.Errorf("erase: %w", err)
		}
		c.done("viewers erased", "viewers", len(ids)) // without the ids, which a log would keep
		result, when := erasedViewers{Viewers: len(ids)}, ""
		if keeps, err := erase.Keeps(ctx, t); err != nil {
			when = fmt.Sprintf("It is not known when their ids leave Kafka: %v.", err)
		} else {
			result.GoneBy = time.Now().Add(keeps).UTC().Truncate(time.Second)
			when = "If processors keep running, and their consumer groups are kept, their ids leave Kafka and the stores by " +
				result.GoneBy.Format(time.RFC3339) + ". Backups, exports, copies, and quarantined stores keep them. " +
				"This time follows from the topics' settings. It does not hold on brokers that report these " +
				"but clean by other rules, such as MSK Express, and this command cannot recognize such brokers."
		}
		return c.print(result, func(s terminal.Screen) []string {
			return append([]string{"erased " + terminal.Count(int64(len(ids)), "viewer[s]")}, s.Wrap(when, 0)...)
		})
	})
}
