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

	"distributed-counter/internal/notes"
	"distributed-counter/internal/pairs"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/viewer/ledger"
	"distributed-counter/processor/transaction"
	"distributed-counter/processor/window"
)

const (
	// purgeRows is how many rows a purge looks at before intents get their turn.
	purgeRows = 4096
	// backlogDelay is how long a task goes on with fetched intents after a commit. Larger transactions cost less.
	backlogDelay = 200 * time.Millisecond
	// mostRecords bounds a transaction, apart from an erasure or a parcel at its end.
	mostRecords = mostRows / 4
)

// leader is a task that handles intents. While it commits, the reader fetches the next ones.
type leader struct {
	*follower
	producer *commit.Producer
	ledger   *ledger.Ledger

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
			r.Log.Error("intents were deleted before they were read: raise the retention of their topic", "topic", r.intents, "records", start-next)
			r.Metrics.Lost.Add(float64(start - next))
			cause := notes.Expired
			if next == resumed && !r.Losses.Inherited() { // deleting the group is how an operator gives pairs up
				cause = notes.GivenUp
			}
			r.NoteLoss(ctx, notes.Loss{Cause: cause, From: r.handled, First: next, Next: start})
			r.ledger.MoveTo(start)
		case next > end:
			r.Log.Error("the topic of intents has lost records that were read: their pairs and likes are kept", "topic", r.intents, "records", next-end)
			r.Metrics.Truncated.Add(float64(next - end))
			r.NoteLoss(ctx, notes.Loss{Cause: notes.Truncated, From: r.handled, First: end, Next: next})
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

func (r *leader) limit() int { return min(r.Size.Records(), mostRecords) }

// untilCommit returns how long the changes should wait. VIEWER commits between two beats of PARTITION, so that its
// sums are in time for the next one.
func (r *leader) untilCommit(more bool) time.Duration {
	if r.ledger.Full(r.limit()) {
		return 0
	}
	interval := r.Tempo.Interval(r.stage.CommitInterval)
	due := commit.NextBeat(r.began.Add(interval/2), interval).Add(-interval / 2)
	if more {
		return max(time.Until(due), backlogDelay-time.Since(r.storedAt))
	}
	return time.Until(due)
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

// parse turns the next fetched records into entries.
func (r *leader) parse(ctx context.Context) error {
	f := &r.fetched
	if len(f.Records) == 0 && f.Unreadable == nil && f.Err == nil {
		select {
		case <-r.sub.Ready: // Take signals again if more fetches wait
		default:
		}
		*f = r.sub.Take()
	}
	forwarded := false
	entries, n := r.buffer[:0], min(len(f.Records), ledger.MaxEntries)
	for _, rec := range f.Records[:n] {
		e := ledger.Entry{Offset: rec.Offset, Epoch: rec.LeaderEpoch, At: rec.Timestamp.UnixMilli()}
		if !rec.Attrs.IsControl() {
			e.Intent = r.intentOf(rec)
			if at, ok := forwardedAt(rec); ok && e.Viewer != "" {
				e.Sent, forwarded = at, true
			}
		}
		if e.Op == pairs.Add {
			if err := r.leaveOutRemoved(ctx, &e); err != nil {
				return err
			}
		}
		entries = append(entries, e)
	}
	if forwarded {
		if err := r.dropOvertaken(ctx, entries); err != nil {
			return err
		}
	}
	if b := f.Unreadable; n == 0 && b != nil {
		r.malformed(b.First, len(b.Bytes), b.Reason)
		entries, f.Unreadable = append(entries, ledger.Entry{Offset: b.Next - 1, Epoch: b.Epoch}), nil
	}
	if len(entries) == 0 {
		return r.sub.Failed(*f)
	}
	r.buffer, r.entries = entries, entries
	if f.Records = f.Records[n:]; len(f.Records) == 0 {
		f.Records = nil
		r.sub.Processed()
	}
	return nil
}

var errIntent = errors.New("not an intent: the record key is a viewer's id, and the value is + or - and a video's id")

func (r *leader) intentOf(rec *kgo.Record) pairs.Intent {
	in, err := pairs.ParseIntent(rec.Key, rec.Value)
	if err != nil {
		r.malformed(rec.Offset, len(rec.Value), errIntent) // err may quote the record, which may name a viewer
		return pairs.Intent{}
	}
	return in
}

func (r *leader) malformed(offset int64, size int, why error) {
	r.stage.Service.intents.WithLabelValues(malformed).Inc()
	r.PassOver(r.Log, r.intents, offset, size, why)
}

// tick is called once a second, with the end of the intents.
func (r *leader) tick(ctx context.Context, end health.EndOffset) error {
	if l := r.Kafka.LastSnapshot.Load(); l != nil && l.Time.After(r.writtenAt) {
		if end, ok := health.OffsetOf(l.Ends, r.likes, r.Partition); ok && end <= r.written {
			return fmt.Errorf("%s/%d: %w", r.likes, r.Partition, transaction.ErrLostEnd)
		}
	}
	if r.goal.Time.IsZero() || end.Offset < r.goal.Offset {
		r.goal = end
	} else if len(r.fetched.Records) == 0 {
		r.sub.Expect(r.goal.Time)
	}
	r.noteProgress()
	r.head.Current = time.Now().UnixMilli()
	if err := r.CheckHold(); err != nil {
		return err
	}
	if time.Since(r.writtenAt) >= pairs.WriteEvery {
		return r.commit(ctx)
	}
	return r.apply(nil)
}

// noteProgress tells readers and the health check how recent the committed state is.
func (r *leader) noteProgress() {
	if !r.goal.Time.IsZero() && r.shown.next >= r.goal.Offset {
		r.Stall.DoneUpTo(r.goal.Time, nil)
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
		losses: r.Losses.All(),
	}
	r.stage.Service.pairs.WithLabelValues(strconv.Itoa(int(r.Partition))).Set(float64(pos.Pairs))
}

// commit commits the ledger's changes.
func (r *leader) commit(ctx context.Context) error {
	c := r.ledger.Changes()
	if err := r.write(ctx, c); err != nil {
		return err
	}
	r.stage.Service.count(c)
	r.Stall.Advance(c.Position.Next)
	r.Stall.NoteResult()
	if at := r.Clock.ToOurs(time.UnixMilli(r.newest)); at.After(r.asOf) && !at.After(time.Now()) {
		r.asOf, r.handled = at, at
	}
	r.noteProgress()
	r.ledger.Committed()
	return nil
}

// write writes changes in one transaction, and then to the store.
func (r *leader) write(ctx context.Context, c *ledger.Changes) error {
	position, err := r.send(ctx, c)
	if err != nil {
		return err
	}
	r.reach(position, position.Value)
	if err := r.apply(c.Rows); err != nil {
		return err
	}
	r.storedAt = time.Now()
	r.show(&c.Position)
	return nil
}

// send writes changes in one transaction, and returns the record of their position. Sums and forwarded intents are
// never compressed, because a backlog of plain batches is read faster.
func (r *leader) send(ctx context.Context, c *ledger.Changes) (*kgo.Record, error) {
	if err := r.CheckHold(); err != nil {
		return nil, err
	}
	r.began = time.Now()
	txn := r.producer.Begin()
	changelog := r.ToPublic(txn, r.likes, r.Partition)
	// A position after a hole would hide the lost rows for good.
	changelog.After(r.written)
	var rec kgo.Record
	value := make([]byte, 0, 64)
	for _, row := range c.Rows {
		rec.Key, rec.Value = row.AppendKey(rec.Key[:0]), row.AppendValue(value)
		changelog.AddRecord(&rec)
	}
	r.addSums(txn, c)
	for _, in := range c.Forwards {
		txn.To(r.intents, pairs.Owner(in.Viewer, c.Position.Owners)).AddRecord(&kgo.Record{
			Key: []byte(in.Viewer), Value: in.AppendValue(value),
			Headers: []kgo.RecordHeader{{Key: sentHeader, Value: strconv.AppendInt(nil, in.Sent, 10)}},
		})
	}
	position := &kgo.Record{
		Topic: r.likes, Partition: r.Partition, Key: []byte(pairs.PositionKey), Value: c.Position.Encode(),
	}
	changelog.AddRecord(position)
	records, size := txn.Len(), txn.Size()
	err := r.producer.End(ctx)
	took := time.Since(r.began)
	if r.Size.Done(records, size, took, err != nil); err != nil {
		return nil, err
	}
	r.Metrics.Committed(r.stage.Name, took) // not for the tempo: a backlog of intents must not slow other likes down
	r.producer.Locate(position)
	r.written, r.writtenAt = position.Offset, time.Now()
	return position, nil
}

// kinds holds the values of [likes.KindHeader].
var kinds = func() (all [likes.Moved + 1][]byte) {
	for k := range all {
		all[k] = []byte(likes.Kind(k).String())
	}
	return all
}()

func (r *leader) addSums(txn *transaction.Records, c *ledger.Changes) {
	if len(c.Sums) == 0 {
		return
	}
	ingestion := txn.To(r.Topics.Ingestion, c.Position.Ingestion)
	var rec kgo.Record
	var pane, count []byte
	for i, s := range c.Sums {
		pane = strconv.AppendInt(pane[:0], s.Pane.Start(r.Pane).UnixMilli(), 10)
		rec.Value = append(rec.Value[:0], s.Video...)
		rec.Headers = append(rec.Headers[:0], kgo.RecordHeader{Key: pairs.TimeHeader, Value: pane})
		if s.Count != 1 {
			count = strconv.AppendInt(count[:0], s.Count, 10)
			rec.Headers = append(rec.Headers, kgo.RecordHeader{Key: likes.CountHeader, Value: count})
		}
		if s.Kind != likes.Other {
			rec.Headers = append(rec.Headers, kgo.RecordHeader{Key: likes.KindHeader, Value: kinds[s.Kind]})
		}
		if i == len(c.Sums)-1 {
			mark := kgo.RecordHeader{Key: pairs.MarkHeader, Value: []byte(c.Position.Mark.String())}
			rec.Headers = append(rec.Headers, mark)
		}
		ingestion.AddRecord(&rec)
	}
}
