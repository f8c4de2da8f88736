package markers

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/features"
)

// Ask calls try, which sends one of the guard's requests. If the brokers refuse that request for good, Ask warns, and
// returns [features.ErrRefused].
func (g *Guard) Ask(ctx context.Context, key kmsg.Key, try func() error) error {
	err := g.refusals.Ask(ctx, key, try)
	if errors.Is(err, features.ErrRefused) {
		g.refusals.Warn(g.Log, key, err)
	}
	return err
}

// place is a partition, as one transactional id writes to it.
type place struct {
	id, topic string
	partition int32
}

// Remember notes parts that earlier transactions with an id have left open, so that no producer writes over one if its
// leader stops describing it.
func (g *Guard) Remember(id string, open []Part) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.seen == nil {
		g.seen = make(map[place]int64)
	}
	for _, p := range open {
		at := place{id, p.Topic, p.Partition}
		g.seen[at] = max(g.seen[at], p.First)
	}
}

// CheckSeen returns [ErrOpen] if a part was seen in a partition, and the last stable offset has not passed it since.
func (g *Guard) CheckSeen(ctx context.Context, id, topic string, partition int32) error {
	g.mu.Lock()
	first, seen := g.seen[place{id, topic, partition}]
	g.mu.Unlock()
	if !seen {
		return nil
	}
	stable, err := features.StableOffset(ctx, g.Client, topic, partition)
	if err != nil || stable > first {
		return err
	}
	return fmt.Errorf("%w, and the brokers now refuse the request DescribeProducers: %s", ErrOpen, features.Allow)
}
