package load

import (
	"context"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Burst sends one like for each video as fast as possible, and logs each answer. The
// likes go straight to the ingestion topic, not through the API. Burst returns
// once all likes are answered. If some have failed, it returns the last error.
func (l *Load) Burst(ctx context.Context, brokers []string, topic string) error {
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(brokers...),
		kgo.ClientID("burst"),
		kgo.DefaultProduceTopic(topic),
		kgo.MaxBufferedRecords(20_000),
	)
	if err != nil {
		return fmt.Errorf("create producer of a burst: %w", err)
	}
	defer cl.Close()
	var mu sync.Mutex // guards last
	var last error
	for _, video := range l.cfg.Videos {
		cl.Produce(ctx, &kgo.Record{Value: []byte(video)}, func(_ *kgo.Record, err error) {
			if err == nil {
				l.write(acknowledged, video)
				return
			}
			l.write(unknown, video)
			mu.Lock()
			defer mu.Unlock()
			last = err
		})
	}
	if err := cl.Flush(ctx); err != nil {
		return fmt.Errorf("send a burst: %w", err)
	}
	mu.Lock()
	defer mu.Unlock()
	return last
}
