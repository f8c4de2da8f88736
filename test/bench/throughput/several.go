package main

import (
	"context"
	"time"

	"distributed-counter/test/bench/internal/rig"
)

// measureSeveral measures a group of our processors, from the moment at which they share the partitions. The CPU time
// is their sum, and the memory that of the largest.
func measureSeveral(ctx context.Context, o options, w *workload, run *rig.Run) (result, error) {
	run.Env = append(run.Env, environment(o)...)
	want := w.expected()
	var group rig.Processors
	var began instant
	err := o.Hold(ctx, run.Topics.Ingestion, o.parts, func() (err error) {
		if err := load(ctx, o, w, run.Topics.Ingestion); err != nil {
			return err
		}
		group, err = run.Share(ctx, o.processor, o.processors, map[string]int{"partition": o.parts, "count": o.parts})
		if err == nil {
			began = instant{time.Now(), group.CPU(), o.BrokerCPU()}
		}
		return err
	})
	if err != nil {
		return result{}, err
	}
	last, err := output{run.Topics.Aggregations[:], want, group.CPU}.await(ctx, o)
	return result{
		likes: w.likes, took: last.at.Sub(began.at), cpu: last.cpu - began.cpu,
		brokerCPU: last.brokerCPU - began.brokerCPU, rss: group.Peak(),
	}, err
}
