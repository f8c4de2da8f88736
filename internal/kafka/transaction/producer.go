package transaction

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/markers"
)

// Config configures a [Producer].
type Config struct {
	// ID is the transactional id. Only the newest producer with this id can commit.
	ID string
	// Timeout is the time after which the brokers abort an open transaction.
	Timeout time.Duration
	// Guard makes the producer end what earlier transactions have left open in a partition, before it writes there.
	// It may be nil.
	Guard *markers.Guard
	// Leaders is shared by producers of the same cluster. It may be nil.
	Leaders *Leaders
}

// Producer commits the transactions of one transactional id, one at a time. It is not
// safe for concurrent use.
type Producer struct {
	cl  *kgo.Client
	cfg Config
	// id is the producer's present identity, and first the one with which it began.
	id, first identity
	// implicit is true if the brokers support the transactions of KIP-890. With such brokers, a
	// write implicitly adds its partition to the transaction, and each transaction has a new epoch.
	implicit    bool
	versionAt   time.Time // when the brokers were last asked whether they support them
	coordinator int32     // noBroker if it must be looked up
	topics      topics
	sequences   map[topicPartition]int32 // sequence number of each partition's next record in this epoch
	guard       *guard                   // nil if there is none, or if the brokers lack its requests
	hooks       []kgo.HookProduceBatchWritten
	open        bool          // records are written, and not committed yet
	failed      error         // error of a failed transaction; once it is set, Commit always fails
	roundTrip   time.Duration // see the method RoundTrip
}

// identity is the id and the epoch by which the brokers know a producer.
type identity struct {
	producer int64
	epoch    int16
}

type topicPartition struct {
	topic     string
	partition int32
}

const noBroker = -1

// Fence returns a new producer of a transactional id, and so fences the id: an open
// transaction of an earlier producer is aborted, and all later requests of that
// producer fail. Fence retries until it succeeds, ctx is done, or Kafka returns a permanent error.
//
// The producer sends its requests with cl, and calls the hooks of cl that implement
// [kgo.HookProduceBatchWritten]. Brokers answer the requests of a connection in order,
// so producers that share a client wait for each other.
func Fence(ctx context.Context, cl *kgo.Client, cfg Config) (*Producer, error) {
	p := &Producer{
		cl: cl, cfg: cfg, coordinator: noBroker, hooks: hooksOf(cl),
		topics: topics{cl: cl, byName: make(map[string]*topic)}, sequences: make(map[topicPartition]int32),
	}
	if cfg.Leaders != nil {
		p.topics.shared = cfg.Leaders
		p.topics.early = rand.N(topicsFor / 4)
	}
	if err := retry(ctx, func() error { return p.findVersion(ctx) }); err != nil {
		return nil, err
	}
	if err := p.beforeFence(ctx); err != nil {
		return nil, err
	}
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionalID, req.TransactionTimeoutMillis = &cfg.ID, int32(cfg.Timeout.Milliseconds())
	err := p.ask(ctx, req, func(r kmsg.Response) error {
		resp := r.(*kmsg.InitProducerIDResponse)
		p.id = identity{resp.ProducerID, resp.ProducerEpoch}
		p.first = p.id
		return kerr.ErrorForCode(resp.ErrorCode)
	})
	if err != nil {
		return nil, err
	}
	return p, nil
}

// findVersion finds out whether the brokers support the transactions of KIP-890, and the requests of the guard.
func (p *Producer) findVersion(ctx context.Context) error {
	offered, err := askAny(ctx, func(ctx context.Context) (features.Offer, error) { return features.Ask(ctx, p.cl) })
	if err != nil {
		return err
	}
	p.implicit, p.versionAt = offered.HasNewTransactions(), time.Now()
	if p.cfg.Guard != nil && offered.Has(kmsg.DescribeProducers) && offered.Has(kmsg.DescribeTransactions) {
		p.guard = &guard{Guard: p.cfg.Guard, checked: make(map[topicPartition]int32)}
	}
	return nil
}

// versionFor is how long a producer assumes that the brokers still lack the transactions of KIP-890.
const versionFor = time.Minute

var errUpgraded = errors.New("transaction.version was raised to 2: the producer has to start again, once, to use it")

// checkVersion returns errUpgraded once the brokers support the transactions of KIP-890, if p does not use them. The
// producer cannot just switch: a delayed request of its present epoch could still end the next transaction.
func (p *Producer) checkVersion(ctx context.Context) error {
	if p.implicit || time.Since(p.versionAt) < versionFor {
		return nil
	}
	p.versionAt = time.Now()
	req, upgraded := kmsg.NewPtrApiVersionsRequest(), false
	software := p.cl.OptValues(kgo.SoftwareNameAndVersion) // required, and not filled in for a chosen broker
	req.ClientSoftwareName, req.ClientSoftwareVersion = software[0].(string), software[1].(string)
	// Ask the coordinator: the commit needs it anyway, while any other broker may hang.
	err := p.ask(ctx, req, func(r kmsg.Response) error {
		upgraded = features.Of(r.(*kmsg.ApiVersionsResponse)).HasNewTransactions()
		return nil
	})
	if upgraded {
		return errUpgraded
	}
	return err
}

