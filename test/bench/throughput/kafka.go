package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/rig"
)

// load fills the ingestion topic of a run.
func load(ctx context.Context, o options, w *workload, topic string) error {
	return o.Load(ctx, func(send func(*kgo.Record) bool) {
		w.each(func(i int, l like) bool {
			r := &kgo.Record{Topic: topic, Partition: int32(i % o.parts), Timestamp: l.at, Value: l.id}
			if l.key != nil {
				r.Partition = int32(likes.Partition(l.key, o.parts))
				r.Headers = []kgo.RecordHeader{{Key: likes.KeyHeader, Value: l.key}}
			}
			return send(r)
		})
	}, rig.Backlog...)
}
