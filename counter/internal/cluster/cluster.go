// Package cluster is how the verbs of counter reach a fleet in Kafka: the clients, the offsets, the positions of COUNT,
// waiting for them, and writing in the place of a task.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

// Cluster is the way to a fleet. Its requests outlast the restart of a broker. It is safe for concurrent use.
type Cluster struct {
	Config
	Client *kgo.Client
	Admin  *kadm.Client
	List   kclient.Lister
	Links  *reach.Links
	// Hasty is the same way for questions that do not wait for a broker to come back. It has no Say and no Place.
	Hasty *Cluster
	// Say gets a line for people now and then, while a verb waits. It may be nil.
	Say func(line string)
	// Place is for the commands that messages name.
	Place Place

	retries *retries
	shown   atomic.Int64 // when Progress last spoke, in Unix milliseconds
	steps   sync.Map     // the steps that have reported progress
}

// Readers is how many partitions are read at a time.
const Readers = 8

// Open returns a Cluster. It does not wait for Kafka.
func Open(cfg Config) (*Cluster, error) {
	cfg.EraserInterval = cmp.Or(cfg.EraserInterval, 3*time.Minute)
	c, hasty := &Cluster{Config: cfg}, &Cluster{Config: cfg}
	c.Hasty, hasty.Hasty = hasty, hasty
	c.shown.Store(time.Now().UnixMilli())
	links, err := reach.Watch(c.Options()...)
	if err != nil {
		return nil, fmt.Errorf("create client: %w", err)
	}
	r := &retries{links: links}
	if err := errors.Join(c.connect(r, r.patient), hasty.connect(r, r.hasty)); err != nil { // both fail alike
		links.Close()
		return nil, fmt.Errorf("create client: %w", err)
	}
	c.List.Waiting = func(err error) { c.Sayf("waiting for Kafka: %v", err) }
	hasty.List.Patience = func() time.Duration { return 0 }
	return c, nil
}

func (c *Cluster) connect(r *retries, limit func() time.Duration) (err error) {
	c.Links, c.retries = r.links, r
	c.Kafka = slices.Concat(c.Kafka, []kgo.Opt{kgo.WithHooks(r)}, c.Links.Retrying(limit))
	c.Client, err = kclient.New(c.Options(kgo.MetadataMinAge(250 * time.Millisecond))...)
	c.Admin = kadm.NewClient(c.Client)
	c.List = kclient.Lister{Client: c.Client, Patience: limit}
	return err
}

// Close closes the connections to Kafka.
func (c *Cluster) Close() {
	c.Client.Close()
	c.Hasty.Client.Close()
	c.Links.Close()
}

// Options returns the options of another client.
func (c *Cluster) Options(more ...kgo.Opt) []kgo.Opt {
	return slices.Concat([]kgo.Opt{kgo.SeedBrokers(c.Brokers...), kgo.ClientID("distributed-counter-operator")},
		more, c.Kafka)
}

// Sayf passes a line to [Cluster.Say].
func (c *Cluster) Sayf(format string, args ...any) {
	if c.Say != nil {
		c.Say(fmt.Sprintf(format, args...))
	}
}

// Progress says a line such as "read 5 of 9 records", every few seconds. all is 0 if it is not known.
func (c *Cluster) Progress(verb string, done, all int64, things string) {
	const every = 3000
	if last, now := c.shown.Load(), time.Now().UnixMilli(); now-last < every || !c.shown.CompareAndSwap(last, now) {
		return
	}
	// A step that has only just begun may be over at once, and its line would stand alone.
	if _, seen := c.steps.LoadOrStore(fmt.Sprint(verb, all, things), true); !seen {
		c.shown.Add(-every / 2)
		return
	}
	if all > 0 {
		c.Sayf("%s %d of %d %s", verb, done, all, things)
	} else {
		c.Sayf("%s %d %s", verb, done, things)
	}
}

// CountGroup returns the consumer group of COUNT.
func (c *Cluster) CountGroup() string { return schema.CountGroup(c.Group) }

// Members returns the members of a consumer group, which need not exist.
func (c *Cluster) Members(ctx context.Context, group string) ([]kadm.DescribedGroupMember, error) {
	g, err := c.DescribeGroup(ctx, group)
	return g.Members, err
}

