package partition

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/processor/internal/pace"
)

// underWay is the last transaction that the task has begun.
type underWay struct {
	done      chan error // gets the result; nil once that is handled
	began     time.Time
	upTo      time.Time // all records from before this instant are in this transaction or an earlier one
	watermark time.Time // how far it has read, also if the watermark is held
	sums      int
	bytes     int
}

// written is what this attempt's transactions have written, including the one under way, and where that lies.
type written struct {
	position *kgo.Record                      // the last position record; nil before the first transaction
	next     int64                            // the next ingestion offset according to that record
	batches  map[int32]*transaction.Partition // what the last transaction writes, by repartition partition

	// These are known once a transaction has committed.
	at           time.Time       // when the last transaction ended
	lastBatch    map[int32]int64 // the offset of the last batch in each repartition partition
	positionsEnd int64           // where the last transaction has left the topic of positions
}

func newWritten() written {
	return written{batches: make(map[int32]*transaction.Partition), lastBatch: make(map[int32]int64)}
}

// commit begins the transaction that writes the sums and dead letters collected since the previous commit.
func (r *partitionRun) commit(ctx context.Context) {
	txn := underWay{done: make(chan error, 1), began: time.Now(), upTo: r.in.caughtUpTo, sums: r.combiner.Sums()}
	flush := r.flush()
	r.reportKeyWindow()
	records := r.dead.letters
	for p, batches := range flush.Batches {
		for _, b := range batches {
			records = append(records, &kgo.Record{Topic: r.Topics.Repartition, Partition: int32(p), Value: b})
		}
	}
	sums := records[len(r.dead.letters):]
	r.traced.WriteBatches(sums, len(flush.Batches), int(r.producer.MaxBatch(r.Topics.Repartition)))
	if flush.Position.Next != r.written.next {
		r.turn.readAt = txn.began
	}
	r.written.position = r.positionRecord(flush.Position)
	r.written.next = flush.Position.Next
	txn.watermark = time.UnixMilli(r.combiner.Position().Watermark)
	records = append(records, r.withLags(r.written.position, r.combiner.Lags())...)
	out := r.producer.Begin()
	r.producer.Add(records...)
	clear(r.written.batches)
	for p, batches := range flush.Batches {
		if batches != nil {
			r.written.batches[int32(p)] = out.To(r.Topics.Repartition, int32(p))
			r.Compress(r.written.batches[int32(p)], txn.watermark)
		}
	}
	r.dead = deadLetters{}
	txn.bytes = out.Size()
	r.txn = txn
	go func() {
		err := r.producer.End(ctx)
		if err == nil {
			r.Committed(pace.Transaction{Took: time.Since(txn.began)})
		}
		txn.done <- err
	}()
	r.in.sub.Signal() // the combiner is empty now, so the task can add records again
}

// finishTxn handles the result of a transaction.
func (r *partitionRun) finishTxn(ctx context.Context, err error) error {
	r.txn.done = nil
	r.written.at = time.Now()
	took := r.written.at.Sub(r.txn.began)
	r.Size.Done(r.txn.sums, r.txn.bytes, took, err != nil)
	r.combiner.Limit(r.Size.Records())
	if err != nil {
		return err
	}
	r.locate()
	r.turn.restEnds = r.written.at.Add(r.Pacer.Rest(took))
	r.traced.Committed()
	r.Progress.Advance(r.written.next)
	r.Progress.NoteResult()
	r.Progress.Watermark.Set(r.Clock.ToOurs(r.txn.watermark))
	if !r.txn.upTo.IsZero() {
		r.Progress.DoneUpTo(r.txn.upTo, nil)
	}
	r.startChores(ctx)
	return nil
}

// finish waits for the transaction under way.
func (r *partitionRun) finish(ctx context.Context) error {
	if r.txn.done == nil {
		return nil
	}
	return r.finishTxn(ctx, <-r.txn.done)
}
