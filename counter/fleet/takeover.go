package fleet

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Bounds of a takeover.
const (
	// takeovers is the maximum number of attempts. Each attempt fences a processor's task. That task
	// restarts within a tenth of a second and takes its transactional id back, so the attempt can fail.
	takeovers      = 20
	takeoverPause  = 250 * time.Millisecond
	takeoverWithin = 10 * time.Second // bounds each attempt, from the moment at which the task is fenced
)

// takeOver writes records in one transaction. It uses the transactional id of the
// COUNT task that owns a repartition partition. If the task is running, takeOver fences
// it; the task then starts again, and reads these records. The given function supplies the
// records. It is called in each attempt, after the task has been fenced.
func (f *Fleet) takeOver(ctx context.Context, partition int32, records func() ([]*kgo.Record, error)) error {
	id := fmt.Sprintf("%s/%d", f.cfg.Topics.Changelog, partition)
	var err error
	timeout := takeoverWithin
	for range takeovers {
		err = f.tryTakeOver(ctx, id, timeout, records)
		if errors.Is(err, kerr.InvalidTransactionTimeout) && timeout > time.Second {
			timeout /= 2 // the brokers allow only shorter transactions
			continue
		}
		if err == nil || !fenced(err) {
			break
		}
		select {
		case <-time.After(takeoverPause):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err != nil {
		return fmt.Errorf("write with transactional id %s: %w", id, err)
	}
	return nil
}

// fenced reports whether a transaction failed because another producer had
// taken over its transactional id.
func fenced(err error) bool {
	for _, e := range []error{
		kerr.ProducerFenced, kerr.InvalidProducerEpoch, kerr.InvalidTxnState, kerr.InvalidProducerIDMapping,
		kerr.ConcurrentTransactions, kerr.TransactionAbortable, kerr.UnknownProducerID,
	} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}

func (f *Fleet) tryTakeOver(
	ctx context.Context, id string, timeout time.Duration, plan func() ([]*kgo.Record, error),
) error {
	cl, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(f.cfg.Brokers...),
		kgo.ClientID("distributed-counter-operator"),
		kgo.TransactionalID(id),
		kgo.TransactionTimeout(timeout),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.ProducerLinger(0),
	}, f.cfg.Kafka...)...)
	if err != nil {
		return fmt.Errorf("create client: %w", err)
	}
	defer cl.Close()
	fencing, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if _, _, err := cl.ProducerID(fencing); err != nil { // this fences the task
		return err
	}
	ctx, cancel = context.WithTimeout(ctx, takeoverWithin)
	defer cancel()
	records, err := plan()
	if err != nil {
		return err
	}
	if err := cl.BeginTransaction(); err != nil {
		return err
	}
	if err := cl.ProduceSync(ctx, records...).FirstErr(); err != nil {
		return err
	}
	// If the client has written to a partition that is not yet in its metadata, EndTransaction
	// returns nil without committing. So wait until the client knows the leader of each partition.
	for _, r := range records {
		for leader := int32(-1); leader < 0; {
			if leader, _, _ = cl.PartitionLeader(r.Topic, r.Partition); leader < 0 && !pause(ctx, time.Millisecond) {
				return ctx.Err()
			}
		}
	}
	return cl.EndTransaction(ctx, kgo.TryCommit)
}

// pause waits for the duration d and returns true. It returns false early if ctx is done.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
