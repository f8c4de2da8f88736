package api

import (
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"distributed-counter/functions/internal/queuedial"
	"distributed-counter/internal/kafka/kclient"
)

// newClient returns a Kafka client for likes.
func (k *kafka) newClient() (*kgo.Client, error) {
	opts := k.options(k.quarter())
	if k.dialer != nil {
		versions := oneInFlight()
		versions.SetMaxKeyVersion(kmsg.ApiVersions.Int16(), queuedial.GreetingVersion)
		opts = append(opts, kgo.MaxVersions(versions))
		opts = append(opts, kclient.DialOptions(k.dialer.Dial)...)
	}
	if k.links != nil {
		opts = append(opts, k.links.Options()...)
	}
	client, err := kclient.NewDialing(opts...)
	if err != nil {
		return nil, fmt.Errorf("make Kafka client: %w", err)
	}
	return client, nil
}

// newDialer returns the dialer of a Lambda. Servers do without it: they are too few to fill a broker's queue, and
// dialing anew gets them past a proxy that has swallowed a connection.
func (k *kafka) newDialer() (*queuedial.Dialer, error) {
	client, err := kclient.New(k.options(queuedial.Patience)...) // only turns the options into a function that dials
	if err != nil {
		return nil, fmt.Errorf("make Kafka client: %w", err)
	}
	defer client.Close()
	clientID := client.OptValue(kgo.ClientID).(string)
	return queuedial.New(kclient.DialerOf(client), k.quarter(), clientID), nil
}

// quarter returns a quarter of the patience, which is the unit of the client's timeouts.
func (k *kafka) quarter() time.Duration {
	const shortest = 100 * time.Millisecond // the client's own lower bound
	return max(k.cfg.Patience/4, shortest)
}

// options returns the options of a client. The client waits for all in-sync replicas. It is an
// idempotent producer, so its own retries do not duplicate likes.
//
// A connection may have died unnoticed, for example while a Lambda was frozen for
// minutes. The client waits at most half of [Config.Patience] for an answer, so that there is
// time to send the like over another connection.
func (k *kafka) options(dialTimeout time.Duration) []kgo.Opt {
	quarter := k.quarter()
	opts := []kgo.Opt{
		kgo.SeedBrokers(k.cfg.Brokers...),
		kgo.ClientID("distributed-counter-api"),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		// Programs outside this project also read the ingestion topic, and some Python clients crash on
		// snappy, the default of kgo.
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.RecordPartitioner(partitioner{}),
		// The client does not linger (wait for more records before it sends a batch), because the
		// next batch fills up anyway while a request is in flight. A linger of 1 ms made likes
		// slower at every load that was measured, from 1 to 256 concurrent likes.
		kgo.ProducerLinger(0),
		kgo.MaxVersions(oneInFlight()),
		// After its deadline a like is not retried, even if it may have been sent:
		// by then the API has answered with 503, and the HTTP client may send the like again.
		kgo.AllowIdempotentProduceCancellation(),
		// Leave room for twice Config.InFlight likes. A like that has missed its deadline no longer counts
		// toward Config.InFlight, but may still be in the client's buffer.
		kgo.MaxBufferedRecords(2 * k.cfg.InFlight),
		kgo.ProduceRequestTimeout(quarter),
		kgo.RequestTimeoutOverhead(quarter),
		kgo.DialTimeout(dialTimeout),
		kgo.RetryBackoffFn(func(tries int) time.Duration { return backoff(tries, quarter) }),
		// Refresh metadata often, to notice new partitions, or a topic that is created after the
		// API has started.
		kgo.MetadataMinAge(max(quarter/4, 10*time.Millisecond)),
		kgo.MetadataMaxAge(10 * time.Second),
		kgo.WithHooks(&k.dial, &k.hearing),
	}
	opts = append(opts, k.cfg.Kafka...)
	if k.cfg.Dialer != nil {
		opts = append(opts, k.cfg.Dialer(dialTimeout))
	}
	return opts
}

// oneInFlight returns protocol versions that restrict the client to version 3 of the produce request.
// With that version, the client sends each broker one produce request at a time. With newer
// versions, the client has up to five requests in flight.
//
// A broker handles the requests of a connection one after the other. So a like that is queued
// behind five requests waits for six answers, including its own. A like that is queued behind one request waits
// for only two answers. With five requests in flight, nearly all likes would miss their deadline whenever a
// busy broker took a sixth of the deadline for each answer. When a like misses its deadline, the client drops
// the like's batch, which leaves a gap in the sequence numbers. Kafka may then refuse the later requests
// (OUT_OF_ORDER_SEQUENCE_NUMBER), or never answer them.
//
// With one request at a time, batches are also fuller, so a fast broker stores more likes per second.
func oneInFlight() *kversion.Versions {
	const produce, version = 0, 3 // the API key of Produce, and its oldest version that Kafka 4 accepts
	v := kversion.Stable()
	v.SetMaxKeyVersion(produce, version)
	return v
}

// backoff returns the pause before the next try: 50 ms at first, and then twice the last
// pause, up to the limit 'most'. The caller sets that limit to a quarter of the patience. So when
// Kafka recovers from an outage, the client retries soon, and waiting likes can still meet their
// deadline.
func backoff(tries int, most time.Duration) time.Duration {
	const first = 50 * time.Millisecond
	return min(first<<min(max(tries-1, 0), 10), most)
}

// dialWatch remembers the result of the last attempt to connect to a broker, so that the result can be logged.
// When a like times out, its error does not contain the cause, such as "connection refused".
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
		d.last = kclient.ExplainLogin(err).Error()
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
