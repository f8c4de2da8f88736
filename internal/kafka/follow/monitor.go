package follow

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

const (
	monitorEvery   = 5 * time.Second
	monitorTimeout = 10 * time.Second
)

// Monitor asks the leaders of the source's partitions for a sign of life, every few seconds until ctx ends. It calls
// report each time, with nil if all have answered. A topic need not exist.
//
// A client that only polls, or has nothing to send, cannot tell an outage from a quiet hour.
func Monitor(ctx context.Context, from Source, report func(error)) {
	opts := []kgo.Opt{kgo.SeedBrokers(from.Brokers...), kgo.MetadataMinAge(time.Second)}
	cl, err := kclient.New(append(opts, from.Client...)...)
	if err != nil {
		report(err)
		return
	}
	defer cl.Close()
	for wait.Sleep(ctx, monitorEvery) {
		err := askLeaders(ctx, kadm.NewClient(cl), from.Topics)
		if ctx.Err() == nil {
			report(err)
		}
	}
}

func askLeaders(ctx context.Context, admin *kadm.Client, topics []string) error {
	ctx, cancel := context.WithTimeout(ctx, monitorTimeout)
	defer cancel()
	ends, err := admin.ListEndOffsets(ctx, topics...)
	if errors.Is(err, context.DeadlineExceeded) {
		return errors.New("a broker does not answer")
	}
	ends.Each(func(o kadm.ListedOffset) {
		if o.Err != nil && !errors.Is(o.Err, kerr.UnknownTopicOrPartition) {
			err = fmt.Errorf("topic %s: %w", o.Topic, o.Err)
		}
	})
	return err
}
