// Package commit opens the transactional producers of tasks, and decides at which instants transactions
// begin, how large one may be, and which timestamp its records get.
package commit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
)

// Producers opens the producers of a process. It is safe for concurrent use.
type Producers struct {
	Topics        likes.Topics
	AllTopics     []string // the topics whose limits are read
	ClientOptions func(part string) []kgo.Opt
	Admin         *kadm.Client
	Guard         *markers.Guard
	Clock         *Clock
	Log           *slog.Logger
	Timeout       time.Duration // the transaction timeout that the operator has set, or 0
	Adopted       *atomic.Int64 // the timeout that replaces a refused default, in nanoseconds, or 0

	Limits  BatchLimits
	Leaders *transaction.Leaders // may be nil
}

// lastCommitTimeout takes the place of health.CommitTimeout during a hand-over. With the longer
// health.CommitTimeout, a task could still be waiting for its last transaction when health.StopTimeout expires.
const lastCommitTimeout = health.StopTimeout - 2*health.HandOverTimeout

// Producer is a task's transactional producer. Only the newest producer of a
// transactional id can commit.
type Producer struct {
	cl       *kgo.Client
	Txn      *transaction.Producer
	limits   *BatchLimits
	clock    *Clock
	MaxBatch func(topic string) int32 // size of the largest batch, in bytes
	Yields   func() bool              // reports whether another process is taking over the task
	// Records holds the records of the transaction under way. Between transactions, it collects the next records.
	Records transaction.Records
}

const (
	// maxBatch is the largest size of a produced batch, in bytes. It is slightly
	// below Kafka's default max.message.bytes, which existing topics may still have.
	// For the dead-letter topic, schema.MaxDead applies instead.
	maxBatch = 1_000_000
)

// RecordOverhead is an upper bound on the bytes that a batch of one record takes in
// addition to the record's value.
const RecordOverhead = 1 << 10

// Open returns the producer of a transactional id, and so fences the id:
// an open transaction of an earlier owner is aborted, and all later requests of
// that owner fail.
func (s *Producers) Open(ctx context.Context, stage, id string) (*Producer, error) {
	limits := &s.Limits
	most := func(topic string) int32 {
		if topic == s.Topics.Dead {
			return limits.of(topic, schema.MaxDead)
		}
		return limits.of(topic, maxBatch)
	}
	cl, err := kclient.New(s.ClientOptions(stage)...)
	if err != nil {
		return nil, fmt.Errorf("create producer %s: %w", id, err)
	}
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	txn, err := s.openProducer(ctx, cl, id)
	if err != nil {
		cl.Close()
		if errors.Is(err, kerr.InvalidTransactionTimeout) {
			err = fmt.Errorf("%w: set COUNTER_TRANSACTION_TIMEOUT to at most transaction.max.timeout.ms of the brokers", err)
		}
		return nil, fmt.Errorf("fence %s: %w", id, err)
	}
	never := func() bool { return false }
	return &Producer{cl: cl, Txn: txn, limits: limits, clock: s.Clock, MaxBatch: most, Yields: never}, nil
}

// Close closes the producer and abandons its open transaction.
func (p *Producer) Close() { p.cl.Close() }

// ErrNotCommitted is the error of a transaction that may not have committed: it was refused or aborted, or its outcome
// is unknown. The caller must discard the producer, and all state that depends on the commit.
var ErrNotCommitted = errors.New("transaction not committed")

// Begin returns an empty set of records for the next transaction. The caller adds records,
// and then calls [Producer.End]. The previous transaction must have ended before begin is called.
func (p *Producer) Begin() *transaction.Records {
	p.Records.Reset(p.clock.stamp(), p.MaxBatch)
	return &p.Records
}

