// Package kafkatest starts kfake clusters for tests, and clients of them. Both are closed when the test ends.
package kafkatest

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Cluster is a running kfake. It has one broker, unless an option asks for more.
type Cluster struct {
	*kfake.Cluster
	Net *kfake.VirtualNetwork // nil on loopback

	t    testing.TB
	opts []kfake.Opt
}

// Start starts a cluster on free ports of the loopback interface.
func Start(t testing.TB, opts ...kfake.Opt) *Cluster {
	t.Helper()
	// kfake's cleaner may lose the records of an open transaction, so it never runs by itself.
	noCleaner := kfake.BrokerConfigs(map[string]string{"log.cleaner.backoff.ms": "999999999999"})
	c := &Cluster{t: t, opts: append([]kfake.Opt{kfake.NumBrokers(1), noCleaner}, opts...)}
	c.Reopen()
	t.Cleanup(func() { c.Close() })
	return c
}

// Reopen starts a closed cluster again with the same options. It keeps its records only with [kfake.DataDir], and
// its addresses only with fixed ports, as in memory.
func (c *Cluster) Reopen() {
	c.t.Helper()
	cluster, err := kfake.NewCluster(c.opts...)
	if err != nil {
		c.t.Fatalf("start kfake: %v", err)
	}
	c.Cluster = cluster
}

// StartInMemory starts a cluster at localhost:9092 of a new in-memory network. Fake time needs such a network,
// because it stands still while a goroutine waits for a socket. The package's TestMain must call faketime.Main.
func StartInMemory(t testing.TB, opts ...kfake.Opt) *Cluster {
	t.Helper()
	return StartOn(t, new(kfake.VirtualNetwork), opts...)
}

// StartOn is like [StartInMemory] on a given network, so that a cluster can start after its clients.
func StartOn(t testing.TB, network *kfake.VirtualNetwork, opts ...kfake.Opt) *Cluster {
	t.Helper()
	c := Start(t, append([]kfake.Opt{kfake.Ports(9092), kfake.ListenFn(network.Listen)}, opts...)...)
	c.Net = network
	return c
}

// ClientOptions returns the options with which a client reaches the cluster, followed by the given ones.
func (c *Cluster) ClientOptions(more ...kgo.Opt) []kgo.Opt {
	opts := []kgo.Opt{
		kgo.SeedBrokers(c.ListenAddrs()...),
		kgo.DisableClientMetrics(), // as in the programs; its requests would come at random among those of a test
	}
	if c.Net != nil {
		opts = append(opts, kgo.Dialer(c.Net.DialContext))
	}
	return slices.Clip(append(opts, more...))
}

// Client returns a client of the cluster.
func (c *Cluster) Client(opts ...kgo.Opt) *kgo.Client {
	c.t.Helper()
	return NewClient(c.t, c.ClientOptions(opts...)...)
}

// NewClient returns a client that has only the given options.
func NewClient(t testing.TB, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		t.Fatalf("create a Kafka client: %v", err)
	}
	t.Cleanup(cl.Close)
	return cl
}

// Produce writes records, and ends the test unless Kafka accepts all of them.
func Produce(t testing.TB, cl *kgo.Client, records ...*kgo.Record) {
	t.Helper()
	if err := cl.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatalf("produce: %v", err)
	}
}

// ShortFetches is an option for a reader that has only a few seconds. A client may send its first fetch before it has
// added all partitions. If that fetch finds no records, the other partitions wait for it, by default for five seconds.
func ShortFetches() kgo.Opt { return kgo.FetchMaxWait(100 * time.Millisecond) }

// Poll calls see for each record that a client receives within d. It always takes that long, so it suits fake time.
func Poll(t testing.TB, cl *kgo.Client, d time.Duration, see func(*kgo.Record)) {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	for ctx.Err() == nil {
		cl.PollFetches(ctx).EachRecord(see)
	}
}
