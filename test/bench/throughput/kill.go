package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// measureKilled measures our processor with a SIGKILL halfway. The result covers both processes, from the
// first start to the last row.
func measureKilled(ctx context.Context, o options, w *workload, run *rig.Run) (result, error) {
	want := w.expected()
	began := now(o, 0)
	first, err := run.Start(ctx, o.processor)
	if err != nil {
		return result{}, err
	}
	summed, err := awaitSummed(ctx, o, run, int64(w.likes/2))
	cpu, peak := program.CPU(first.PID()), program.Peak(first.PID())
	if err := errors.Join(err, run.Kill(first)); err != nil {
		return result{}, err
	}
	fmt.Printf("killed after %d likes, at a peak of %d MB\n", summed, peak>>20)
	second, err := run.Start(ctx, o.processor)
	if err != nil {
		return result{}, err
	}
	last, err := output{run.Topics.Aggregations[:], want, cpuOf(second.PID())}.await(ctx, o)
	if err == nil {
		err = checkRunning(ctx, o, w, run.Topics.Live)
	}
	usage, stopped := run.Stop(second)
	if err = errors.Join(err, stopped); err == nil && o.audit != "" {
		err = audit(ctx, o, run)
	}
	return result{
		who: "ours, killed", likes: w.likes, took: last.at.Sub(began.at), cpu: cpu + last.cpu,
		brokerCPU: last.brokerCPU - began.brokerCPU, rss: max(peak, usage.Peak),
	}, err
}

// awaitSummed waits until the group's offsets add up to at least so many likes, and returns their sum.
func awaitSummed(ctx context.Context, o options, run *rig.Run, least int64) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, giveUp)
	defer cancel()
	var err error
	for wait.Sleep(ctx, 200*time.Millisecond) {
		var offsets kadm.OffsetResponses
		offsets, err = o.Admin.FetchOffsets(ctx, run.Topics.Ingestion) // fails until the group is there
		sum := int64(0)
		offsets.Each(func(o kadm.OffsetResponse) { sum += max(o.At, 0) })
		if sum >= least {
			return sum, nil
		}
	}
	return 0, fmt.Errorf("wait until %d likes are summed: %w", least, errors.Join(ctx.Err(), err))
}
