package pipeline

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/state"
)

// holdUp is the reason why a task makes no progress. For example, something outside this process may keep a partition
// from being read or written.
type holdUp struct {
	cause string // a label value for metrics; the variable causes lists all values
	text  string // details of the cause, and what to do; empty if the task's error already includes both
}

// The causes of a hold-up, as labels of metrics.
const (
	causeTransaction = "open transaction"
	causeLeader      = "no leader"
	causeTopic       = "topic missing"
	causePermission  = "permission"
	causeThrottle    = "throttled"
	causeDisk        = "disk full"
	causeData        = "data missing"
	causeKeys        = "keys full"
	causeMemory      = "memory full"
	causeUpstream    = "ingestion partition"
	causeOther       = "other"
)

var causes = []string{
	causeTransaction, causeLeader, causeTopic, causePermission, causeThrottle,
	causeDisk, causeData, causeKeys, causeMemory, causeUpstream, causeOther,
}

const remedyLeader = "start the brokers that hold the partition"

// holdUpOf returns the hold-up that has caused err, the error of a task. The text of
// the hold-up does not repeat the error.
func holdUpOf(err error) holdUp {
	held := (*holdError)(nil)
	is := func(targets ...error) bool {
		for _, e := range targets {
			if errors.Is(err, e) {
				return true
			}
		}
		return false
	}
	switch {
	case errors.As(err, &held):
		return holdUp{causeData, ""}
	case is(state.ErrNoSpace):
		return holdUp{causeDisk, ""}
	case is(kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed,
		kerr.TransactionalIDAuthorizationFailed, kerr.ClusterAuthorizationFailed):
		return holdUp{causePermission, "grant this user the missing permission: docs/running.md lists what a processor needs"}
	case is(kerr.UnknownTopicOrPartition, kerr.UnknownTopicID):
		return holdUp{causeTopic, "a topic was deleted: the processors create it again within half a minute"}
	case is(kerr.LeaderNotAvailable, kerr.NotLeaderForPartition):
		return holdUp{causeLeader, remedyLeader}
	case is(context.DeadlineExceeded):
		return holdUp{causeOther, remedyBrokers}
	}
	return holdUp{causeOther, ""}
}

// remedyBrokers is the remedy if requests get no useful answer.
const remedyBrokers = "look at the brokers: start those that are down, and check that enough copies are in sync"

// openFor is the delay before an open transaction is reported. The report is made only if the partition's last stable
// offset has stood still for this long, and lies below the end offset. The delay exceeds the default transaction
// timeout, so a processor's own transaction usually ends before it is reported.
const openFor = transactionTimeout + 2*time.Second

// describeTimeout bounds the requests that find out whose transaction is open.
const describeTimeout = 3 * time.Second

// holdUps finds what holds up the partitions that tasks read. [holdUps.of] is
// safe for concurrent use, but only one goroutine may call [holdUps.update].
type holdUps struct {
	open  map[topicPartition]openTransaction // only [holdUps.update] uses this field and the next
	known map[topicPartition]bool            // partitions that the brokers have reported

	mu    sync.Mutex // guards found
	found map[topicPartition]holdUp
}

// openTransaction is a transaction that keeps the last stable offset of a partition from advancing.
type openTransaction struct {
	stable int64
	since  time.Time
	text   string    // the description of the transaction; empty until the brokers have been asked
	asked  time.Time // when the brokers were last asked about the transaction
}

// of returns the hold-up of the given partition in any of the given topics. The second result is false if there is no
// hold-up.
func (h *holdUps) of(partition int32, topics ...string) (holdUp, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, topic := range topics {
		for _, p := range []int32{-1, partition} {
			if found, ok := h.found[topicPartition{topic, p}]; ok {
				return found, true
			}
		}
	}
	return holdUp{}, false
}

// update finds the current hold-ups. It derives them from the offsets and errors that the brokers have reported,
// which the argument l holds.
func (h *holdUps) update(ctx context.Context, admin *kadm.Client, l *look) {
	found, open := make(map[topicPartition]holdUp), make(map[topicPartition]openTransaction)
	for at := range h.known {
		if o, ok := l.ends.Lookup(at.topic, at.partition); !ok || o.Err != nil {
			text := fmt.Sprintf("%s/%d has no leader that answers: %s", at.topic, at.partition, remedyLeader)
			found[at] = holdUp{causeLeader, text}
		}
	}
	if h.known == nil {
		h.known = make(map[topicPartition]bool)
	}
	l.ends.Each(func(o kadm.ListedOffset) {
		at := topicPartition{o.Topic, o.Partition}
		if o.Partition < 0 { // the whole topic
			h := holdUpOf(o.Err)
			found[at] = holdUp{h.cause, fmt.Sprintf("topic %s: %v: %s", o.Topic, o.Err, h.text)}
			return
		} else if o.Err != nil {
			return
		}
		h.known[at] = true
		stable, ok := offsetOf(l.stable, o.Topic, o.Partition)
		txn, wasOpen := h.open[at]
		if !ok && wasOpen {
			stable = txn.stable // without an answer, assume that the transaction is still open
		} else if !ok || stable >= o.Offset {
			return
		}
		if txn.since.IsZero() || txn.stable != stable {
			txn = openTransaction{stable: stable, since: l.clock}
		}
		if time.Since(txn.since) >= openFor {
			if time.Since(txn.asked) >= logAgain {
				txn.asked, txn.text = time.Now(), describeTransaction(ctx, admin, at, stable)
			}
			found[at] = holdUp{causeTransaction, txn.text}
		}
		open[at] = txn
	})
	h.open = open
	h.mu.Lock()
	defer h.mu.Unlock()
	h.found = found
}

// describeTransaction describes the open transaction of a partition and its
// producer, as far as this user's permissions allow.
func describeTransaction(ctx context.Context, admin *kadm.Client, at topicPartition, stable int64) string {
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	owner := "an unknown producer"
	since := ""
	var partitions kadm.TopicsSet
	partitions.Add(at.topic, at.partition)
	producers, _ := admin.DescribeProducers(ctx, partitions)
	producers.EachProducer(func(p kadm.DescribedProducer) {
		if p.CurrentTxnStartOffset != stable {
			return
		}
		owner = fmt.Sprintf("producer id %d", p.ProducerID)
		listed, _ := admin.ListTransactions(ctx, []int64{p.ProducerID}, nil)
		for id := range listed {
			owner += fmt.Sprintf(", transactional id %q", id)
			if described, err := admin.DescribeTransactions(ctx, id); err == nil && described[id].StartTimestamp > 0 {
				since = " since " + time.UnixMilli(described[id].StartTimestamp).UTC().Format(time.DateTime)
			}
		}
	})
	return fmt.Sprintf("%s has a transaction open in %s/%d%s, and the records after it cannot be read: end it with counter transactions --abort, or wait until Kafka ends it",
		owner, at.topic, at.partition, since)
}
