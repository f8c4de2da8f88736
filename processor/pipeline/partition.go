package pipeline

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/schema"
	"distributed-counter/processor/window"
)

// partition runs one attempt of a PARTITION task. It finds the task's position, and reads likes from there. Likes are
// summed in memory. A transaction is open only for as long as it takes to write the sums and to commit them. The
// transaction has to be short, because COUNT cannot read past an open transaction in the repartition topic.
func (w *worker) partition(ctx context.Context, base *task) error {
	if err := w.awaitPartition(ctx, base.partition); err != nil {
		return err
	}
	t := &partitionTask{base}
	producer, pos, resume, err := t.findPosition(ctx)
	if err != nil {
		return err
	}
	defer producer.close()
	r := &partitionRun{
		partitionTask: t,
		producer:      producer,
		clockAt:       time.Now(), // findPosition has compared the clocks
		traced:        tracedLikes{tracer: w.cfg.Tracer},
		combiner: window.NewCombiner(window.CombinerConfig{
			IngestionPartition: int(t.partition), RepartitionPartitions: w.cfg.RepartitionPartitions,
			Grace: w.cfg.Grace,
			Keys:  w.cfg.Keys, MaxSums: w.cfg.Memory.Sums,
			MaxBatch: int(producer.most(w.cfg.Topics.Repartition)) - recordOverhead,
			Resume:   resume, LeaveOut: 1 + rand.Int64N(maxLeftOut),
		}, pos),
	}
	ctx, stop := context.WithCancel(ctx)
	defer r.looking.Wait()
	defer stop()
	r.combiner.Limit(t.size.records())
	if err := r.findKeys(ctx); err != nil {
		return err
	}
	// r.standby.keys may refer to the set of idempotency keys that the combiner now uses. The combiner is about to add
	// the keys of uncommitted likes to this set. Drop the reference, so that no later attempt reuses the set.
	r.standby.keys = knownKeys{}
	t.resume("reading likes", pos.Next)
	if w.cfg.Dev && t.partition == 0 {
		creating, stop := context.WithCancel(ctx)
		done := make(chan struct{})
		go func() { defer close(done); t.createLikes(creating) }()
		defer func() { stop(); <-done }()
	}
	for {
		err := r.read(ctx)
		if lost := (*kgo.ErrDataLoss)(nil); errors.As(err, &lost) {
			r.truncated(lost)
		} else if !errors.Is(err, kerr.OffsetOutOfRange) {
			return err
		} else if err := r.outOfRange(ctx); err != nil {
			return err
		}
	}
}

// maxLeftOut bounds how many places in the chain a task skips in its first commit. (The chain is the sequence of
// batches made from one ingestion partition.) Each task skips a random number of places, so that COUNT can distinguish
// the batches of different tasks; see [window.IngestionPosition.Chain]. The bound is large enough that two tasks hardly
// ever choose the same number, and small enough that a chain has room for 2³¹ tasks.
const maxLeftOut = 1 << 32

// partitionTask is a task of PARTITION.
type partitionTask struct{ *task }

// partitionRun is a PARTITION task that reads likes.
type partitionRun struct {
	*partitionTask
	producer   *producer
	combiner   *window.Combiner
	sub        *subscription
	rest       []*kgo.Record    // the records of the last fetch that have not been passed to the combiner yet
	unreadable *unreadableBatch // an unreadable batch that follows the records in r.rest; nil if there is none
	fetchedAt  time.Time        // when records were last added, or [subscription.suspect] was last called
	caughtUpAt endOffset        // the watermark follows the clock once the task has read up to this end offset
	caughtUpTo time.Time        // the combiner has every record that was in the partition at this instant

	traced    tracedLikes
	dead      []*kgo.Record
	deadBytes int
	keysFull  bool               // see waitForKeys
	keys      []window.RecordKey // reused by expectKeys
	expected  int64              // expectKeys has passed the keys before this offset to the combiner

	txnDone   chan error  // result of the transaction under way; nil if there is none
	position  *kgo.Record // position record of the transaction under way, or else of the previous transaction
	next      int64       // the next ingestion offset according to that record
	txnBegan  time.Time   // when the transaction began
	upTo      time.Time   // all records from before this instant are in this transaction or an earlier one
	watermark time.Time   // the watermark in the position record
	sums      int         // how many sums the transaction writes
	txnBytes  int         // the size of the transaction's records
	deletedAt time.Time   // when old positions were last deleted
	clockAt   time.Time   // when the brokers' clock was last checked
	looking   sync.WaitGroup
	atClock   atomic.Bool // set while the brokers' clock is being checked
}

