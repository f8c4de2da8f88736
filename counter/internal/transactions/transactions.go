// Package transactions finds the transactions that are open in the topics, and ends them.
package transactions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/markers"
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
	// Stuck is set if the transaction is over for its coordinator, but its end has not reached these partitions.
	// No timeout ends it.
	Stuck bool `json:"stuck,omitempty"`

	parts []kadm.DescribedProducer // one for each partition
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

// ErrLeaderless comes with a list that lacks the transactions of some partitions.
var ErrLeaderless = fmt.Errorf("more transactions may be open in partitions that have no leader: %w",
	kerr.LeaderNotAvailable)

// In is like [List] for some topics.
func In(ctx context.Context, c *cluster.Cluster, topics []string) ([]Transaction, error) {
	var led kadm.TopicsSet
	var err, gap error
	c.List.Repeat(ctx, func() error {
		var meta kadm.TopicDetails
		meta, err = c.Admin.ListTopics(ctx, topics...)
		led, gap = nil, nil
		meta.EachPartition(func(p kadm.PartitionDetail) {
			if p.Err == nil {
				led.Add(p.Topic, p.Partition)
			} else {
				gap = ErrLeaderless
			}
		})
		return cmp.Or(err, gap)
	})
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	if len(led) == 0 {
		return []Transaction{}, gap
	}
	all, err := openIn(ctx, c, led)
	if err != nil {
		return nil, fmt.Errorf("look for open transactions: %w", err)
	}
	return all, gap
}

func openIn(ctx context.Context, c *cluster.Cluster, in kadm.TopicsSet) ([]Transaction, error) {
	before, err := openParts(ctx, c, in)
	if err != nil || len(before) == 0 {
		return []Transaction{}, err
	}
	newest, err := describe(ctx, c, before)
	if err != nil {
		return nil, err
	}
	// A part that has ended meanwhile would look stuck.
	after, err := openParts(ctx, c, in)
	if err != nil {
		return nil, err
	}
	return group(slices.DeleteFunc(before, func(b kadm.DescribedProducer) bool {
		return !slices.ContainsFunc(after, func(a kadm.DescribedProducer) bool { return samePart(a, b) })
	}), newest), nil
}

func samePart(a, b kadm.DescribedProducer) bool {
	return a.CurrentTxnStartOffset == b.CurrentTxnStartOffset && a.Partition == b.Partition && a.Topic == b.Topic
}

// openParts returns what each producer has open in each partition, in the order of the partitions. The request can
// fail while a partition moves to another broker, so it is retried.
func openParts(ctx context.Context, c *cluster.Cluster, in kadm.TopicsSet) ([]kadm.DescribedProducer, error) {
	const pause = 250 * time.Millisecond
	describeWithin := max(3*time.Second, c.List.Patience())
	for began := time.Now(); ; {
		var open []kadm.DescribedProducer
		all, err := c.Admin.DescribeProducers(ctx, in)
		for _, p := range all.SortedPartitions() {
			if err == nil && p.Err != nil {
				err = fmt.Errorf("%s/%d: %w", p.Topic, p.Partition, p.Err)
			}
			for _, producer := range p.ActiveProducers {
				if producer.CurrentTxnStartOffset >= 0 {
					open = append(open, producer)
				}
			}
		}
		passing := kerr.IsRetriable(err) || kclient.IsAway(err) && time.Since(began) < c.List.Patience()
		if !passing || time.Since(began) >= describeWithin {
			return open, err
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
// No timeout ends a stuck one, so its task gets only a short time to do that.
func TooLong(t *Transaction, timeout time.Duration, now time.Time) bool {
	if t.Stuck {
		timeout = min(timeout, 10*time.Second)
	}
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

// describe returns the newest transaction of each producer of the parts, if its coordinator knows the producer.
func describe(
	ctx context.Context, c *cluster.Cluster, parts []kadm.DescribedProducer,
) (map[int64]kadm.DescribedTransaction, error) {
	producers := make([]int64, len(parts))
	for i, p := range parts {
		producers[i] = p.ProducerID
	}
	listed, err := listOf(ctx, c.Hasty, producers) // a broker that is away may not be needed
	if kclient.IsAway(err) {
		c.List.Repeat(ctx, func() error {
			listed, err = listOf(ctx, c, producers)
			return err
		})
	}
	if err != nil || len(listed) == 0 {
		return nil, err
	}
	described, err := c.Admin.DescribeTransactions(ctx, listed.TransactionalIDs()...)
	newest := make(map[int64]kadm.DescribedTransaction)
	for _, d := range described {
		newest[d.ProducerID], err = d, cmp.Or(err, d.Err)
	}
	return newest, err
}

// listOf asks every broker for the transactions of some producers. A broker may fail if it coordinates none of them.
func listOf(ctx context.Context, c *cluster.Cluster, producers []int64) (kadm.ListedTransactions, error) {
	listed, err := c.Admin.ListTransactions(ctx, producers, nil)
	missing := slices.Clone(producers)
	for _, t := range listed {
		missing = slices.DeleteFunc(missing, func(id int64) bool { return id == t.ProducerID })
	}
	if len(missing) == 0 {
		return listed, nil
	}
	return listed, err
}

// group joins open parts to transactions, the oldest first. A coordinator describes only a producer's newest
// transaction, which says nothing about the age of a stuck part.
func group(parts []kadm.DescribedProducer, newest map[int64]kadm.DescribedTransaction) []Transaction {
	all := []Transaction{}
	for _, p := range parts {
		d := newest[p.ProducerID]
		t := Transaction{
			ID: d.TxnID, Producer: p.ProducerID, Epoch: p.ProducerEpoch, Since: time.UnixMilli(p.LastTimestamp),
			Stuck: !d.Topics.Lookup(p.Topic, p.Partition), // it lists the partitions that will still get a marker
		}
		if !t.Stuck && d.StartTimestamp > 0 {
			t.Since, t.Timeout = time.UnixMilli(d.StartTimestamp), time.Duration(d.TimeoutMillis)*time.Millisecond
		}
		i := slices.IndexFunc(all, func(u Transaction) bool {
			return u.Producer == t.Producer && u.Epoch == t.Epoch && u.Stuck == t.Stuck
		})
		if i < 0 {
			i, all = len(all), append(all, t)
		}
		u := &all[i]
		if t.Since.Before(u.Since) {
			u.Since = t.Since
		}
		u.Partitions, u.parts = append(u.Partitions, Partition{p.Topic, p.Partition}), append(u.parts, p)
	}
	slices.SortFunc(all, func(a, b Transaction) int {
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Producer, b.Producer))
	})
	return all
}

// Remedy says what to do about a transaction that has been open for too long.
func Remedy(t *Transaction) string { return markers.Remedy(t.Producer, t.Stuck) }
