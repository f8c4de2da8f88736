package transactions

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/processor/window"
)

// Outcome is how a transaction has ended.
type Outcome string

// The outcomes.
const (
	Unknown   Outcome = ""
	Committed Outcome = "committed"
	Aborted   Outcome = "aborted"
)

// nearby bounds how far apart the timestamps of one transaction's records are.
const nearby = 2 * time.Minute

// OutcomeOf returns what has become of the other parts of a stuck transaction. The coordinator cannot tell, since it
// remembers only the producer's newest transaction.
func OutcomeOf(ctx context.Context, c *cluster.Cluster, t *Transaction) (Outcome, error) {
	// If two markers in a row were lost, a part has the records of two transactions, and one marker ends both.
	written := make(map[int16]time.Time)
	for _, p := range t.parts {
		err := scan(ctx, c, p.Topic, p.Partition, p.CurrentTxnStartOffset, func(r *kgo.Record) bool {
			if r.ProducerID != t.Producer {
				return true
			}
			written[r.ProducerEpoch] = r.Timestamp
			return r.ProducerEpoch < t.Epoch
		})
		if err != nil {
			return Unknown, err
		}
	}
	all := Unknown
	for epoch, at := range written {
		outcome, err := search(ctx, c, t.ID, witness{producer: t.Producer, epoch: epoch, at: at})
		if all = cmp.Or(all, outcome); outcome == Unknown || outcome != all {
			return Unknown, err
		}
	}
	return all, nil
}

// search looks for a transaction in the partition that has its task's position, and then wherever else it may show:
// PARTITION soon deletes its positions, and the coordinator may not know the producer's transactional id any more.
func search(ctx context.Context, c *cluster.Cluster, id string, w witness) (Outcome, error) {
	topics := []string{c.Topics.Positions, c.Topics.Changelog, c.Topics.Repartition}
	if t, err := viewers.Find(ctx, c); err != nil {
		return Unknown, err
	} else if t != nil {
		topics = append(topics, t.Pairs.Likes)
	}
	starts, err := c.Admin.ListOffsetsAfterMilli(ctx, max(w.at.Add(-nearby).UnixMilli(), 0), topics...)
	if err != nil {
		return Unknown, fmt.Errorf("list offsets: %w", err)
	}
	var own, others []kadm.ListedOffset
	starts.Each(func(o kadm.ListedOffset) {
		switch {
		case o.Err != nil: // a missing topic proves nothing
		case window.TransactionalID(o.Topic, o.Partition) == id:
			own = append(own, o)
		default:
			others = append(others, o)
		}
	})
	if id != "" && len(own) == 0 {
		return Unknown, nil // another program's
	}
	for i, o := range append(own, others...) {
		w := w
		w.next = max(o.Offset-1, 0) // an earlier record shows that none of these times was deleted
		if err := scan(ctx, c, o.Topic, o.Partition, w.next, w.see); err != nil {
			return Unknown, err
		}
		if outcome, decided := w.verdict(i < len(own)); decided {
			return outcome, nil
		}
	}
	return Unknown, nil
}

// witness finds out from the records of one partition how a transaction has ended there. With transaction.version 2,
// each transaction of a producer has an epoch of its own, and its markers have the next one.
type witness struct {
	producer int64
	epoch    int16
	at       time.Time

	next    int64 // the offset that should follow
	whole   bool  // no record is missing where those of the transaction would be
	began   bool
	wrote   bool // the transaction has a record here
	outcome Outcome
}

// see takes the next record, and reports whether further ones matter.
func (w *witness) see(r *kgo.Record) bool {
	return w.step(r, r.Attrs.IsControl())
}

func (w *witness) step(r *kgo.Record, marker bool) bool {
	w.whole = (w.whole || !w.began) && r.Offset == w.next
	w.began, w.next = true, r.Offset+1
	switch ours := r.ProducerID == w.producer; {
	case ours && w.wrote && marker:
		if r.ProducerEpoch > w.epoch { // otherwise transactions share epochs, and this may be another one
			w.outcome = Aborted
			if string(r.Key) == commitMarker {
				w.outcome = Committed
			}
		}
		return false
	case w.wrote:
	case ours && r.ProducerEpoch == w.epoch && !marker:
		w.wrote = true
	case ours && r.ProducerEpoch <= w.epoch:
		w.whole = true // the transaction comes later
	case ours, r.Timestamp.After(w.at.Add(nearby)):
		return false
	}
	return true
}

// commitMarker is the key of the control record that commits.
const commitMarker = "\x00\x00\x00\x01"

// verdict returns the outcome, and false if another partition should be asked. If the partition is the task's own and
// never got a record of the transaction, the task's position does not depend on it.
// That counts as an abort only if no offset is missing, since compaction also removes committed positions.
func (w *witness) verdict(own bool) (Outcome, bool) {
	if own && !w.wrote && w.whole {
		return Aborted, true
	}
	return w.outcome, w.outcome != Unknown || own && w.wrote
}

// scan passes the records of a partition to see until that returns false, with markers and uncommitted records.
func scan(
	ctx context.Context, c *cluster.Cluster, topic string, partition int32, from int64, see func(*kgo.Record) bool,
) error {
	starts, err := cluster.Checked(c.Admin.ListStartOffsets(ctx, topic))
	if err != nil {
		return err
	}
	ends, err := cluster.Checked(c.Admin.ListEndOffsets(ctx, topic))
	if err != nil {
		return err
	}
	from = max(from, starts[topic][partition].Offset)
	cl, err := kgo.NewClient(c.Options(kgo.KeepControlRecords(),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {partition: kgo.NewOffset().At(from)}}))...)
	if err != nil {
		return fmt.Errorf("create client: %w", err)
	}
	defer cl.Close()
	for from < ends[topic][partition].Offset {
		polling, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
		fetches := cl.PollFetches(polling)
		cancel()
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("read %s/%d from offset %d: %w", topic, partition, from, err)
		}
		for r := range fetches.RecordsAll() {
			if from = r.Offset + 1; !see(r) {
				return nil
			}
		}
	}
	return nil
}