// deletePositionsInterval is the time between two deletions of outdated positions.
const deletePositionsInterval = time.Minute

func (r *partitionRun) read(ctx context.Context) (err error) {
	topic := r.w.cfg.Topics.Ingestion
	pos := r.combiner.Position()
	// The epoch lets the reader detect that the broker has lost records before this
	// offset, even if new records have since taken the lost offsets.
	from := kgo.NewOffset().At(pos.Next).WithEpoch(pos.Epoch)
	r.sub = r.w.likesReader.subscribeBriefly(topic, r.partition, from, r.w.unread(topic, r.partition, pos.Next))
	defer r.sub.close()
	r.rest, r.unreadable, r.fetchedAt, r.expected = nil, nil, time.Now(), 0
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		if r.txnDone == nil && (r.combiner.Dirty() || len(r.dead) > 0) {
			if wait := time.Until(nextBeat(r.txnBegan, r.w.commitInterval())); wait <= 0 || r.full() {
				if err := r.hold(); err != nil {
					return err
				}
				r.commit(ctx)
			} else {
				timer.Reset(wait)
			}
		}
		ready := r.sub.ready
		if r.full() {
			ready = nil // add nothing until the transaction under way is done
		}
		select {
		case <-ctx.Done():
			return r.finish(ctx)
		case <-ready:
			if err := r.fetch(); err != nil {
				if end := r.finish(ctx); end != nil {
					return end
				}
				return err
			}
		case err := <-r.txnDone:
			if err := r.finishTxn(ctx, err); err != nil {
				return err
			}
		case e := <-r.endOffsets:
			if r.caughtUpAt.clock.IsZero() {
				r.caughtUpAt = e
			}
			r.advanceWatermark()
			if r.txnDone == nil && !r.combiner.Dirty() && len(r.dead) == 0 && !r.caughtUpTo.IsZero() {
				r.stall.upTo(r.caughtUpTo, nil)
			}
			if at := r.caughtUpAt.clock; !at.IsZero() && min(time.Since(at), time.Since(r.fetchedAt)) >= suspectAfter {
				r.fetchedAt = time.Now()
				r.sub.suspect()
			}
		case <-timer.C:
		case <-r.w.likesReader.done:
			return r.finish(ctx)
		}
	}
}

// full reports whether the task must commit before it adds more records.
func (r *partitionRun) full() bool {
	return r.keysFull || r.combiner.Full() || r.deadBytes >= min(maxDeadBytes, r.size.bytes)
}

// fetch adds the remaining records of the last fetch. If none remain, it adds the records of the next fetch.
func (r *partitionRun) fetch() error {
	if len(r.rest) > 0 || r.unreadable != nil {
		r.add()
		r.sub.signal()
		return nil
	}
	f := r.sub.take()
	r.rest, r.unreadable = f.records, f.unreadable
	r.add()
	return r.sub.failed(f)
}

// add passes records of the last fetch to the combiner, until none remain or [partitionRun.full] reports true.
func (r *partitionRun) add() {
	r.fetchedAt = time.Now()
	_, now, known := r.w.clock.at(r.fetchedAt)
	ms, most, n := now.UnixMilli(), int64(math.MaxInt64), 0
	if known {
		most = now.Add(r.w.jump()).UnixMilli()
	}
	epoch := r.combiner.Position().Epoch
	for len(r.rest) > 0 && !r.full() {
		rec := r.rest[0]
		if rec.LeaderEpoch != epoch {
			epoch = rec.LeaderEpoch
			r.combiner.ReadEpoch(epoch)
		}
		if rec.Attrs.IsControl() {
			r.rest = r.rest[1:]
			r.combiner.Skip(rec.Offset)
			continue
		}
		// An event time set by the broker is taken as it is, unless the broker's
		// clock has jumped. Any other event time comes from a client and may be
		// wrong: if it is in the future, the current time is used instead.
		at := rec.Timestamp.UnixMilli()
		if at > ms && (at > most || rec.Attrs.TimestampType() != appendTime) {
			if at > ms+schema.MaxAhead.Milliseconds() {
				r.w.metrics.ahead.Inc()
			}
			at = ms
		}
		err := r.addLikes(rec, at)
		if errors.Is(err, window.ErrKeysFull) {
			r.waitForKeys()
			break
		}
		r.rest = r.rest[1:]
		switch {
		case err == nil:
			n++
		case errors.Is(err, window.ErrRepeated):
			r.w.metrics.repeated.Inc()
		default:
			r.addDeadLetter(rec, err)
		}
	}
	if r.unreadable != nil && len(r.rest) == 0 && !r.full() {
		r.combiner.ReadEpoch(r.unreadable.epoch)
		r.combiner.Skip(r.unreadable.next - 1)
		r.addDeadBatch(r.unreadable)
		r.unreadable = nil
	}
	if len(r.rest) == 0 && r.unreadable == nil {
		r.sub.processed()
	}
	r.w.metrics.read.Add(float64(n))
	r.advanceWatermark()
}

