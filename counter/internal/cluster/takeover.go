package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/window"
)

// Bounds of a takeover.
const (
	// takeovers is the maximum number of attempts. Each attempt fences a processor's task. That task
	// restarts within a tenth of a second and takes its transactional id back, so the attempt can fail.
	takeovers      = 20
	takeoverPause  = 250 * time.Millisecond
	takeoverWithin = 10 * time.Second // bounds each transaction
)

// TakeOver writes records in one transaction. It uses the transactional id of the
// COUNT task that owns a repartition partition. If the task is running, takeOver fences
// it; the task then starts again, and reads these records. The given function supplies the
// records. It is called in each attempt, after the task has been fenced. A failed attempt may have committed,
// so writing them twice must do no harm.
func (c *Cluster) TakeOver(ctx context.Context, partition int32, records func() ([]*kgo.Record, error)) error {
	id := window.TransactionalID(c.Topics.Changelog, partition)
	var err error
	began := time.Now()
	for range takeovers {
		err = c.tryTakeOver(ctx, id, records)
		restarting := errors.Is(err, errTooSlow) && time.Since(began) < RequestTimeout
		if !fenced(err) && !restarting {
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

// fenced reports whether a transaction may have failed because another producer had
// taken over its transactional id.
func fenced(err error) bool {
	for _, e := range []error{
		kerr.ProducerFenced, kerr.InvalidProducerEpoch, kerr.InvalidTxnState, kerr.InvalidProducerIDMapping,
		kerr.ConcurrentTransactions, kerr.TransactionAbortable, kerr.UnknownProducerID,
		kerr.UnknownServerError, // Kafka's answer to a commit that arrives while it is fencing the producer
	} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}

func (c *Cluster) tryTakeOver(ctx context.Context, id string, plan func() ([]*kgo.Record, error)) error {
	fencing, cancel := context.WithTimeout(ctx, FencePatience)
	defer cancel()
	p, err := NewProducer(fencing, c.Options(), id, takeoverWithin)
	if err != nil {
		return err
	}
	defer p.Close()
	records, err := plan()
	if err != nil {
		return err
	}
	ctx, cancel = context.WithTimeout(ctx, takeoverWithin)
	defer cancel()
	err = p.Commit(ctx, records...)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%w: %w", errTooSlow, err)
	}
	return err
}

var errTooSlow = errors.New("the transaction has timed out")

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
