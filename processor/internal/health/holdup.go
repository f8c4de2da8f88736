package health

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/joindata"
	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// HoldUp is the reason why a task makes no progress. For example, something outside this process may keep a partition
// from being read or written.
type HoldUp struct {
	Cause string // a label value for metrics; the variable causes lists all values
	Text  string // details of the cause, and what to do; empty if the task's error already includes both
}

// The causes of a hold-up, as labels of metrics.
const (
	CauseTransaction = "open transaction"
	causeLeader      = "no leader"
	CauseLink        = "broker unreachable"
	causeTopic       = "topic missing"
	causePermission  = "permission"
	causeThrottle    = "throttled"
	causeDisk        = "disk full"
	causeData        = "data missing"
	CauseKeys        = "keys full"
	CauseMemory      = "memory full"
	CauseUpstream    = "ingestion partition"
	CauseOther       = "other"
)

var Causes = []string{
	CauseTransaction, causeLeader, CauseLink, causeTopic, causePermission, causeThrottle,
	causeDisk, causeData, CauseKeys, CauseMemory, CauseUpstream, CauseOther,
}

const remedyLeader = "start the brokers that hold the partition"

// HoldUpOf returns the hold-up that has caused err, the error of a task. The text of
// the hold-up does not repeat the error.
func HoldUpOf(err error) HoldUp {
	held := (*HoldError)(nil)
	is := func(targets ...error) bool {
		return slices.ContainsFunc(targets, func(e error) bool { return errors.Is(err, e) })
	}
	switch {
	case errors.As(err, &held):
		return HoldUp{causeData, ""}
	case is(errCutOff):
		return HoldUp{CauseLink, ""}
	case is(markers.ErrOpen):
		return HoldUp{CauseTransaction, ""}
	case is(state.ErrNoSpace):
		return HoldUp{causeDisk, ""}
	case is(window.ErrKeysFull):
		return HoldUp{CauseKeys, "repair the disk, or raise COUNTER_DEDUPE_MIB until the idempotency keys fit into memory"}
	case is(kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed,
		kerr.TransactionalIDAuthorizationFailed, kerr.ClusterAuthorizationFailed):
		return HoldUp{causePermission, "grant this user the missing permission: docs/reference/permissions.md lists what a processor needs"}
	case is(kerr.UnknownTopicOrPartition, kerr.UnknownTopicID):
		return HoldUp{causeTopic, "a topic was deleted: the processors create it again within half a minute"}
	case is(kerr.LeaderNotAvailable, kerr.NotLeaderForPartition):
		return HoldUp{causeLeader, remedyLeader}
	case is(ErrOpenTransaction):
		return HoldUp{CauseTransaction, "run counter status, which names the transaction, and says how to end it"}
	case is(context.DeadlineExceeded):
		return HoldUp{CauseOther, RemedyBrokers}
	}
	return HoldUp{CauseOther, ""}
}

var errCutOff = errors.New(joindata.CannotReach)

// CutOff returns an error if the processor misses some brokers, while others answer.
func CutOff(links *reach.Links) error {
	if s, _ := links.State(); len(s.Missed) > 0 && s.Heard {
		return fmt.Errorf("%w%v: %s", errCutOff, s.Missed, reach.Remedy)
	}
	return nil
}

// ErrOpenTransaction is the error of a read to which the broker keeps answering without records.
var ErrOpenTransaction = errors.New("an open transaction holds the records back")

// RemedyBrokers is the remedy if requests get no useful answer.
const RemedyBrokers = "look at the brokers: start those that are down, " +
	"and check that this machine reaches them and that enough copies are in sync"

// openFor is the delay before an open transaction is reported. The report is made only if the partition's last stable
// offset has stood still for this long, and lies below the end offset. The delay exceeds the default transaction
// timeout, so a processor's own transaction usually ends before it is reported.
const openFor = TransactionTimeout + 2*time.Second

// describeTimeout bounds the requests that find out whose transaction is open.
const describeTimeout = 3 * time.Second

