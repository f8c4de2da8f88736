package partition

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/suspect"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pace"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/schema"
	"distributed-counter/processor/transaction"
	"distributed-counter/processor/window"
)

// partitionRun is a PARTITION task that reads likes.
type partitionRun struct {
	*partitionTask
	producer   *commit.Producer
	combiner   *window.Combiner
	sub        *fetch.Subscription
	remaining  []*kgo.Record          // the records of the last fetch that have not been passed to the combiner yet
	unreadable *fetch.UnreadableBatch // an unreadable batch that follows r.remaining; nil if there is none
	caughtUpAt health.EndOffset       // the watermark follows the clock once the task has read up to this end offset
	caughtUpTo time.Time              // the combiner has every record that was in the partition at this instant

	traced    task.TracedLikes
	dead      []*kgo.Record
	deadBytes int
	keys      []window.RecordKey // reused by expectKeys
	expected  int64              // expectKeys has passed the keys before this offset to the combiner

	batches      map[int32]*transaction.Partition // what the last transaction writes, by repartition partition
	lastBatch    map[int32]int64                  // the offset of this attempt's last batch in each of them
	positionsEnd int64                            // where the last transaction has left the topic of positions

	txnDone   chan error  // result of the transaction under way; nil if there is none
	position  *kgo.Record // position record of the transaction under way, or else of the previous transaction
	next      int64       // the next ingestion offset according to that record
	txnBegan  time.Time   // when the transaction began
	readAt    time.Time   // when the last transaction began that had read records; a watermark must not delay a like
	txnEnded  time.Time   // when the previous one ended
	restEnds  time.Time   // when the rest after it ends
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
	topic := r.Topics.Ingestion
	pos := r.combiner.Position()
	// The epoch lets the reader detect that the broker has lost records before this
	// offset, even if new records have since taken the lost offsets.
	from := kgo.NewOffset().At(pos.Next).WithEpoch(pos.Epoch)
	r.sub = r.Kafka.LikesReader.SubscribeBriefly(topic, r.Partition, from, r.Kafka.Unread(topic, r.Partition, pos.Next))
	defer r.sub.Close()
	r.remaining, r.unreadable, r.expected = nil, nil, 0
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		r.reportLeveled()
		if r.txnDone == nil && r.due() {
			if wait := r.untilCommit(); wait <= 0 || r.full() || r.holdsUpSuccessor() {
				if err := r.CheckHold(); err != nil {
					return err
				}
				r.commit(ctx)
			} else {
				timer.Reset(wait)
			}
		}
		ready := r.sub.Ready
		if r.full() {
			ready = nil // add nothing until the transaction under way is done
		}
		select {
		case <-ctx.Done():
			return r.stop(ctx)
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
		case e := <-r.EndOffsets:
			if r.caughtUpAt.Time.IsZero() {
				r.caughtUpAt = e
			}
			r.advanceWatermark()
			if r.txnDone == nil && !r.due() && !r.caughtUpTo.IsZero() {
				r.Progress.DoneUpTo(r.caughtUpTo, nil)
				r.Progress.Reached(r.Clock.ToOurs(time.UnixMilli(r.combiner.Position().Watermark)))
			}
			if at := r.caughtUpAt.Time; !at.IsZero() && len(r.remaining) == 0 {
				r.sub.Expect(at)
			}
		case <-timer.C:
		case <-r.yielding:
		case <-r.Kafka.LikesReader.Done:
			return r.finish(ctx)
		}
	}
}

func (r *partitionRun) pace() pace.Pace {
	pos := r.combiner.Position()
	return r.Pacer.Choose(time.Now(), r.stage.CommitInterval, pos.Known && r.InBacklog(time.UnixMilli(pos.Watermark)))
}

// untilCommit returns how long a commit that is due has to wait.
func (r *partitionRun) untilCommit() time.Duration {
	return max(time.Until(commit.NextBeat(r.readAt, r.pace().Interval)), time.Until(r.restEnds))
}

