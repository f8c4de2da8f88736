// Package transactions finds the transactions that are open in the topics, and ends them.
package transactions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/wait"
)

// Transaction is an open transaction in one of the counter's topics.
type Transaction struct {
	ID         string        `json:"transactional_id,omitempty"` // empty if no coordinator knows the transaction
	Producer   int64         `json:"producer_id"`
	Epoch      int16         `json:"producer_epoch"`
	Since      time.Time     `json:"since"`
	Timeout    time.Duration `json:"timeout,omitempty"` // the broker aborts it after this time; 0 if unknown
	Partitions []Partition   `json:"partitions"`

	coordinatorEpoch int32
}

// Partition is a partition of a topic.
type Partition struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
}

// List returns the transactions that are open in the topics of the
// counter, the oldest first. The result includes the processors' own transactions,
// which normally last for a fraction of a second.
func List(ctx context.Context, c *cluster.Cluster) ([]Transaction, error) {
	t, err := viewers.Find(ctx, c)
	if err != nil {
		return nil, err
	}
	return In(ctx, c, append(c.Names(), t.Names()...))
}

// In is like [List] for some topics.
func In(ctx context.Context, c *cluster.Cluster, topics []string) ([]Transaction, error) {
	meta, err := c.Admin.ListTopics(ctx, topics...)
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	partitions := make(kadm.TopicsSet)
	for _, t := range meta {
		for _, p := range t.Partitions {
			if t.Err == nil && p.Err == nil {
				partitions.Add(t.Topic, p.Partition)
			}
		}
	}
	if len(partitions) == 0 {
		return []Transaction{}, nil
	}
	producers, err := producers(ctx, c, partitions)
	if err != nil {
		return nil, fmt.Errorf("look for open transactions: %w", err)
	}
	open := make(map[int64]*Transaction) // by producer
	for _, topic := range producers {
		for _, partition := range topic.Partitions {
			for _, p := range partition.ActiveProducers {
				if p.CurrentTxnStartOffset >= 0 {
					add(open, p)
				}
			}
		}
	}
	if err := identify(ctx, c, open); err != nil {
		return nil, err
	}
	all := make([]Transaction, 0, len(open))
	for _, t := range open {
		slices.SortFunc(t.Partitions, func(a, b Partition) int {
			return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
		})
		all = append(all, *t)
	}
	slices.SortFunc(all, func(a, b Transaction) int {
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Producer, b.Producer))
	})
	return all, nil
}

// producers returns the producers of the given partitions. The request can fail while a partition
// moves to another broker, so this method retries the request for a few seconds.
func producers(ctx context.Context, c *cluster.Cluster, of kadm.TopicsSet) (kadm.DescribedProducersTopics, error) {
	const describeWithin, pause = 3 * time.Second, 250 * time.Millisecond
	for began := time.Now(); ; {
		all, err := c.Admin.DescribeProducers(ctx, of)
		for _, topic := range all {
			for _, p := range topic.Partitions {
				if err == nil && p.Err != nil {
					err = fmt.Errorf("%s/%d: %w", p.Topic, p.Partition, p.Err)
				}
			}
		}
		if err == nil || !kerr.IsRetriable(err) || time.Since(began) >= describeWithin {
			return all, err
		}
		if !wait.Sleep(ctx, pause) {
			return nil, ctx.Err()
		}
	}
}

// abortsWithin is an upper bound on the time that a broker needs to abort a
// transaction that has timed out. By default, Kafka looks for such transactions every ten seconds
// (transaction.abort.timed.out.transaction.cleanup.interval.ms).
const abortsWithin = 15 * time.Second

// TooLong reports whether a transaction has been open for longer than the processors' timeout plus [abortsWithin].
func TooLong(t *Transaction, timeout time.Duration, now time.Time) bool {
	return now.Sub(t.Since) >= timeout+abortsWithin
}

// Named reports whether the given list contains the transactional id or the producer id
// of t. It also returns true if the list is empty.
func (t *Transaction) Named(names []string) bool {
	return len(names) == 0 || t.ID != "" && slices.Contains(names, t.ID) || slices.Contains(names, strconv.FormatInt(t.Producer, 10))
}

