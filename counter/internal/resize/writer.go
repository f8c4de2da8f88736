package resize

import (
	"context"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
)

// writer writes into topics that nobody else may write to. [writer.check] finds out
// whether somebody else did. A writer is safe for concurrent use. The records of a
// partition that come from one goroutine keep their order.
//
// It writes in transactions. Every resize command uses the same transactional id, and thus
// fences the writers of earlier commands. So if a suspended command resumes after another
// command has done the work, Kafka refuses the suspended command's records.
type writer struct {
	r        *Resizer
	producer *cluster.Producer
	ctx      context.Context //nolint:containedctx // a record may be sent after the goroutine that queued it has ended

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
	// deliveryTimeout bounds how long Kafka may take for a transaction. It is long because Kafka first
	// has to write the end marker of the previous transaction, which can be slow; see openPatience.
	deliveryTimeout = openPatience
)

// writerID returns the transactional id of all writers.
func (r *Resizer) writerID() string { return r.cfg.Topics.Resize + "/writer" }

// newWriter returns a writer for the given topics. It fails if another command has taken
// the lock. Call newWriter only after creating the topics, because a producer cannot write to
// a topic that was recreated after the producer first used it. The writer works until ctx is done.
func (r *Resizer) newWriter(ctx context.Context, l *lock, topics map[string]topic) (*writer, error) {
	p, err := r.takeID(ctx, r.writerID())
	if err != nil {
		return nil, err
	}
	// Write a mark into the journal. The write succeeds only if this command still holds the lock.
	// If another command takes the lock after this point, the other command also fences this writer.
	if err := l.mark(ctx, writeKey); err != nil {
		p.Close()
		return nil, err
	}
	w := &writer{r: r, producer: p, ctx: ctx, written: make(map[string]map[int32]int64)}
	p.Limits = make(map[string]int32)
	for name, t := range topics {
		p.Limits[name] = int32(min(t.MaxBatch, cluster.MaxBatch))
		w.written[name] = make(map[int32]int64)
	}
	return w, nil
}

func (w *writer) close() { w.producer.Close() }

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
		ctx, cancel := context.WithTimeout(w.ctx, deliveryTimeout)
		defer cancel()
		if err := w.producer.Commit(ctx, w.waiting...); err != nil {
			w.err = fmt.Errorf("write: %w", err)
		}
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
				continue // the journal is written by the lock's producer, not by this writer
			}
			if has.To != written[int32(p)] {
				return fmt.Errorf("%s/%d ends at offset %d, expected %d: another program has written to this partition during the resize: stop all processors and other commands, and try again", topic, p, has.To, written[int32(p)])
			}
		}
	}
	return nil
}
