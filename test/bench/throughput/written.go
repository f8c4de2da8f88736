package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/test/bench/internal/rig"
)

// written describes how many bytes per like a run of our processor has left in the broker's logs.
func written(ctx context.Context, o options, run *rig.Run, likes int) (string, error) {
	brokers, err := o.Admin.DescribeAllLogDirs(ctx, nil)
	perLike := make(map[string]float64)
	brokers.Each(func(d kadm.DescribedLogDir) {
		err = errors.Join(err, d.Err)
		d.Topics.Each(func(p kadm.DescribedLogDirPartition) { perLike[p.Topic] += float64(p.Size) / float64(likes) })
	})
	if err != nil {
		return "", fmt.Errorf("describe the broker's logs: %w", err)
	}
	final := 0.0
	for _, topic := range run.Topics.Aggregations {
		final += perLike[topic]
	}
	return fmt.Sprintf("bytes per like: final %.0f, changelog %.0f, sums %.0f, running %.0f",
		final, perLike[run.Topics.Changelog], perLike[run.Topics.Repartition], perLike[run.Topics.Live]), nil
}
