package fleet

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

	"distributed-counter/internal/wait"
	"distributed-counter/processor/transaction"
)

// Transactions returns the transactions that are open in the topics of the
// counter, the oldest first. The result includes the processors' own transactions,
// which normally last for a fraction of a second.
func (f *Fleet) Transactions(ctx context.Context) ([]Transaction, error) {
	t, err := f.ViewerTopics(ctx)
	if err != nil {
		return nil, err
	}
	return f.transactionsIn(ctx, append(f.names(), viewerNames(t)...))
}

func (f *Fleet) transactionsIn(ctx context.Context, topics []string) ([]Transaction, error) {
	meta, err := f.admin.ListTopics(ctx, topics...)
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
	producers, err := f.producers(ctx, partitions)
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
	if err := f.identify(ctx, open); err != nil {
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
func (f *Fleet) producers(ctx context.Context, of kadm.TopicsSet) (kadm.DescribedProducersTopics, error) {
	const describeWithin, pause = 3 * time.Second, 250 * time.Millisecond
	for began := time.Now(); ; {
		all, err := f.admin.DescribeProducers(ctx, of)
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

// TooLong reports whether a transaction has been open for longer than the processors'
// transaction timeout plus [abortsWithin].
func (f *Fleet) TooLong(t *Transaction) bool { return f.cfg.tooLong(t, time.Now()) }

func (c *Config) tooLong(t *Transaction, now time.Time) bool {
	return now.Sub(t.Since) >= c.TransactionTimeout+abortsWithin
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
	// [Fleet.identify] replaces the estimate if the coordinator reports the true start.
	if last := time.UnixMilli(p.LastTimestamp); t.Since.IsZero() || last.Before(t.Since) {
		t.Since = last
	}
	t.Partitions = append(t.Partitions, Partition{p.Topic, p.Partition})
}

// identify requests the details of the transactions from their coordinators.
func (f *Fleet) identify(ctx context.Context, open map[int64]*Transaction) error {
	if len(open) == 0 {
		return nil
	}
	listed, err := f.admin.ListTransactions(ctx, slices.Collect(maps.Keys(open)), nil)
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
	described, err := f.admin.DescribeTransactions(ctx, ids...)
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
func (f *Fleet) Abort(ctx context.Context, t *Transaction) error {
	topics := make(kadm.TopicsSet)
	for _, p := range t.Partitions {
		topics.Add(p.Topic, p.Partition)
	}
	if t.ID != "" {
		// Fencing makes the coordinator end the transaction, as a restart of the
		// producer would.
		if err := f.Fence(ctx, t.ID); err != nil {
			return err
		}
		// If the coordinator regards the transaction as already complete, it writes no end marker.
		// The transaction then stays open in its partitions, and Abort has to write the marker itself.
		if open, err := f.isOpen(ctx, t, topics); err != nil || !open {
			return err
		}
	}
	responses, err := f.admin.WriteTxnMarkers(ctx, kadm.TxnMarkers{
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
func (f *Fleet) isOpen(ctx context.Context, t *Transaction, in kadm.TopicsSet) (bool, error) {
	topics, err := f.producers(ctx, in)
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

// patience is the longest time to wait for an open transaction to end. While topics were being
// deleted, Kafka was seen to take 34 s to write the end marker.
const patience = time.Minute

// Fence takes over a transactional id by requesting a producer id for it, as a new producer
// would. Fence returns nil once the previous producer's open transaction has ended.
func (f *Fleet) Fence(ctx context.Context, id string) error {
	const timeout = time.Second // the request needs a transaction timeout, but no transaction follows
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if _, err := transaction.Fence(ctx, f.cl, transaction.Config{ID: id, Timeout: timeout}); err != nil {
		return fmt.Errorf("abort transaction %s: %w", id, err)
	}
	return nil
}