// due reports whether the task has to commit. Without likes, that is once a pane.
func (r *partitionRun) due() bool {
	if r.holdsUpSuccessor() {
		return true
	}
	return r.combiner.Due() || len(r.dead) > 0 || r.combiner.Dirty() && !r.lastCommitStands()
}

// full reports whether the task must commit before it adds more records.
func (r *partitionRun) full() bool {
	return r.combiner.Full() || r.deadBytes >= min(maxDeadBytes, r.Size.Bytes())
}

// fetch adds the remaining records of the last fetch. If none remain, it adds the records of the next fetch.
func (r *partitionRun) fetch() error {
	if len(r.remaining) > 0 || r.unreadable != nil {
		r.add()
		r.sub.Signal()
		return r.combiner.KeysErr()
	}
	f := r.sub.Take()
	r.remaining, r.unreadable = f.Records, f.Unreadable
	r.add()
	return cmp.Or(r.combiner.KeysErr(), r.sub.Failed(f))
}

// add passes records of the last fetch to the combiner, until none remain or [partitionRun.full] reports true.
func (r *partitionRun) add() {
	_, now, known := r.Clock.At(time.Now())
	ms, most, n := now.UnixMilli(), int64(math.MaxInt64), 0
	if known {
		most = now.Add(r.Clock.Behind() + r.MaxJump()).UnixMilli()
	}
	epoch := r.combiner.Position().Epoch
	for ahead := 0; len(r.remaining) > 0 && !r.full(); ahead-- {
		if ahead == 0 {
			ahead = r.combiner.Prefetch(len(r.remaining), func(i int) []byte { return r.remaining[i].Value })
		}
		rec := r.remaining[0]
		if rec.LeaderEpoch != epoch {
			epoch = rec.LeaderEpoch
			r.combiner.ReadEpoch(epoch)
		}
		if rec.Attrs.IsControl() {
			r.remaining = r.remaining[1:]
			r.combiner.Skip(rec.Offset)
			continue
		}
		// An event time set by the broker is taken as it is, unless the broker's
		// clock has jumped. Any other event time comes from a client and may be
		// wrong: if it is in the future, the current time is used instead.
		at := rec.Timestamp.UnixMilli()
		if at > ms && (at > most || rec.Attrs.TimestampType() != commit.AppendTime) {
			if at > ms+schema.MaxAhead.Milliseconds() {
				r.Metrics.Ahead.Inc()
			}
			at = ms
		}
		err := r.addLikes(rec, at)
		if errors.Is(err, window.ErrKeysFull) {
			break // the disk has failed; fetch ends the attempt
		}
		r.remaining = r.remaining[1:]
		switch {
		case err == nil:
			n++
			if suspect.Possible(rec) {
				r.reportSuspect(rec)
			}
		case errors.Is(err, window.ErrRepeated):
			r.Metrics.Repeated.Inc()
		default:
			r.addDeadLetter(rec, err)
		}
	}
	if r.unreadable != nil && len(r.remaining) == 0 && !r.full() {
		r.combiner.ReadEpoch(r.unreadable.Epoch)
		r.combiner.Skip(r.unreadable.Next - 1)
		r.addDeadBatch(r.unreadable)
		r.unreadable = nil
	}
	if len(r.remaining) == 0 && r.unreadable == nil {
		r.sub.Processed()
	}
	r.Metrics.Read.Add(float64(n))
	r.advanceWatermark()
}

// advanceWatermark lets the watermark follow the clock. r.caughtUpAt holds the partition's end offset at some instant.
// Once the task has read up to that offset, the watermark advances to that instant minus IdleAfter. The end offset is
// needed because a lack of new records does not prove that the partition is idle: the broker may simply be unreachable.
func (r *partitionRun) advanceWatermark() {
	if r.caughtUpAt.Time.IsZero() || r.combiner.Next() < r.caughtUpAt.Offset {
		return
	}
	now, _, _ := r.Clock.At(r.caughtUpAt.Time)
	r.combiner.AdvanceWatermark(now.Add(-r.IdleAfter).UnixMilli())
	r.caughtUpTo = r.caughtUpAt.Time
	r.caughtUpAt = health.EndOffset{}
}

