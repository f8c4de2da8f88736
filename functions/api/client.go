package api

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"
)

// newClient returns a Kafka client for likes. It is idempotent, so that its own
// retries add no likes, and waits for all in-sync replicas.
//
// A connection may have died unnoticed, for example while a Lambda was frozen for
// minutes. The client waits at most half a deadline for an answer, so that there is
// time to send the like over another connection.
func (p *producer) newClient() (*kgo.Client, error) {
	const shortest = 100 * time.Millisecond // the client's own lower bound
	quarter := max(p.cfg.Deadline/4, shortest)
	opts := []kgo.Opt{
		kgo.SeedBrokers(p.cfg.Brokers...),
		kgo.ClientID("distributed-counter-api"),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		// Other programs read this topic too, and some Python clients crash on
		// snappy, the default of kgo.
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.RecordPartitioner(partitioner{}),
		// While a request is in flight, the next batch fills up anyway. A linger of
		// 1 ms made likes slower at every load that was measured, from 1 to 256
		// concurrent likes.
		kgo.ProducerLinger(0),
		kgo.MaxVersions(oneInFlight()),
		// After its deadline a like is not retried, even if it may have been sent:
		// its request has been answered 503, and the client may send it again.
		kgo.AllowIdempotentProduceCancellation(),
		// Leave room for twice Config.InFlight likes, since likes past their deadline may still be
		// buffered.
		kgo.MaxBufferedRecords(2 * p.cfg.InFlight),
		kgo.ProduceRequestTimeout(quarter),
		kgo.RequestTimeoutOverhead(quarter),
		kgo.DialTimeout(quarter),
		kgo.RetryBackoffFn(func(tries int) time.Duration { return backoff(tries, quarter) }),
		// Find new partitions quickly, and also a topic that is created later.
		kgo.MetadataMinAge(max(quarter/4, 10*time.Millisecond)),
		kgo.MetadataMaxAge(10 * time.Second),
		kgo.DisableClientMetrics(), // do not send metrics to the brokers
		kgo.WithHooks(p.dial),
	}
	opts = append(opts, p.cfg.Kafka...)
	if p.cfg.Dialer != nil {
		opts = append(opts, p.cfg.Dialer(quarter))
	}
	client, err := kgo.NewClient(opts...)
	if err != nil {
		return nil, fmt.Errorf("make Kafka client: %w", err)
	}
	return client, nil
}

// oneInFlight returns versions of Kafka's protocol with which the client sends each broker
// one produce request at a time. With newer versions the client has up to five requests in flight.
//
// A broker handles the requests of a connection one after the other, so behind five requests
// a like would wait for six answers; behind one request it waits for two. With five in flight, nearly
// all likes would miss their deadline whenever a busy broker took a sixth of the deadline for each
// answer. When a like misses its deadline, its batch is dropped, and Kafka may then refuse
// the requests behind it (OUT_OF_ORDER_SEQUENCE_NUMBER), or never answer them.
//
// One request at a time also lets a fast broker take more likes, since batches are
// fuller: see docs/performance.md.
func oneInFlight() *kversion.Versions {
	const produce, version = 0, 3 // the oldest version that Kafka 4 takes
	v := kversion.Stable()
	v.SetMaxKeyVersion(produce, version)
	return v
}

// backoff returns the pause before the next try: 50 ms at first, and then twice the last
// pause, up to the limit 'most'. The caller sets that limit to a quarter of the deadline, so that likes that
// are waiting when Kafka returns are still sent before their deadline.
func backoff(tries int, most time.Duration) time.Duration {
	const first = 50 * time.Millisecond
	return min(first<<min(max(tries-1, 0), 10), most)
}

// Warm opens the connections to Kafka, so that the first like need not wait for
// them. Calling it is optional. It returns nil if ctx ends first.
func (a *API) Warm(ctx context.Context) error {
	a.producer.mu.Lock()
	client := a.producer.client
	a.producer.mu.Unlock()
	err := client.EnsureProduceConnectionIsOpen(ctx, -1)
	if err == nil {
		_, _, err = client.ProducerID(ctx)
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("open connections to Kafka: %w", err)
	}
	return nil
}

// dialWatch remembers the result of the last attempt to connect. The error of a like
// that timed out does not contain that result, and operators need to see "connection refused".
type dialWatch struct {
	mu   sync.Mutex // guards last
	last string
}

// OnBrokerConnect implements [kgo.HookBrokerConnect].
func (d *dialWatch) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.last = "established"
	if err != nil {
		d.last = err.Error()
	}
}

func (d *dialWatch) state() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.last == "" {
		return "none tried"
	}
	return d.last
}
