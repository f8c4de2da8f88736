package main

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// checkRunning fails unless the last running count of each video has the video's total.
func checkRunning(ctx context.Context, o options, w *workload, topic string) error {
	cl, err := o.NewClient(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err != nil {
		return err
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	wrong := maps.Clone(w.totals)
	for len(wrong) > 0 && err == nil {
		fetches := cl.PollFetches(ctx)
		err = fetches.Err()
		for it := fetches.RecordIter(); err == nil && !it.Done(); {
			var got likes.RunningCounts
			got, err = likes.ParseRunningCounts(it.Next().Value)
			if id := string(got.Video); got.Total == w.totals[id] {
				delete(wrong, id)
			} else {
				wrong[id] = got.Total
			}
		}
	}
	if err != nil {
		return fmt.Errorf("%d videos lack their last running count: %w", len(wrong), err)
	}
	return nil
}