// End writes the records that were added since the call of [Producer.Begin]. It writes all
// of them or none. A nil error means that they are committed. The call is bounded by
// health.CommitTimeout, or by lastCommitTimeout during a hand-over. Canceling ctx does not
// interrupt the call, because the caller would then not know whether the transaction has committed.
func (p *Producer) End(ctx context.Context) error {
	timeout := health.CommitTimeout
	if p.Yields() {
		timeout = lastCommitTimeout
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	err := p.Txn.Commit(ctx, &p.Records)
	if err == nil {
		return nil
	}
	if refused, ok := errors.AsType[*transaction.WriteError](err); ok && errors.Is(err, kerr.MessageTooLarge) {
		p.limits.refuse(refused.Topic, p.MaxBatch(refused.Topic))
	}
	return fmt.Errorf("%w: %w", ErrNotCommitted, err)
}

// Settle ends what earlier transactions have left open in some partitions, so that a read does not wait behind it.
func (p *Producer) Settle(ctx context.Context, partitions ...health.TopicPartition) error {
	ctx, cancel := context.WithTimeout(ctx, health.CommitTimeout)
	defer cancel()
	in := make(map[string][]int32)
	for _, at := range partitions {
		in[at.Topic] = append(in[at.Topic], at.Partition)
	}
	return p.Txn.Settle(ctx, in)
}

// Add adds records to the next transaction.
func (p *Producer) Add(records ...*kgo.Record) {
	for _, r := range records {
		p.Records.To(r.Topic, r.Partition).AddRecord(r)
	}
}

// Locate sets the fields Offset and LeaderEpoch of a committed record, which must be the
// last record that the transaction wrote to its partition. The record's true
// epoch may be later than the epoch that locate sets: see [transaction.Partition.Last].
func (p *Producer) Locate(last *kgo.Record) {
	last.Offset, last.LeaderEpoch = p.Records.To(last.Topic, last.Partition).Last()
}

// Commit writes records in one transaction, as [Producer.End] does. It also sets the
// offset and the leader epoch of the last record.
func (p *Producer) Commit(ctx context.Context, records []*kgo.Record) error {
	p.Begin()
	p.Add(records...)
	if err := p.End(ctx); err != nil {
		return err
	}
	p.Locate(records[len(records)-1])
	return nil
}

// transactionSteps are tried in order if the brokers refuse the default transaction timeout, and their limit
// cannot be read. A timeout that the operator has set is never replaced.
var transactionSteps = []time.Duration{5 * time.Second, 3 * time.Second, 2 * time.Second, time.Second}

// boundsTimeout bounds the request for a broker's settings. It is short, so that the caller still has time to try
// fixed values.
const boundsTimeout = health.RequestTimeout / 4

// openProducer calls [transaction.Fence]. If the brokers refuse the default transaction timeout,
// openProducer tries shorter ones, and keeps the first that they allow.
func (s *Producers) openProducer(ctx context.Context, cl *kgo.Client, id string) (*transaction.Producer, error) {
	before := s.Adopted.Load()
	refused := cmp.Or(s.Timeout, time.Duration(before), health.TransactionTimeout)
	txn, err := transaction.Fence(ctx, cl, s.config(id, refused))
	if s.Timeout != 0 || !errors.Is(err, kerr.InvalidTransactionTimeout) {
		return txn, err
	}
	bound := BrokerBounds(ctx, s.Admin)["transaction.max.timeout.ms"]
	for _, timeout := range append([]time.Duration{bound}, transactionSteps...) {
		if timeout <= 0 || timeout >= refused {
			continue
		}
		txn, err = transaction.Fence(ctx, cl, s.config(id, timeout))
		if err == nil && s.Adopted.CompareAndSwap(before, int64(timeout)) { // only one task logs the change
			LogAdopted(s.Log, "COUNTER_TRANSACTION_TIMEOUT", refused, timeout)
		}
		if !errors.Is(err, kerr.InvalidTransactionTimeout) {
			break
		}
	}
	return txn, err
}

func (s *Producers) config(id string, timeout time.Duration) transaction.Config {
	return transaction.Config{ID: id, Timeout: timeout, Guard: s.Guard, Leaders: s.Leaders}
}

// BrokerBounds returns the numeric settings of one broker by name, read as milliseconds. The result is empty if the
// settings cannot be read.
func BrokerBounds(ctx context.Context, admin *kadm.Client) map[string]time.Duration {
	ctx, cancel := context.WithTimeout(ctx, boundsTimeout)
	defer cancel()
	brokers, err := admin.ListBrokers(ctx)
	if err != nil || len(brokers) == 0 {
		return nil
	}
	described, _ := admin.DescribeBrokerConfigs(ctx, brokers[0].NodeID) // on error, callers try fixed values
	bounds := make(map[string]time.Duration)
	for _, broker := range described {
		for _, c := range broker.Configs {
			if ms, err := strconv.ParseInt(c.MaybeValue(), 10, 32); err == nil {
				bounds[c.Key] = time.Duration(ms) * time.Millisecond
			}
		}
	}
	return bounds
}

// LogAdopted logs that a timeout replaces a default that the brokers have refused.
func LogAdopted(log *slog.Logger, setting string, refused, allowed time.Duration) {
	log.Warn("the brokers refuse a default timeout: using one that they allow",
		"setting", setting, "refused", refused, "timeout", allowed)
}

// LearnLimits reads the topics' configurations, if a batch was refused. If that fails, limits that
// were lowered after a refusal stay low.
func (s *Producers) LearnLimits(ctx context.Context) {
	if !s.Limits.outdated() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	if configs, err := s.Admin.DescribeTopicConfigs(ctx, s.AllTopics...); err == nil {
		s.Limits.Learn(configs)
	}
}
