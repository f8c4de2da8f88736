package resize

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// lock keeps two "counter resize" commands from working at the same time. The lock is a transactional
// id: only the command that took the id last may change anything. If a command has lost the lock,
// its next write to the [journal] fails.
type lock struct {
	cl    *kgo.Client
	topic string
}

func (r *Resizer) lock(ctx context.Context) (*lock, error) {
	topic := r.cfg.Topics.Resize
	cl, err := r.takeID(ctx, topic,
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.UnknownTopicRetries(-1), kgo.RecordDeliveryTimeout(deliveryTimeout), kgo.RetryTimeout(deliveryTimeout),
	)
	if err != nil {
		return nil, err
	}
	if err := r.cfg.Fence(ctx, r.writerID()); err != nil { // an interrupted command may have left its transaction open
		cl.Close()
		return nil, err
	}
	return &lock{cl, topic}, nil
}

func (l *lock) close() { l.cl.Close() }

// mark writes a key into the journal. It fails if another command has taken the lock
// in the meantime. A command writes a mark before each step that requires the lock.
func (l *lock) mark(ctx context.Context, key []byte) error { return l.write(ctx, key, nil) }

// write writes a record into the journal.
func (l *lock) write(ctx context.Context, key, value []byte) error {
	writing, cancel := context.WithTimeout(ctx, deliveryTimeout)
	defer cancel()
	err := commit(writing, l.cl, &kgo.Record{Topic: l.topic, Partition: journalPartition, Key: key, Value: value})
	if err == nil {
		return nil
	}
	// End the failed transaction, so that the client can begin another one: an interrupted command
	// still has to write a mark before it deletes its copy of the topics. If the outcome of the commit
	// is unknown, the client cannot abort: it can only repeat the commit.
	end := kgo.TryAbort
	if errors.Is(err, errCommit) && (errors.Is(err, writing.Err()) || errors.Is(err, kerr.UnknownServerError)) {
		end = kgo.TryCommit
	}
	ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
	defer cancel()
	_ = l.cl.AbortBufferedRecords(ending)
	_ = l.cl.EndTransaction(ending, end)
	if ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, kgo.ErrRecordTimeout) {
		return err
	}
	return fmt.Errorf("%w (has another resize begun?)", err)
}

// transactionTimeouts are tried in their order, until the brokers allow one.
var transactionTimeouts = []time.Duration{
	40 * time.Second, 20 * time.Second, 10 * time.Second, 5 * time.Second, 3 * time.Second, time.Second,
}

// takeID takes a transactional id from its previous owner, and returns a client with that id. It waits
// until Kafka has ended the transaction that the owner had open.
func (r *Resizer) takeID(ctx context.Context, id string, opts ...kgo.Opt) (cl *kgo.Client, err error) {
	ctx, cancel := context.WithTimeout(ctx, openPatience)
	defer cancel()
	for _, timeout := range transactionTimeouts {
		own := []kgo.Opt{kgo.TransactionalID(id), kgo.TransactionTimeout(timeout)}
		if cl, err = kgo.NewClient(r.options(append(own, opts...)...)...); err != nil {
			return nil, fmt.Errorf("create producer: %w", err)
		}
		if _, _, err = cl.ProducerID(ctx); err == nil {
			return cl, nil
		}
		cl.Close()
		if !errors.Is(err, kerr.InvalidTransactionTimeout) {
			break
		}
	}
	return nil, fmt.Errorf("take transactional id %s: %w", id, err)
}
