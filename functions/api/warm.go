package api

import (
	"context"
	"fmt"
	"slices"

	"distributed-counter/internal/kafka/kclient"
)

// Warm opens the connections to Kafka, those for viewers included, so that the first like need not wait for
// them. Calling Warm is optional. If ctx ends before the connections are open, Warm returns nil.
func (a *API) Warm(ctx context.Context) error {
	// One after the other, since brokers may limit the rate of new connections.
	err := a.producer.warm(ctx)
	if err == nil && a.intents != nil {
		err = a.intents.warm(ctx)
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("open connections to Kafka: %w", kclient.ExplainLogin(err))
	}
	return nil
}

func (in *intents) warm(ctx context.Context) error {
	p, err := in.open()
	if err != nil {
		return err
	}
	return p.warm(ctx)
}

// warm gets a producer id, and connects to the brokers that lead a partition of the topic. The id comes first: a
// client that knows no brokers yet asks a seed for it, and would later open another connection.
func (p *producer) warm(ctx context.Context) error {
	client := p.kafka.current()
	if _, _, err := client.ProducerID(ctx); err != nil {
		return err
	}
	metadata, err := p.askAny(ctx, client.SeedBrokers())
	if err != nil {
		return err
	}
	var leaders []int32
	for _, topic := range metadata.Topics {
		for _, partition := range topic.Partitions {
			if partition.Leader >= 0 && !slices.Contains(leaders, partition.Leader) {
				leaders = append(leaders, partition.Leader)
			}
		}
	}
	if len(leaders) == 0 { // an empty list would stand for all brokers
		return nil
	}
	return client.EnsureProduceConnectionIsOpen(ctx, leaders...)
}