// commit begins the transaction that writes the sums and dead letters collected since the previous commit.
func (r *partitionRun) commit(ctx context.Context) {
	r.txnBegan, r.upTo, r.sums = time.Now(), r.caughtUpTo, r.combiner.Sums()
	flush := r.flush()
	r.reportKeyWindow()
	records := r.dead
	for p, batches := range flush.Batches {
		for _, b := range batches {
			records = append(records, &kgo.Record{Topic: r.Topics.Repartition, Partition: int32(p), Value: b})
		}
	}
	r.traced.WriteBatches(records[len(r.dead):], len(flush.Batches), int(r.producer.MaxBatch(r.Topics.Repartition)))
	if flush.Position.Next != r.next {
		r.readAt = r.txnBegan
	}
	r.position, r.next = r.positionRecord(flush.Position), flush.Position.Next
	r.watermark = time.UnixMilli(flush.Position.Watermark)
	records = append(records, r.withLags(r.position, r.combiner.Lags())...)
	txn := r.producer.Begin()
	r.producer.Add(records...)
	clear(r.batches)
	for p, batches := range flush.Batches {
		if batches != nil {
			r.batches[int32(p)] = txn.To(r.Topics.Repartition, int32(p))
			r.Compress(r.batches[int32(p)], r.watermark)
		}
	}
	r.dead, r.deadBytes, r.txnBytes = nil, 0, txn.Size()
	txnDone := make(chan error, 1)
	r.txnDone = txnDone
	go func() {
		err := r.producer.End(ctx)
		if err == nil {
			r.Committed(pace.Transaction{Took: time.Since(r.txnBegan)})
		}
		txnDone <- err
	}()
	r.sub.Signal() // the combiner is empty now, so the task can add records again
}

// finishTxn handles the result of a transaction.
func (r *partitionRun) finishTxn(ctx context.Context, err error) error {
	r.txnDone, r.txnEnded = nil, time.Now()
	r.Size.Done(r.sums, r.txnBytes, time.Since(r.txnBegan), err != nil)
	r.combiner.Limit(r.Size.Records())
	if err != nil {
		return err
	}
	r.locate()
	r.restEnds = r.txnEnded.Add(r.Pacer.Rest(r.txnEnded.Sub(r.txnBegan)))
	r.traced.Committed()
	r.Progress.Advance(r.next)
	r.Progress.NoteResult()
	r.Progress.Reached(r.Clock.ToOurs(r.watermark))
	if time.Since(r.clockAt) >= commit.ClockInterval {
		r.clockAt = time.Now()
		position, before, after := r.position, r.txnBegan, r.clockAt
		if r.Clock.ClaimComparison(after) {
			r.looking.Go(func() { r.lookAtClock(ctx, position, before, after) })
		}
	}
	if !r.upTo.IsZero() {
		r.Progress.DoneUpTo(r.upTo, nil)
	}
	if time.Since(r.deletedAt) >= deletePositionsInterval {
		r.deletedAt = time.Now()
		r.DeleteBefore(ctx, r.Topics.Positions, r.position.Offset)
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

// lookAtClock compares the clocks. It reads back a record that this task has
// committed between two instants of our clock, because only the broker's copy has
// the broker's timestamp. lookAtClock does nothing while an earlier call is still running,
// because a partition can have only one subscription. Calls can overlap, since a call may take
// longer than commit.ClockInterval.
func (r *partitionRun) lookAtClock(ctx context.Context, rec *kgo.Record, before, after time.Time) {
	if !r.atClock.CompareAndSwap(false, true) {
		return
	}
	defer r.atClock.Store(false)
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	sub := r.Kafka.Reader.Subscribe(rec.Topic, rec.Partition, kgo.NewOffset().At(rec.Offset))
	defer sub.Close()
	f, err := sub.Wait(ctx)
	if err == nil && len(f.Records) > 0 && f.Records[0].Offset == rec.Offset {
		r.LearnClock(r.Log, f.Records[0], before, after)
	}
}