// Owner describes the producer of the transaction.
func (t *Transaction) Owner() string {
	if t.ID == "" {
		return fmt.Sprintf("producer %d, which its coordinator has forgotten", t.Producer)
	}
	return "producer " + t.ID
}

// Places returns the partitions of the transaction as text, for example "likes/0, likes/2".
func (t *Transaction) Places() string {
	names := make([]string, len(t.Partitions))
	for i, p := range t.Partitions {
		names[i] = fmt.Sprintf("%s/%d", p.Topic, p.Partition)
	}
	return strings.Join(names, ", ")
}

func add(open map[int64]*Transaction, p kadm.DescribedProducer) {
	t := open[p.ProducerID]
	if t == nil {
		t = &Transaction{Producer: p.ProducerID}
		open[p.ProducerID] = t
	}
	t.Epoch, t.coordinatorEpoch = p.ProducerEpoch, max(t.coordinatorEpoch, p.CoordinatorEpoch)
	// Use the time of the producer's last write as an estimate of when the transaction began.
	// [identify] replaces the estimate if the coordinator reports the true start.
	if last := time.UnixMilli(p.LastTimestamp); t.Since.IsZero() || last.Before(t.Since) {
		t.Since = last
	}
	t.Partitions = append(t.Partitions, Partition{p.Topic, p.Partition})
}

// identify requests the details of the transactions from their coordinators.
func identify(ctx context.Context, c *cluster.Cluster, open map[int64]*Transaction) error {
	if len(open) == 0 {
		return nil
	}
	listed, err := c.Admin.ListTransactions(ctx, slices.Collect(maps.Keys(open)), nil)
	if err != nil {
		return fmt.Errorf("list transactions: %w", err)
	}
	var ids []string
	for _, l := range listed {
		if t := open[l.ProducerID]; t != nil {
			t.ID = l.TxnID
			ids = append(ids, l.TxnID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	described, err := c.Admin.DescribeTransactions(ctx, ids...)
	if err != nil {
		return fmt.Errorf("describe transactions: %w", err)
	}
	for _, d := range described {
		if t := open[d.ProducerID]; t != nil && d.Err == nil && d.StartTimestamp > 0 {
			t.Since = time.UnixMilli(d.StartTimestamp)
			t.Timeout = time.Duration(d.TimeoutMillis) * time.Millisecond
		}
	}
	return nil
}

// Abort ends an open transaction. Consumers that read only committed records never see
// the transaction's records. The producer gets an error when it writes again.
func Abort(ctx context.Context, c *cluster.Cluster, t *Transaction) error {
	topics := make(kadm.TopicsSet)
	for _, p := range t.Partitions {
		topics.Add(p.Topic, p.Partition)
	}
	if t.ID != "" {
		// Fencing makes the coordinator end the transaction, as a restart of the
		// producer would.
		if err := c.Fence(ctx, t.ID); err != nil {
			return err
		}
		// If the coordinator regards the transaction as already complete, it writes no end marker.
		// The transaction then stays open in its partitions, and Abort has to write the marker itself.
		if open, err := isOpen(ctx, c, t, topics); err != nil || !open {
			return err
		}
	}
	responses, err := c.Admin.WriteTxnMarkers(ctx, kadm.TxnMarkers{
		ProducerID: t.Producer, ProducerEpoch: t.Epoch, CoordinatorEpoch: t.coordinatorEpoch, Topics: topics,
	})
	for _, r := range responses {
		for _, topic := range r.Topics {
			for _, p := range topic.Partitions {
				err = errors.Join(err, p.Err)
			}
		}
	}
	if err != nil {
		return fmt.Errorf("abort the transaction of producer %d: %w", t.Producer, err)
	}
	return nil
}

// isOpen reports whether a transaction is still open in a partition.
func isOpen(ctx context.Context, c *cluster.Cluster, t *Transaction, in kadm.TopicsSet) (bool, error) {
	topics, err := producers(ctx, c, in)
	if err != nil {
		return false, fmt.Errorf("see whether the transaction of producer %d has ended: %w", t.Producer, err)
	}
	for _, topic := range topics {
		for _, partition := range topic.Partitions {
			for _, p := range partition.ActiveProducers {
				if p.ProducerID == t.Producer && p.ProducerEpoch == t.Epoch && p.CurrentTxnStartOffset >= 0 {
					return true, nil
				}
			}
		}
	}
	return false, nil
}
