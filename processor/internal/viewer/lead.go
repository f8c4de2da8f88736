package viewer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/viewer/ledger"
	"distributed-counter/processor/window"
)

const (
	// purgeRows is how many rows a purge looks at before intents get their turn.
	purgeRows = 4096
	// stepLostAfter is how far the handled intents may be past the request for an erasure's next step before that
	// request counts as lost.
	stepLostAfter = 30 * time.Second
)

// leader is a task that handles intents. While it commits, the reader fetches the next ones.
type leader struct {
	*follower
	producer *commit.Producer
	ledger   *ledger.Ledger
	limits   ledger.Config
	lists    *longLists

	sub     *fetch.Subscription
	fetched fetch.Fetched  // what is left of the last fetch
	entries []ledger.Entry // parsed, and not applied yet
	buffer  []ledger.Entry
	unseen  unseen
	newest  int64 // time of the last entry that was applied, in Unix milliseconds

	began     time.Time // of the last transaction
	written   int64     // offset of the last record that was committed to the changelog
	writtenAt time.Time
	storedAt  time.Time        // when the store had that record, too
	steppedAt time.Time        // no step of an erasure was asked for since then
	shown     view             // what readers see
	goal      health.EndOffset // an end of the intents that is not committed yet; zero if there is none
	asOf      time.Time        // all intents from before then are committed
	handled   time.Time        // like asOf, but never beyond intents that have expired unnoticed
}

func (r *leader) work(ctx context.Context) error {
	resumed := r.ledger.Mark().Next
	r.Resume("reading intents", resumed)
	r.noteProgress()
	for {
		err := r.read(ctx)
		lost, truncated := errors.AsType[*kgo.ErrDataLoss](err)
		if !truncated && !errors.Is(err, kerr.OffsetOutOfRange) {
			return err
		}
		// With the epoch, a deposed leader refuses to answer. Its end would look like a loss.
		in, epoch := at(r.intents, r.Partition), r.ledger.Mark().Epoch
		if truncated {
			epoch = window.NoEpoch
		}
		end, err := r.stage.Readers.Offset(ctx, fetch.AtEnd, in, epoch)
		if err != nil {
			return err
		}
		start, err := r.stage.Readers.Offset(ctx, fetch.AtStart, in, window.NoEpoch)
		if err != nil {
			return err
		}
		if truncated {
			end = min(end, lost.ResetTo)
		}
		switch next := r.ledger.Mark().Next; {
		case next < start:
			r.Log.Error("intents were deleted before they were read",
				"topic", r.intents, "records", start-next, "remedy", r.TopicSet.RemedyForLoss(r.intents))
			r.Metrics.Lost.Add(float64(start - next))
			cause := offsetmeta.Expired
			if next == resumed && !r.Losses.Inherited() { // deleting the group is how an operator gives pairs up
				cause = offsetmeta.GivenUp
			}
			r.NoteLoss(ctx, offsetmeta.Loss{Cause: cause, From: r.handled, First: next, Next: start})
			r.ledger.MoveTo(start)
		case next > end:
			r.Log.Error("the topic of intents has lost records that were read: their pairs and likes are kept", "topic", r.intents, "records", next-end)
			r.Metrics.Truncated.Add(float64(next - end))
			r.NoteLoss(ctx, offsetmeta.Loss{Cause: offsetmeta.Truncated, From: r.handled, First: end, Next: next})
			r.ledger.MoveTo(end)
		default:
			return fmt.Errorf("read %s/%d: the broker has refused offset %d", r.intents, r.Partition, next)
		}
		r.goal = health.EndOffset{}
		if err := r.commit(ctx); err != nil {
			return err
		}
	}
}

