package owners

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

const (
	lookupEvery   = 2 * time.Second        // while no read fails, or ten commit intervals
	lookupPause   = 100 * time.Millisecond // between two lookups, however many reads fail
	lookupTimeout = 2 * time.Second
)

const kafkaAway = "Kafka does not say which processor has this viewer"

// directory says where the partitions are served. It does not change once it is known.
type directory struct {
	topic     string   // the [pairs.ShortID] of the topic of intents
	addresses []string // by partition, "" if not known; after a failed lookup, those from before
	err       error    // why the last lookup failed
}

func (d directory) owner(viewer string) int32 { return pairs.Owner(viewer, len(d.addresses)) }

// check returns nil if d has a partition for the viewer, which is also that of the receipt if there is one.
// After a failed lookup it does not blame the receipt, since d may be out of date.
func (d directory) check(viewer string, after *pairs.Receipt) error {
	switch {
	case len(d.addresses) == 0:
		return d.err
	case after == nil:
		return nil
	case after.Topic != "" && after.Topic != d.topic:
		return cmp.Or(d.err, ErrOtherTopic)
	case after.Partition != d.owner(viewer):
		return cmp.Or(d.err, ErrReceipt)
	}
	return nil
}

// Run keeps track of the owners until ctx ends. It fails only if the options for Kafka are invalid.
func (c *Client) Run(ctx context.Context) error {
	defer c.transport.closeIdle()
	client, err := kclient.New(slices.Concat([]kgo.Opt{
		kgo.SeedBrokers(c.cfg.Brokers...),
		kgo.ClientID("distributed-counter-gateway"),
		kgo.DialTimeout(lookupTimeout / 2),
		kgo.RequestTimeoutOverhead(lookupTimeout / 2),
		kgo.MetadataMinAge(lookupPause / 2), // how long kadm answers from its cache
	}, c.cfg.Kafka)...)
	if err != nil {
		return fmt.Errorf("make Kafka client: %w", err)
	}
	defer client.Close()
	kafka := kadm.NewClient(client)
	for {
		c.update(ctx, kafka)
		if !wait.Sleep(ctx, lookupPause) {
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-c.wanted:
		case <-time.After(max(lookupEvery, 10*c.cfg.CommitInterval)):
		}
	}
}

// update makes a lookup, and wakes the reads that wait for it.
func (c *Client) update(ctx context.Context, kafka *kadm.Client) {
	c.mu.Lock()
	done := c.next
	c.next = make(chan struct{})
	c.mu.Unlock()
	found, err := c.lookUp(ctx, kafka)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known.err = explain(err); err == nil {
		c.known = found
	}
	close(done)
}

// lookUp returns the address of each partition, which its task keeps in the metadata of its group offset.
func (c *Client) lookUp(ctx context.Context, kafka *kadm.Client) (directory, error) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	topic, group := c.cfg.Viewers.Intents, c.cfg.Viewers.Group
	topics, err := kafka.ListTopics(ctx, topic)
	if err == nil {
		err = topics.Error()
	}
	if err == nil && len(topics[topic].Partitions) == 0 {
		err = kerr.UnknownTopicOrPartition
	}
	if err != nil {
		return directory{}, fmt.Errorf("list topic %s: %w", topic, err)
	}
	offsets, err := offsetmeta.Fetch(ctx, kafka, group)
	if err != nil {
		return directory{}, err
	}
	addresses := make([]string, len(topics[topic].Partitions))
	for p := range addresses {
		addresses[p] = offsets[topic][int32(p)].Read
	}
	return directory{topic: pairs.ShortID(topics[topic].ID), addresses: addresses}, nil
}

// explain turns the error of a lookup into one for readers.
func explain(err error) error {
	reason := kafkaAway
	switch {
	case err == nil:
		return nil
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		reason = "the topic for viewers' intents does not exist; a processor with COUNTER_VIEWERS=on creates it"
	case errors.Is(err, kerr.TopicAuthorizationFailed), errors.Is(err, kerr.GroupAuthorizationFailed):
		reason = "the gateway's Kafka user needs Describe on the topic for viewers' intents, and on VIEWER's group"
	}
	return Unavailable{Reason: reason, cause: err}
}

func (c *Client) current() directory {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.known
}

// refreshed returns the directory after a lookup that begins after this call. If ctx ends first, it returns the
// old directory, with an error.
func (c *Client) refreshed(ctx context.Context) directory {
	c.mu.Lock()
	next := c.next
	c.mu.Unlock()
	select {
	case c.wanted <- struct{}{}:
	default:
	}
	select {
	case <-next:
		return c.current()
	case <-ctx.Done():
		d := c.current()
		d.err = explain(ctx.Err())
		return d
	}
}
