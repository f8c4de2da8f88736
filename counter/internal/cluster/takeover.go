package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/window"
)

// Bounds of a takeover.
const (
	// takeovers is the maximum number of attempts. An attempt fails if the task begins again meanwhile.
	takeovers     = 20
	takeoverPause = 250 * time.Millisecond
)

// TakeOver writes records in one transaction. It uses the transactional id of the
// COUNT task that owns a repartition partition. If the task is running, takeOver fences
// it; the task then starts again, and reads these records. The given function supplies the
// records. It is called in each attempt, after the task has been fenced. A failed attempt may have committed,
// so writing them twice must do no harm. They must be few: the task counts nothing meanwhile, and waits no longer than
// [schema.RequestWithin].
func (c *Cluster) TakeOver(ctx context.Context, partition int32, records func() ([]*kgo.Record, error)) error {
	id := window.TransactionalID(c.Topics.Changelog, partition)
	var err error
	began := time.Now()
	for range takeovers {
		err = c.tryTakeOver(ctx, id, partition, records)
		restarting := errors.Is(err, errTooSlow) && time.Since(began) < RequestTimeout
		if !transaction.Fenced(err) && !restarting {
			break
		}
		if !wait.Sleep(ctx, takeoverPause) {
			return ctx.Err()
		}
	}
	if err != nil {
		return fmt.Errorf("write with transactional id %s: %w", id, err)
	}
	return nil
}

func (c *Cluster) tryTakeOver(
	ctx context.Context, id string, partition int32, plan func() ([]*kgo.Record, error),
) error {
	fencing, cancel := context.WithTimeout(ctx, FencePatience)
	defer cancel()
	p, err := NewProducer(fencing, c.Options(), id, schema.RequestWithin)
	if err != nil {
		return err
	}
	defer p.Close()
	// The open transaction tells the fenced task to wait, however long the plan and its records take on this link.
	barrier := &kgo.Record{Topic: c.Topics.Changelog, Partition: partition, Key: []byte(window.BarrierKey)}
	if err := inTime(ctx, p.Write, barrier); err != nil {
		return err
	}
	records, err := plan()
	if err != nil {
		_ = inTime(ctx, p.Commit) // otherwise the task waits until the transaction times out
		return err
	}
	return inTime(ctx, p.Commit, records...)
}

// inTime bounds a write of a takeover.
func inTime(ctx context.Context, write func(context.Context, ...*kgo.Record) error, records ...*kgo.Record) error {
	ctx, cancel := context.WithTimeout(ctx, schema.RequestWithin)
	defer cancel()
	err := write(ctx, records...)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%w: %w", errTooSlow, err)
	}
	return err
}

var errTooSlow = errors.New("the transaction has timed out")

// AwaitResumed waits until COUNT has sent the running counts of all sums that a partition has now, unless no processor
// runs. A takeover that followed another without this wait might fence a task that is still starting, again and again.
func (c *Cluster) AwaitResumed(ctx context.Context, partition int32) error {
	topic := c.Topics.Repartition
	r, err := c.Books().RangeCutShort(ctx, topic, partition)
	if err != nil {
		return err
	}
	goal := kadm.ListedOffset{Topic: topic, Partition: partition, Offset: r.To}
	err = c.Await(ctx, c.CountGroup(), ErrStopped, goal, func() (int64, error) {
		offsets, err := offsetmeta.Fetch(ctx, c.Admin, c.CountGroup())
		if sent := offsets[topic][partition].Sent; sent != nil {
			return *sent, nil
		}
		return 0, err
	})
	if errors.Is(err, ErrStopped) {
		return nil
	}
	return err
}

// FencePatience is the longest time to wait for an open transaction to end. While topics were being
// deleted, Kafka was seen to take 34 s to write the end marker.
const FencePatience = time.Minute

// Fence takes over a transactional id by requesting a producer id for it, as a new producer
// would. Fence returns nil once the previous producer's open transaction has ended.
func (c *Cluster) Fence(ctx context.Context, id string) error {
	const timeout = time.Second // the request needs a transaction timeout, but no transaction follows
	ctx, cancel := context.WithTimeout(ctx, FencePatience)
	defer cancel()
	if _, err := transaction.Fence(ctx, c.Client, transaction.Config{ID: id, Timeout: timeout}); err != nil {
		return fmt.Errorf("abort transaction %s: %w", id, err)
	}
	return nil
}