// always is a channel that is always ready.
var always = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// read handles intents until an error.
func (r *leader) read(ctx context.Context) error {
	mark, reader := r.ledger.Mark(), r.stage.Readers.LikesReader
	r.sub = reader.SubscribeBriefly(r.intents, r.Partition, kgo.NewOffset().At(mark.Next).WithEpoch(mark.Epoch),
		r.Kafka.Unread(r.intents, r.Partition, mark.Next))
	defer r.sub.Close()
	r.fetched, r.entries, r.unseen = fetch.Fetched{}, nil, unseen{}
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		more, err := r.step(ctx)
		if err == nil && r.ledger.Dirty() {
			if wait := r.untilCommit(more); wait > 0 {
				timer.Reset(wait)
			} else {
				more, err = true, r.commit(ctx)
			}
		}
		if err != nil {
			return err
		}
		ready := r.sub.Ready
		if more || r.ledger.Purging() {
			ready = always
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-reader.Done:
			return context.Canceled
		case e := <-r.EndOffsets:
			if err := r.tick(ctx, e); err != nil {
				return err
			}
		case <-ready:
		case <-timer.C:
		}
	}
}

// step does a bounded amount of work, and reports whether more intents can be applied at once.
func (r *leader) step(ctx context.Context) (more bool, err error) {
	if r.ledger.Purging() {
		if err := r.ledger.Purge(purgeRows); err != nil {
			return false, err
		}
	}
	if len(r.entries) == 0 {
		if err := r.parse(ctx); err != nil || len(r.entries) == 0 {
			return false, err
		}
	}
	n, err := r.ledger.Apply(r.entries, r.limit())
	if n == 0 {
		return false, err
	}
	r.newest, r.entries = r.entries[n-1].At, r.entries[n:]
	f := &r.fetched
	return len(r.entries)+len(f.Records)+len(r.sub.Ready) > 0 || f.Unreadable != nil || f.Err != nil, err
}

// tick is called once a second, with the end of the intents.
func (r *leader) tick(ctx context.Context, end health.EndOffset) error {
	if l := r.Kafka.LastSnapshot.Load(); l != nil && l.Time.After(r.writtenAt) {
		if end, ok := health.OffsetOf(l.Ends, r.pairs, r.Partition); ok && end <= r.written {
			return fmt.Errorf("%s/%d: %w", r.pairs, r.Partition, transaction.ErrLostEnd)
		}
	}
	if r.goal.Time.IsZero() || end.Offset < r.goal.Offset {
		r.goal = end
	} else if len(r.fetched.Records) == 0 {
		r.sub.Expect(r.goal.Time)
	}
	r.noteProgress()
	r.Progress.Pace.Set(r.pace())
	r.head.Current = time.Now().UnixMilli()
	if err := r.CheckHold(); err != nil {
		return err
	}
	if len(r.shown.erasing) > 0 && !r.ledger.Stepping() && r.asOf.Sub(r.steppedAt) > stepLostAfter {
		r.Log.Warn("the request for the next step of a viewer's erasure is lost: sending it again", "topic", r.intents)
		r.ledger.RepeatSteps()
		r.steppedAt = time.Now()
	}
	if time.Since(r.writtenAt) >= pairs.WriteEvery {
		return r.commit(ctx)
	}
	return r.apply(nil)
}

// noteProgress tells readers and the health check how recent the committed state is.
func (r *leader) noteProgress() {
	if !r.goal.Time.IsZero() && r.shown.next >= r.goal.Offset {
		r.Progress.DoneUpTo(r.goal.Time, nil)
		if r.goal.Time.After(r.asOf) {
			r.asOf = r.goal.Time
		}
		if r.shown.next == r.goal.Offset { // an end before the position is that of a truncated partition
			r.handled = r.asOf
		}
		r.goal = health.EndOffset{}
	}
	r.Losses.Reached(r.handled)
	r.shown.asOf = r.asOf
	r.stage.Service.show(r.Partition, r.shown)
}

// show lets readers see the store, which has reached a position.
func (r *leader) show(pos *pairs.Position) {
	r.shown = view{
		store: r.store, topic: pos.Topic, next: pos.Next, owners: pos.Owners, closed: slices.Clone(pos.Closed),
		erasing: slices.Clone(pos.Erasing), losses: r.Losses.All(), limits: r.limits, lists: r.lists,
	}
	r.stage.Service.pairs.WithLabelValues(strconv.Itoa(int(r.Partition))).Set(float64(pos.Pairs))
}
