package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/kafka/transaction"
)

// MaxBatch is the maximum size of a batch of records, in bytes. Processors use the same limit.
const MaxBatch = 1_000_000

// Producer is a [transaction.Producer] with a client of its own. It is not safe for concurrent use.
type Producer struct {
	// Limits holds the size of the largest batch, in bytes, of topics that accept less than [MaxBatch]. It may be nil.
	Limits map[string]int32

	cl  *kgo.Client
	txn *transaction.Producer
}

// NewProducer takes a transactional id from its owner, and waits until Kafka has ended the owner's open
// transaction. It halves the timeout of its own transactions until the brokers allow it.
func NewProducer(ctx context.Context, client []kgo.Opt, id string, timeout time.Duration) (*Producer, error) {
	cl, err := kclient.New(client...)
	if err != nil {
		return nil, fmt.Errorf("create producer: %w", err)
	}
	guard := &markers.Guard{Client: cl, Options: client, Log: slog.New(slog.DiscardHandler)}
	for ; ; timeout /= 2 {
		txn, err := transaction.Fence(ctx, cl, transaction.Config{ID: id, Timeout: timeout, Guard: guard})
		if err == nil {
			return &Producer{cl: cl, txn: txn}, nil
		}
		if !errors.Is(err, kerr.InvalidTransactionTimeout) || timeout <= time.Second {
			cl.Close()
			return nil, fmt.Errorf("take transactional id %s: %w", id, err)
		}
	}
}

// Commit writes records in one transaction, uncompressed. After an error, the outcome is unknown, and all
// later calls fail.
func (p *Producer) Commit(ctx context.Context, records ...*kgo.Record) error {
	return p.txn.Commit(ctx, p.encode(records))
}

// Write begins a transaction with records. The next call of [Producer.Commit] ends it.
func (p *Producer) Write(ctx context.Context, records ...*kgo.Record) error {
	return p.txn.Write(ctx, p.encode(records))
}

func (p *Producer) encode(records []*kgo.Record) *transaction.Records {
	all := new(transaction.Records)
	all.Reset(time.Now(), p.limit)
	for _, r := range records {
		all.To(r.Topic, r.Partition).AddRecord(r)
	}
	return all
}

func (p *Producer) limit(topic string) int32 {
	if limit := p.Limits[topic]; limit > 0 {
		return limit
	}
	return MaxBatch
}

// Close closes the connections to Kafka.
func (p *Producer) Close() { p.cl.Close() }

// Produce writes records of a topic to the partitions that they name, without a transaction.
func (c *Cluster) Produce(ctx context.Context, topic string, records []*kgo.Record) error {
	cl, err := kclient.New(c.Options(kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		return fmt.Errorf("create producer: %w", err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	defer context.AfterFunc(ctx, cl.Close)() // a context alone does not end the wait for a record in flight
	if err := cl.ProduceSync(ctx, records...).FirstErr(); err != nil {
		return fmt.Errorf("write to %s: %w", topic, errors.Join(ctx.Err(), err))
	}
	return nil
}