// appendTime is the timestamp type of a record whose time the broker set.
const appendTime = 1

// advanceWatermark lets the watermark follow the clock. r.caughtUpAt holds the partition's end offset at some instant.
// Once the task has read up to that offset, the watermark advances to that instant minus IdleAfter. The end offset is
// needed because a lack of new records does not prove that the partition is idle: the broker may simply be unreachable.
func (r *partitionRun) advanceWatermark() {
	if r.caughtUpAt.clock.IsZero() || r.combiner.Next() < r.caughtUpAt.offset {
		return
	}
	now, _, _ := r.w.clock.at(r.caughtUpAt.clock)
	r.combiner.AdvanceWatermark(now.Add(-r.w.cfg.IdleAfter).UnixMilli())
	r.caughtUpTo = r.caughtUpAt.clock
	r.caughtUpAt = endOffset{}
}

// commit begins the transaction that writes the sums and dead letters collected since the previous commit.
func (r *partitionRun) commit(ctx context.Context) {
	r.txnBegan, r.upTo, r.sums = time.Now(), r.caughtUpTo, r.combiner.Sums()
	flush := r.combiner.Flush(int(r.w.ingestionPartitions.Load()))
	records := r.dead
	for p, batches := range flush.Batches {
		for _, b := range batches {
			records = append(records, &kgo.Record{Topic: r.w.cfg.Topics.Repartition, Partition: int32(p), Value: b})
		}
	}
	r.traced.writeBatches(records[len(r.dead):], len(flush.Batches), int(r.producer.most(r.w.cfg.Topics.Repartition)))
	r.position, r.next = r.positionRecord(flush.Position), flush.Position.Next
	r.watermark = time.UnixMilli(flush.Position.Watermark)
	records = append(records, r.position)
	txn := r.producer.begin()
	r.producer.add(records...)
	for p := range flush.Batches {
		r.w.compress(txn.To(r.w.cfg.Topics.Repartition, int32(p)), r.watermark)
	}
	r.dead, r.deadBytes, r.txnBytes = nil, 0, txn.Size()
	txnDone := make(chan error, 1)
	r.txnDone = txnDone
	go func() {
		err := r.producer.end(ctx)
		if err == nil {
			r.committed(time.Since(r.txnBegan))
		}
		txnDone <- err
	}()
	r.sub.signal() // the combiner is empty now, so the task can add records again
}

// finishTxn handles the result of a transaction.
func (r *partitionRun) finishTxn(ctx context.Context, err error) error {
	r.txnDone = nil
	r.size.done(r.sums, r.txnBytes, time.Since(r.txnBegan), err != nil)
	r.combiner.Limit(r.size.records())
	if err != nil {
		return err
	}
	r.producer.locate(r.position)
	r.traced.committed()
	r.stall.advance(r.next)
	r.stall.result()
	r.stall.reached(r.w.clock.toOurs(r.watermark))
	if time.Since(r.clockAt) >= clockInterval {
		r.clockAt = time.Now()
		position, before, after := r.position, r.txnBegan, r.clockAt
		r.looking.Go(func() { r.lookAtClock(ctx, position, before, after) })
	}
	if !r.upTo.IsZero() {
		r.stall.upTo(r.upTo, nil)
	}
	if time.Since(r.deletedAt) >= deletePositionsInterval {
		r.deletedAt = time.Now()
		r.deleteBefore(ctx, r.w.cfg.Topics.Positions, r.position.Offset)
	}
	return nil
}

// finish waits for the transaction under way.
func (r *partitionRun) finish(ctx context.Context) error {
	if r.txnDone == nil {
		return nil
	}
	return r.finishTxn(ctx, <-r.txnDone)
}