// HoldUps finds what holds up the partitions that tasks read. [HoldUps.Of] is
// safe for concurrent use, but only one goroutine may call [HoldUps.Update].
type HoldUps struct {
	open  map[TopicPartition]openTransaction // only [HoldUps.Update] uses this field and the next
	known map[TopicPartition]bool            // partitions that the brokers have reported

	mu    sync.Mutex // guards found
	found map[TopicPartition]HoldUp
}

// openTransaction is a transaction that keeps the last stable offset of a partition from advancing.
type openTransaction struct {
	stable int64
	since  time.Time
	text   string    // the description of the transaction; empty until the brokers have been asked
	asked  time.Time // when the brokers were last asked about the transaction
}

// Of returns the hold-up of the given partition in any of the given topics. The second result is false if there is no
// hold-up.
func (h *HoldUps) Of(partition int32, topics ...string) (HoldUp, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, topic := range topics {
		for _, p := range []int32{-1, partition} {
			if found, ok := h.found[TopicPartition{topic, p}]; ok {
				return found, true
			}
		}
	}
	return HoldUp{}, false
}

// Update finds the current hold-ups. It derives them from the offsets and errors that the brokers have reported,
// which the argument l holds.
func (h *HoldUps) Update(ctx context.Context, admin *kadm.Client, l *OffsetSnapshot) {
	found, open := make(map[TopicPartition]HoldUp), make(map[TopicPartition]openTransaction)
	for at := range h.known {
		if o, ok := l.Ends.Lookup(at.Topic, at.Partition); !ok || o.Err != nil {
			text := fmt.Sprintf("%s/%d has no leader that answers: %s", at.Topic, at.Partition, remedyLeader)
			found[at] = HoldUp{causeLeader, text}
		}
	}
	if h.known == nil {
		h.known = make(map[TopicPartition]bool)
	}
	l.Ends.Each(func(o kadm.ListedOffset) {
		at := TopicPartition{o.Topic, o.Partition}
		if o.Partition < 0 { // the whole topic
			h := HoldUpOf(o.Err)
			found[at] = HoldUp{h.Cause, fmt.Sprintf("topic %s: %v: %s", o.Topic, o.Err, h.Text)}
			return
		} else if o.Err != nil {
			return
		}
		h.known[at] = true
		stable, ok := OffsetOf(l.Stable, o.Topic, o.Partition)
		txn, wasOpen := h.open[at]
		if !ok && wasOpen {
			stable = txn.stable // without an answer, assume that the transaction is still open
		} else if !ok || stable >= o.Offset {
			return
		}
		if txn.since.IsZero() || txn.stable != stable {
			txn = openTransaction{stable: stable, since: l.Time}
		}
		if time.Since(txn.since) >= openFor {
			if time.Since(txn.asked) >= LogAgain {
				txn.asked, txn.text = time.Now(), describeTransaction(ctx, admin, at, stable)
			}
			found[at] = HoldUp{CauseTransaction, txn.text}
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
func describeTransaction(ctx context.Context, admin *kadm.Client, at TopicPartition, stable int64) string {
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	owner := "an unknown producer"
	since, remedy := "", `"counter status" says how to end it`
	var partitions kadm.TopicsSet
	partitions.Add(at.Topic, at.Partition)
	producers, _ := admin.DescribeProducers(ctx, partitions)
	producers.EachProducer(func(p kadm.DescribedProducer) {
		if p.CurrentTxnStartOffset != stable {
			return
		}
		owner = fmt.Sprintf("producer id %d", p.ProducerID)
		listed, _ := admin.ListTransactions(ctx, []int64{p.ProducerID}, nil)
		for id := range listed {
			owner += fmt.Sprintf(", transactional id %q", id)
			described, err := admin.DescribeTransactions(ctx, id)
			if err != nil || described[id].Err != nil {
				continue
			}
			began := p.LastTimestamp
			remedy = "Kafka has lost the marker that ends it, so run " + markers.Remedy(p.ProducerID, true)
			if d := described[id]; d.Topics.Lookup(at.Topic, at.Partition) {
				began = d.StartTimestamp
				remedy = markers.Remedy(p.ProducerID, false)
			}
			since = " since " + time.UnixMilli(began).UTC().Format(time.DateTime)
		}
	})
	return fmt.Sprintf("%s has a transaction open in %s/%d%s, and the records after it cannot be read: %s",
		owner, at.Topic, at.Partition, since, remedy)
}

// Overdue returns the open transactions that [HoldUps.Update] has seen for at least LateAfter.
// Only the goroutine that calls update may call it.
func (h *HoldUps) Overdue() map[TopicPartition]HoldUp {
	found := make(map[TopicPartition]HoldUp)
	for at, txn := range h.open {
		if time.Since(txn.since) >= LateAfter {
			found[at] = HoldUp{CauseTransaction, txn.text}
		}
	}
	return found
}

// RemedyKeys is the remedy if idempotency keys are forgotten early.
const RemedyKeys = "raise COUNTER_DEDUPE_MIB, or keep state in RocksDB"

// RemedyMemory is the remedy if the videos do not fit into memory.
const RemedyMemory = "raise COUNTER_MEMORY_MIB, or add processors"

// Throttle finds out from the brokers' answers whether a quota slows this
// process down. It is installed as a hook in all Kafka clients.
type Throttle struct {
	Seconds prometheus.Counter

	mu           sync.Mutex // guards the fields below
	until        time.Time  // when the last pause ends
	before, last pauses     // the pauses in the previous throttleWindow, and in the current one
}

// pauses holds the pauses that began in the same throttleWindow.
type pauses struct {
	since time.Time
	total time.Duration // the time spent in pauses; where pauses overlap, the time is added only once
}

// Brokers enforce a quota by making clients pause. The quota counts as a hold-up if the pauses in the current and the
// previous throttleWindow add up to at least throttleMatters. A client that is only a little above its quota is paused
// often, but so briefly that the sum stays below that limit. A hold-up ends at the latest when a whole throttleWindow
// has passed without a pause.
const (
	throttleWindow  = 30 * time.Second
	throttleMatters = 5 * time.Second
)

// OnBrokerThrottle implements [kgo.HookBrokerThrottle]. A broker may ask for a pause of hours
// if a large batch far exceeds the quota. But a producer waits only for CommitTimeout, and then
// begins again with a new connection. A pause is therefore recorded as lasting at most CommitTimeout.
func (h *Throttle) OnBrokerThrottle(_ kgo.BrokerMetadata, pause time.Duration, _ bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	if now.Sub(h.until) > throttleWindow {
		h.before, h.last = pauses{since: now}, pauses{since: now}
	} else if now.Sub(h.last.since) > throttleWindow {
		h.before, h.last = h.last, pauses{since: now}
	}
	from, until := now, now.Add(min(pause, CommitTimeout))
	if h.until.After(now) {
		from = h.until
	}
	if longer := until.Sub(from); longer > 0 {
		h.last.total += longer
		h.until = until
		h.Seconds.Add(longer.Seconds())
	}
}

// HoldUp returns the hold-up that a quota causes. It returns false if no quota holds up the tasks.
func (h *Throttle) HoldUp() (HoldUp, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	total := h.before.total + h.last.total
	if time.Since(h.until) > throttleWindow || total < throttleMatters {
		return HoldUp{}, false
	}
	return HoldUp{causeThrottle, fmt.Sprintf("Kafka has throttled this process for %v in total since %s: raise the quota of its user or client ids",
		total.Round(time.Second), h.before.since.UTC().Format(time.DateTime))}, true
}

// CauseOf returns the hold-up that has caused an error of a task. A request that was held
// back by a quota fails with a timeout, which does not name the quota. So while a quota
// holds up the tasks, CauseOf attributes each error without a known cause to the quota.
func (h *Throttle) CauseOf(err error) HoldUp {
	found := HoldUpOf(err)
	if found.Cause == CauseOther {
		if throttled, ok := h.HoldUp(); ok {
			return throttled
		}
	}
	return found
}
