package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// written describes how many bytes per like a run of our processor has left in the broker's logs.
func written(ctx context.Context, o options, n names, likes int) (string, error) {
	cl, err := kgo.NewClient(kgo.SeedBrokers(o.broker))
	if err != nil {
		return "", err
	}
	defer cl.Close()
	brokers, err := kadm.NewClient(cl).DescribeAllLogDirs(ctx, nil)
	perLike := make(map[string]float64)
	brokers.Each(func(d kadm.DescribedLogDir) {
		err = errors.Join(err, d.Err)
		d.Topics.Each(func(p kadm.DescribedLogDirPartition) { perLike[p.Topic] += float64(p.Size) / float64(likes) })
	})
	if err != nil {
		return "", fmt.Errorf("describe the broker's logs: %w", err)
	}
	final := 0.0
	for _, topic := range n.final {
		final += perLike[topic]
	}
	return fmt.Sprintf("bytes per like: final %.0f, changelog %.0f, sums %.0f, running %.0f",
		final, perLike[n.log+"-changelog"], perLike[n.log], perLike[n.live]), nil
}