// Commit writes the records in one transaction. A nil error means that Kafka has confirmed
// the commit. After any other result it is unknown whether the transaction has committed,
// and all later calls fail. Commit retries until it succeeds, ctx is done, or Kafka returns
// a permanent error. If a partition has refused its records, the error is a [*WriteError].
// Commit also fails, without writing, within a minute after the brokers' transaction.version
// was raised to 2, so that the next producer uses that version.
//
// The records must be reset before they are used again.
func (p *Producer) Commit(ctx context.Context, records *Records) error {
	if err := p.Write(ctx, records); err != nil || !p.open {
		return err
	}
	began := time.Now()
	p.failed = p.end(ctx, true)
	p.open, p.roundTrip = false, time.Since(began)
	return p.failed
}

// Write is like [Producer.Commit], but leaves the transaction open for the next call. If that call finds a lost marker
// in a further partition, the records so far share the outcome of that marker. So they must be of no consequence.
func (p *Producer) Write(ctx context.Context, records *Records) error {
	if p.failed != nil {
		return fmt.Errorf("an earlier transaction has failed: %w", p.failed)
	}
	if records.Len() == 0 {
		return nil
	}
	if p.failed = p.checkVersion(ctx); p.failed == nil {
		p.open, p.failed = true, p.write(ctx, records)
	}
	return p.failed
}

// RoundTrip returns how long Kafka took to confirm the last commit, once the records
// were written. The commit request (EndTxn) is small, so its duration shows how far away the broker is.
func (p *Producer) RoundTrip() time.Duration { return p.roundTrip }

// These are the newest request versions that do not rely on KIP-890.
const (
	explicitProduce       = 11
	explicitEndTxn        = 4
	explicitAddPartitions = 3 // later versions are only for requests between brokers
)

// add adds partitions to the transaction. With KIP-890, only those that get no records need that.
func (p *Producer) add(ctx context.Context, partitions []*Partition) error {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.TransactionalID, req.ProducerID, req.ProducerEpoch = p.cfg.ID, p.id.producer, p.id.epoch
	for _, part := range partitions { // the partitions of each topic are adjacent
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != part.topic {
			req.Topics = append(req.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: part.topic})
		}
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, part.number)
	}
	return p.ask(ctx, upTo{req, explicitAddPartitions}, func(r kmsg.Response) (refused error) {
		for _, t := range r.(*kmsg.AddPartitionsToTxnResponse).Topics {
			for _, part := range t.Partitions {
				// If the broker refuses one partition, it marks the others as not attempted. Report the refused one.
				if part.ErrorCode != 0 && (refused == nil || errors.Is(refused, kerr.OperationNotAttempted)) {
					refused = &WriteError{t.Topic, part.Partition, kerr.ErrorForCode(part.ErrorCode)}
				}
			}
		}
		return refused
	})
}

// end commits or aborts the transaction. Retrying is safe: Kafka gives a repeated
// request the same answer as the first.
func (p *Producer) end(ctx context.Context, commit bool) error {
	req := kmsg.NewPtrEndTxnRequest()
	req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = p.cfg.ID, p.id.producer, p.id.epoch, commit
	version := req.MaxVersion()
	if !p.implicit {
		version = explicitEndTxn
	}
	return p.ask(ctx, upTo{req, version}, func(r kmsg.Response) error {
		resp := r.(*kmsg.EndTxnResponse)
		if resp.ErrorCode == 0 && resp.Version > explicitEndTxn && resp.ProducerID >= 0 {
			p.id = identity{resp.ProducerID, resp.ProducerEpoch}
			clear(p.sequences)
		}
		return kerr.ErrorForCode(resp.ErrorCode)
	})
}

// ask sends a request to the coordinator of the transactional id. It
// retries until the function check accepts the response.
func (p *Producer) ask(ctx context.Context, req kmsg.Request, check func(kmsg.Response) error) error {
	err := retry(ctx, func() error {
		if err := p.findCoordinator(ctx); err != nil {
			return err
		}
		resp, err := p.cl.Broker(int(p.coordinator)).Request(ctx, req)
		if err == nil {
			err = check(resp)
		}
		if err != nil && !errors.Is(err, kerr.ConcurrentTransactions) {
			p.coordinator = noBroker
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", kmsg.NameForKey(req.Key()), err)
	}
	return nil
}

func (p *Producer) findCoordinator(ctx context.Context) error {
	if p.coordinator != noBroker {
		return nil
	}
	const ofTransactions = 1
	resp, err := askAny(ctx, func(ctx context.Context) (*kmsg.FindCoordinatorResponse, error) {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.CoordinatorType, req.CoordinatorKey = ofTransactions, p.cfg.ID
		return req.RequestWith(ctx, p.cl)
	})
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("find the coordinator: %w", err)
	}
	p.coordinator = resp.NodeID
	return nil
}

// upTo is a request with a cap on its protocol version.
type upTo struct {
	kmsg.Request
	version int16
}

func (r upTo) MaxVersion() int16 { return r.version }
