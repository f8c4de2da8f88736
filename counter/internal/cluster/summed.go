package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/wait"
	"distributed-counter/processor/window"
)

// ErrStopped is the error if no processor runs.
var ErrStopped = errors.New("no processor is running: start the processors")

// Patience is how long a partition may make no progress before a verb gives up.
const Patience = 2 * time.Minute

// AwaitSummed waits until the repartition topic has the sums of all likes so far, which usually takes a fraction of a
// second.
func (c *Cluster) AwaitSummed(ctx context.Context) error {
	topic := c.Topics.Ingestion
	listed, err := c.List.Topics(ctx, topic)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	ends, err := c.Books().AwaitTransactions(ctx, topic)
	if err != nil {
		return err
	}
	for _, p := range slices.Sorted(maps.Keys(ends[topic])) {
		err := c.Await(ctx, c.Group, ErrStopped, ends[topic][p], func() (int64, error) {
			r, err := c.Books().RangeCutShort(ctx, c.Topics.Positions, p)
			if err != nil {
				return 0, err
			}
			pos, _, err := LastPosition(ctx, c, r, window.ParseIngestionPosition)
			if pos == nil || pos.From != listed[topic].ID || pos.Resuming {
				return 0, UnlessDeleted(err)
			}
			return pos.Next, nil
		})
		if err != nil {
			return err
		}
	}
	_, err = c.Books().AwaitTransactions(ctx, c.Topics.Repartition)
	return err
}

// Await waits until the offset that reached returns has come to a goal. It returns the error stopped if the group
// that does this work has no member for some time.
func (c *Cluster) Await(
	ctx context.Context, group string, stopped error, goal kadm.ListedOffset, reached func() (int64, error),
) error {
	const restart = 15 * time.Second // for which the group may be empty
	at, moved, told := int64(0), time.Now(), time.Now()
	for pause := 10 * time.Millisecond; ; pause = min(pause*3/2, time.Second) {
		now, err := reached()
		if err != nil || now >= goal.Offset {
			return err
		}
		if now != at {
			at, moved = now, time.Now()
		}
		if time.Since(moved) > Patience {
			return fmt.Errorf(`no processor has handled a record of %s/%d for %v: "counter status" shows the reason`,
				goal.Topic, goal.Partition, Patience)
		}
		if time.Since(told) > restart {
			if members, err := c.Members(ctx, group); len(members) == 0 {
				return cmp.Or(err, stopped)
			}
			told = time.Now()
			c.Sayf("waiting for %d records of %s/%d", goal.Offset-at, goal.Topic, goal.Partition)
		}
		if !wait.Sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}
