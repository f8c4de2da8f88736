package viewer

import (
	"context"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/pace"
	"distributed-counter/processor/internal/viewer/ledger"
)

const (
	// backlogDelay is how long a task goes on with fetched intents after a commit. Larger transactions cost less.
	backlogDelay = 200 * time.Millisecond
	// mostRecords bounds a transaction, apart from a step of an erasure or a parcel at its end.
	mostRecords = mostRows / 4
)

func (r *leader) limit() int { return min(r.Size.Records(), mostRecords) }

func (r *leader) pace() pace.Pace { return r.Pacer.Choose(time.Now(), r.Env.CommitInterval, false) }

// untilCommit returns how long the changes should wait. VIEWER commits between two beats of PARTITION, so that its
// sums are in time for the next one.
func (r *leader) untilCommit(more bool) time.Duration {
	if r.ledger.Full(r.limit()) {
		return 0
	}
	interval := r.pace().Interval
	due := commit.NextBeat(r.began.Add(interval/2), interval).Add(-interval / 2)
	if more {
		return max(time.Until(due), backlogDelay-time.Since(r.storedAt))
	}
	return time.Until(due)
}

// commit commits the ledger's changes.
func (r *leader) commit(ctx context.Context) error {
	c := r.ledger.Changes()
	if err := r.write(ctx, c); err != nil {
		return err
	}
	if r.ledger.Stepping() {
		r.steppedAt = r.storedAt
	}
	r.stage.Service.count(c)
	r.Progress.Advance(c.Position.Next)
	r.Progress.NoteResult()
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
	r.lists.forget(c.Rows)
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
	changelog := r.ToPublic(txn, r.pairs, r.Partition)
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
		headers := []kgo.RecordHeader{{Key: pairs.SentHeader, Value: strconv.AppendInt(nil, in.Sent, 10)}}
		if in.Chore != (pairs.Chore{}) {
			headers = append(headers, kgo.RecordHeader{Key: pairs.OperatorHeader, Value: in.Chore.Append(nil)})
		}
		if in.ByServer {
			headers = append(headers, kgo.RecordHeader{Key: pairs.ServerHeader})
		}
		txn.To(r.intents, pairs.Owner(in.Viewer, c.Position.Owners)).AddRecord(&kgo.Record{
			Key: []byte(in.Viewer), Value: in.AppendValue(value), Headers: headers,
		})
	}
	position := &kgo.Record{
		Topic: r.pairs, Partition: r.Partition, Key: []byte(pairs.PositionKey), Value: c.Position.Encode(),
	}
	changelog.AddRecord(position)
	records, size := txn.Len(), txn.Size()
	err := r.producer.End(ctx)
	took := time.Since(r.began)
	if r.Size.Done(records, size, took, err != nil); err != nil {
		return nil, err
	}
	r.Metrics.Committed(r.stage.Name, took) // not for the pacer: a backlog of intents must not slow other likes down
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