// DescribeGroup describes a group. One that does not exist has no members. An outage may have emptied the group, so
// its members get some time to join again.
func (c *Cluster) DescribeGroup(ctx context.Context, group string) (kadm.DescribedGroup, error) {
	g, err := c.describeGroup(ctx, group)
	until := c.Links.BackAt().Add(c.List.Patience() / 2)
	for err == nil && len(g.Members) == 0 && time.Now().Before(until) {
		wait.Sleep(ctx, time.Second)
		g, err = c.describeGroup(ctx, group)
	}
	return g, err
}

func (c *Cluster) describeGroup(ctx context.Context, group string) (kadm.DescribedGroup, error) {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	groups, err := c.Admin.DescribeGroups(ctx, group)
	if err == nil {
		err = groups.Error()
	}
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		err = c.Explain(ctx, err, kmsg.DescribeGroups)
		return kadm.DescribedGroup{}, fmt.Errorf("describe group %s: %w", group, err)
	}
	return groups[group], nil
}

// Config describes the fleet to look at.
type Config struct {
	Brokers []string
	Kafka   []kgo.Opt // how to reach the brokers
	Topics  likes.Topics
	Group   string // the consumer group of PARTITION, which names the fleet
	// Pane, Grace and IdleAfter are the settings of the processors. They determine the
	// time by which a window should be final. A window is overdue if it is still open after that time.
	// Read them and TransactionTimeout through [Cluster.Noted].
	Pane, Grace, IdleAfter time.Duration
	// IngestionRetention is how long the processors keep counted likes. Zero means a day.
	IngestionRetention time.Duration
	// TransactionTimeout is the timeout that the processors use. If a transaction stays open
	// for longer, it must belong to a program other than a processor.
	TransactionTimeout time.Duration
	// EraserInterval is how long the eraser rests after a round. Zero means three minutes.
	EraserInterval time.Duration
	// CommitInterval is that of the processors. Only the speed of an import depends on it.
	CommitInterval time.Duration
	// AdminPort is the port on which to request the health of a process that has not
	// published its admin address. It is empty if there is no such port.
	AdminPort string
	// Viewers names the topics and the group of VIEWER. They are covered if the topics exist.
	Viewers pairs.Config
}

// Names returns the names of the topics, without those of viewers.
func (c *Cluster) Names() []string {
	t := c.Topics
	return append([]string{t.Ingestion, t.Positions, t.Repartition, t.Changelog, t.Live, t.Dead}, t.Aggregations[:]...)
}

// Offer asks what the brokers offer.
func (c *Cluster) Offer(ctx context.Context) (features.Offer, error) {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	return features.Ask(ctx, c.Client)
}

// Explain returns err, unless the work that failed needs requests that the brokers lack. It then returns an
// [features.LackError], since the client's own error does not name the request.
func (c *Cluster) Explain(ctx context.Context, err error, needs ...kmsg.Key) error {
	if err == nil || !c.retries.heard.Load() {
		return err
	}
	offered, unknown := c.Hasty.Offer(ctx)
	if unknown != nil {
		return err
	}
	return cmp.Or(offered.Require(needs...), err)
}

// Owners returns the number of repartition partitions in which counts are kept.
func (c *Cluster) Owners(ctx context.Context) (int, error) {
	if err := c.Ping(ctx); err != nil {
		return 0, err
	}
	listed, err := c.List.Topics(ctx, c.Names()...)
	if err != nil {
		return 0, fmt.Errorf("list topics: %w", err)
	}
	t := c.Topics
	resize, err := c.List.Topics(ctx, t.Resize)
	if err != nil {
		return 0, fmt.Errorf("list topics: %w", err)
	}
	if resize[t.Resize].Err == nil {
		return 0, errors.New("the counts are being moved to another number of partitions: finish counter resize first")
	}
	if err := listed.Error(); err != nil { // the check for a resize comes first, because a resize deletes topics
		return 0, fmt.Errorf(`list topics: %w: "counter status" shows what is missing`, err)
	}
	return min(len(listed[t.Repartition].Partitions), len(listed[t.Changelog].Partitions)), nil
}

// IngestionPartitions returns the number of partitions of the ingestion topic.
func (c *Cluster) IngestionPartitions(ctx context.Context) (int, error) {
	topic := c.Topics.Ingestion
	listed, err := c.List.Topics(ctx, topic)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		return 0, fmt.Errorf("list topic %s: %w", topic, err)
	}
	return len(listed[topic].Partitions), nil
}
