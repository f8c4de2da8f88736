package resize

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// writer writes into topics that nobody else may write to. [writer.check] finds out
// whether somebody else did. A writer is safe for concurrent use. The records of a
// partition that come from one goroutine keep their order.
//
// It writes in transactions. Every resize command uses the same transactional id, and thus
// fences the writers of earlier commands. So if a suspended command resumes after another
// command has done the work, Kafka refuses the suspended command's records.
type writer struct {
	r   *Resizer
	cl  *kgo.Client
	ctx context.Context //nolint:containedctx // a record may be sent after the goroutine that queued it has ended

	mu      sync.Mutex // guards the fields below
	waiting []*kgo.Record
	bytes   int                        // the total size of the waiting records
	written map[string]map[int32]int64 // the end offset that each partition should have
	err     error                      // the first error
}

const (
	// writerBytes and writerRecords limit the size of a transaction.
	writerBytes   = 16 << 20
	writerRecords = 50_000
	// maxBatch is the maximum size of a batch of records, in bytes. Processors use the same limit.
	maxBatch = 1_000_000
	// deliveryTimeout bounds how long Kafka may take to store a record. It is long because Kafka first
	// has to write the end marker of the client's previous transaction, which can be slow; see openPatience.
	deliveryTimeout = openPatience
)

// writerID returns the transactional id of all writers.
func (r *Resizer) writerID() string { return r.cfg.Topics.Resize + "/writer" }

// newWriter returns a writer for the given topics. It fails if another command has taken
// the lock. Call newWriter only after creating the topics, because a Kafka client cannot write to
// a topic that was recreated after the client first used it. The writer works until ctx is done.
func (r *Resizer) newWriter(ctx context.Context, l *lock, topics map[string]topic) (*writer, error) {
	cl, err := r.takeID(ctx, r.writerID(),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()), // compression would slow the resize down
		kgo.MaxBufferedRecords(writerRecords),
		kgo.UnknownTopicRetries(-1), // a new topic takes a moment to be known everywhere
		kgo.RecordDeliveryTimeout(deliveryTimeout),
		kgo.ProducerBatchMaxBytesFn(func(name string) int32 {
			if t := topics[name]; t.MaxBatch > 0 {
				return int32(min(t.MaxBatch, maxBatch))
			}
			return maxBatch
		}),
	)
	if err != nil {
		return nil, err
	}
	// Write a mark into the journal. The write succeeds only if this command still holds the lock.
	// If another command takes the lock after this point, the other command also fences this writer.
	if err := l.mark(ctx, writeKey); err != nil {
		cl.Close()
		return nil, err
	}
	w := &writer{r: r, cl: cl, ctx: ctx, written: make(map[string]map[int32]int64)}
	for name := range topics {
		w.written[name] = make(map[int32]int64)
	}
	return w, nil
}

func (w *writer) close() { w.cl.Close() }

// write queues a record to be written. If any write has failed so far, it returns the first such error.
func (w *writer) write(rec *kgo.Record) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting = append(w.waiting, rec)
	w.bytes += len(rec.Key) + len(rec.Value)
	if len(w.waiting) >= writerRecords || w.bytes >= writerBytes {
		w.commit()
	}
	return w.err
}

// flush waits until everything is stored.
func (w *writer) flush() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.commit()
	return w.err
}

// commit writes the waiting records in one transaction. The caller holds mu.
func (w *writer) commit() {
	if w.err == nil && len(w.waiting) > 0 {
		w.err = commit(w.ctx, w.cl, w.waiting...)
	}
	ended := make(map[string]map[int32]bool)
	for _, rec := range w.waiting {
		w.written[rec.Topic][rec.Partition]++
		if ended[rec.Topic] == nil {
			ended[rec.Topic] = make(map[int32]bool)
		}
		if !ended[rec.Topic][rec.Partition] {
			ended[rec.Topic][rec.Partition] = true
			w.written[rec.Topic][rec.Partition]++ // the transaction's end marker takes up one offset
		}
	}
	clear(w.waiting)
	w.waiting, w.bytes = w.waiting[:0], 0
}

// check flushes the writer, and then makes sure that the topics have what was
// written, and nothing else. Extra records could come from a suspended processor that has resumed.
func (w *writer) check() error {
	if err := w.flush(); err != nil {
		return err
	}
	for topic, written := range w.written {
		ranges, err := w.r.ranges(w.ctx, topic)
		if err != nil {
			return err
		}
		for p, has := range ranges {
			if topic == w.r.cfg.Topics.Resize && p == journalPartition {
				continue // the journal is written by the lock's client, not by this writer
			}
			if has.To != written[int32(p)] {
				return fmt.Errorf("%s/%d ends at offset %d, expected %d: another program has written to this partition during the resize: stop all processors and other commands, and try again", topic, p, has.To, written[int32(p)])
			}
		}
	}
	return nil
}

// errCommit is wrapped in the returned error if the request to commit a transaction fails.
var errCommit = errors.New("commit")

// commit writes records in one transaction of a client. It returns when ctx is done, even if the
// client would go on trying forever.
func commit(ctx context.Context, cl *kgo.Client, records ...*kgo.Record) error {
	if err := cl.BeginTransaction(); err != nil {
		return fmt.Errorf("begin a transaction: %w", err)
	}
	var failed atomic.Pointer[error]
	for _, rec := range records {
		cl.Produce(ctx, rec, func(rec *kgo.Record, err error) {
			if err != nil {
				err = fmt.Errorf("write to %s/%d: %w", rec.Topic, rec.Partition, err)
				failed.CompareAndSwap(nil, &err)
			}
		})
	}
	err := cl.Flush(ctx)
	if first := failed.Load(); first != nil {
		return *first
	}
	if err != nil {
		return fmt.Errorf("write: %w", err)
	}
	// If the client has written to a partition that is not yet in its metadata, EndTransaction
	// returns nil without committing. So wait until the client knows the leader of each partition.
	for _, rec := range records {
		for leader := int32(-1); leader < 0; {
			if leader, _, _ = cl.PartitionLeader(rec.Topic, rec.Partition); leader < 0 {
				select {
				case <-time.After(time.Millisecond):
				case <-ctx.Done():
					return ctx.Err()
				}
			}
		}
	}
	if err := cl.EndTransaction(ctx, kgo.TryCommit); err != nil {
		return fmt.Errorf("%w: %w", errCommit, err)
	}
	return nil
}
