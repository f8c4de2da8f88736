package cluster

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
)

// Republish asks the processors to write the running counts of every video again.
// It writes one request for each repartition partition, and returns the number of
// requests that it has written.
func Republish(ctx context.Context, c *Cluster) (partitions int, err error) {
	owners, err := c.Owners(ctx)
	if err != nil {
		return 0, err
	}
	for p := range owners {
		if err := c.TakeOver(ctx, int32(p), func() ([]*kgo.Record, error) {
			return []*kgo.Record{{Topic: c.Topics.Changelog, Partition: int32(p), Key: schema.ResendKey}}, nil
		}); err != nil {
			return p, err
		}
	}
	return owners, nil
}
