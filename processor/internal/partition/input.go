package partition

import (
	"cmp"
	"errors"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/suspect"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// input is how far the task has read its ingestion partition.
type input struct {
	sub        *fetch.Subscription
	remaining  []*kgo.Record          // the records of the last fetch that have not been passed to the combiner yet
	unreadable *fetch.UnreadableBatch // an unreadable batch that follows them; nil if there is none

	keys     []window.RecordKey // reused by expectKeys
	expected int64              // expectKeys has passed the keys before this offset to the combiner

	caughtUpAt health.EndOffset // the watermark follows the clock once the task has read up to this end offset
	caughtUpTo time.Time        // the combiner has every record that was in the partition at this instant
}

// subscribe begins to fetch at the combiner's position.
func (r *partitionRun) subscribe() {
	topic := r.Topics.Ingestion
	pos := r.combiner.Position()
	// The epoch lets the reader detect that the broker has lost records before this
	// offset, even if new records have since taken the lost offsets.
	from := kgo.NewOffset().At(pos.Next).WithEpoch(pos.Epoch)
	unread := r.Kafka.Unread(topic, r.Partition, pos.Next)
	r.in.sub = r.Kafka.LikesReader.SubscribeBriefly(topic, r.Partition, from, unread)
	r.in.remaining, r.in.unreadable, r.in.expected = nil, nil, 0
}

// fetch adds the remaining records of the last fetch. If none remain, it adds the records of the next fetch.
func (r *partitionRun) fetch() error {
	if len(r.in.remaining) > 0 || r.in.unreadable != nil {
		r.add()
		r.in.sub.Signal()
		return r.combiner.KeysErr()
	}
	f := r.in.sub.Take()
	r.in.remaining, r.in.unreadable = f.Records, f.Unreadable
	r.add()
	return cmp.Or(r.combiner.KeysErr(), r.in.sub.Failed(f))
}

// add passes records of the last fetch to the combiner, until none remain or [partitionRun.full] reports true.
func (r *partitionRun) add() {
	_, now, known := r.Clock.At(time.Now())
	ms, most, n := now.UnixMilli(), int64(math.MaxInt64), 0
	if known {
		most = now.Add(r.Clock.Behind() + r.MaxJump()).UnixMilli()
	}
	epoch := r.combiner.Position().Epoch
	for ahead := 0; len(r.in.remaining) > 0 && !r.full(); ahead-- {
		if ahead == 0 {
			ahead = r.combiner.Prefetch(len(r.in.remaining), func(i int) []byte { return r.in.remaining[i].Value })
		}
		rec := r.in.remaining[0]
		if rec.LeaderEpoch != epoch {
			epoch = rec.LeaderEpoch
			r.combiner.ReadEpoch(epoch)
		}
		if rec.Attrs.IsControl() {
			r.in.remaining = r.in.remaining[1:]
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
		r.in.remaining = r.in.remaining[1:]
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
	if r.in.unreadable != nil && len(r.in.remaining) == 0 && !r.full() {
		r.combiner.ReadEpoch(r.in.unreadable.Epoch)
		r.combiner.Skip(r.in.unreadable.Next - 1)
		r.addDeadBatch(r.in.unreadable)
		r.in.unreadable = nil
	}
	if len(r.in.remaining) == 0 && r.in.unreadable == nil {
		r.in.sub.Processed()
	}
	r.Metrics.Read.Add(float64(n))
	r.advanceWatermark()
}

// learnEnd takes the partition's end offset, which comes about once a second, and reports the task's progress.
func (r *partitionRun) learnEnd(end health.EndOffset) {
	if r.in.caughtUpAt.Time.IsZero() {
		r.in.caughtUpAt = end
	}
	r.advanceWatermark()
	if r.txn.done == nil && !r.due() && !r.in.caughtUpTo.IsZero() {
		r.Progress.DoneUpTo(r.in.caughtUpTo, nil)
		r.Progress.Watermark.Set(r.Clock.ToOurs(time.UnixMilli(r.combiner.Position().Watermark)))
	}
	r.Progress.Pace.Set(r.pace())
	if at := r.in.caughtUpAt.Time; !at.IsZero() && len(r.in.remaining) == 0 {
		r.in.sub.Expect(at)
	}
}

// advanceWatermark lets the watermark follow the clock. caughtUpAt holds the partition's end offset at some instant.
// Once the task has read up to that offset, the watermark advances to that instant minus IdleAfter. The end offset is
// needed because a lack of new records does not prove that the partition is idle: the broker may simply be unreachable.
func (r *partitionRun) advanceWatermark() {
	if r.in.caughtUpAt.Time.IsZero() || r.combiner.Next() < r.in.caughtUpAt.Offset {
		return
	}
	now, _, _ := r.Clock.At(r.in.caughtUpAt.Time)
	r.combiner.AdvanceWatermark(now.Add(-r.IdleAfter).UnixMilli())
	r.in.caughtUpTo = r.in.caughtUpAt.Time
	r.in.caughtUpAt = health.EndOffset{}
}
