package pipeline

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/schema"
	"distributed-counter/processor/transaction"
)

// producer is a task's transactional producer. Only the newest producer of a
// transactional id can commit.
type producer struct {
	cl     *kgo.Client
	txn    *transaction.Producer
	limits *batchLimits
	clock  *brokerClock
	most   func(topic string) int32 // size of the largest batch, in bytes
	yields func() bool              // reports whether another process is taking over the task
	// records holds the records of the transaction under way. Between transactions, it collects the next records.
	records transaction.Records
}

const (
	// maxBatch is the largest size of a produced batch, in bytes. It is slightly
	// below Kafka's default max.message.bytes, which existing topics may still have.
	// For the dead-letter topic, schema.MaxDead applies instead.
	maxBatch = 1_000_000
)

// recordOverhead is an upper bound on the bytes that a batch of one record takes in
// addition to the record's value.
const recordOverhead = 1 << 10

// newProducer returns the producer of a transactional id, and so fences the id:
// an open transaction of an earlier owner is aborted, and all later requests of
// that owner fail.
func (w *worker) newProducer(ctx context.Context, stage, id string) (*producer, error) {
	cfg, limits := w.cfg, &w.limits
	most := func(topic string) int32 {
		if topic == cfg.Topics.Dead {
			return limits.of(topic, schema.MaxDead)
		}
		return limits.of(topic, maxBatch)
	}
	cl, err := kgo.NewClient(cfg.clientOptions(stage)...)
	if err != nil {
		return nil, fmt.Errorf("create producer %s: %w", id, err)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	txn, err := w.openProducer(ctx, cl, id)
	if err != nil {
		cl.Close()
		if errors.Is(err, kerr.InvalidTransactionTimeout) {
			err = fmt.Errorf("%w: set COUNTER_TRANSACTION_TIMEOUT to at most transaction.max.timeout.ms of the brokers", err)
		}
		return nil, fmt.Errorf("fence %s: %w", id, err)
	}
	never := func() bool { return false }
	return &producer{cl: cl, txn: txn, limits: limits, clock: w.clock, most: most, yields: never}, nil
}

// close closes the producer and abandons its open transaction.
func (p *producer) close() { p.cl.Close() }

// errNotCommitted is the error of a transaction that may not have committed: it was refused or aborted, or its outcome
// is unknown. The caller must discard the producer, and all state that depends on the commit.
var errNotCommitted = errors.New("transaction not committed")

// begin returns an empty set of records for the next transaction. The caller adds records,
// and then calls [producer.end]. The previous transaction must have ended before begin is called.
func (p *producer) begin() *transaction.Records {
	p.records.Reset(p.clock.stamp(), p.most)
	return &p.records
}

// end writes the records that were added since the call of [producer.begin]. It writes all
// of them or none. A nil error means that they are committed. The call is bounded by
// commitTimeout, or by lastCommitTimeout during a hand-over. Canceling ctx does not
// interrupt the call, because the caller would then not know whether the transaction has committed.
func (p *producer) end(ctx context.Context) error {
	timeout := commitTimeout
	if p.yields() {
		timeout = lastCommitTimeout
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	err := p.txn.Commit(ctx, &p.records)
	if err == nil {
		return nil
	}
	if refused, ok := errors.AsType[*transaction.WriteError](err); ok && errors.Is(err, kerr.MessageTooLarge) {
		p.limits.refuse(refused.Topic, p.most(refused.Topic))
	}
	return fmt.Errorf("%w: %w", errNotCommitted, err)
}

// add adds records to the next transaction.
func (p *producer) add(records ...*kgo.Record) {
	for _, r := range records {
		p.records.To(r.Topic, r.Partition).AddRecord(r)
	}
}

// locate sets the fields Offset and LeaderEpoch of a committed record, which must be the
// last record that the transaction wrote to its partition. The record's true
// epoch may be later than the epoch that locate sets: see [transaction.Partition.Last].
func (p *producer) locate(last *kgo.Record) {
	last.Offset, last.LeaderEpoch = p.records.To(last.Topic, last.Partition).Last()
}

// commit writes records in one transaction, as [producer.end] does. It also sets the
// offset and the leader epoch of the last record.
func (p *producer) commit(ctx context.Context, records []*kgo.Record) error {
	p.begin()
	p.add(records...)
	if err := p.end(ctx); err != nil {
		return err
	}
	p.locate(records[len(records)-1])
	return nil
}

// clientOptions returns the options of every client of the processor.
func (c *Config) clientOptions(part string) []kgo.Opt {
	id := "distributed-counter"
	if c.Member != "" {
		id += "-" + c.Member
	}
	opts := []kgo.Opt{
		kgo.SeedBrokers(c.Brokers...),
		kgo.ClientID(id + "-" + part),
		kgo.MetadataMaxAge(metadataMaxAge),
		kgo.MetadataMinAge(250 * time.Millisecond),
		kgo.RetryTimeout(requestTimeout),
		kgo.RequestTimeoutOverhead(requestTimeout),
	}
	if c.throttle != nil {
		opts = append(opts, kgo.WithHooks(c.throttle))
	}
	if c.lifetime != nil {
		opts = append(opts, c.lifetime)
	}
	return append(opts, c.Client...)
}
