//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// measureCost prints the CPU that active tasks, their standbys and a spare processor use.
//
// A processor runs both active and standby tasks, so the cost of standbys is the difference between
// a fleet with standbys and a fleet without standbys. A spare processor is one without a partition.
// To measure a spare processor, measureCost starts a third fleet, with more processors than partitions,
// and takes the processor that uses the least CPU.
func measureCost(ctx context.Context, o options, run *rig.Run) error {
	without, err := coresOfFleet(ctx, o, run, o.processors, 0)
	if err != nil {
		return err
	}
	with, err := coresOfFleet(ctx, o, run, o.processors, 1)
	if err != nil {
		return err
	}
	crowded, err := coresOfFleet(ctx, o, run, 2*partitions+1, 0)
	if err != nil {
		return err
	}
	active, standbys, spare := sum(without), sum(with)-sum(without), slices.Min(crowded)
	fmt.Printf("%d processors, %d likes/s; CPU in %% of a core\n", o.processors, o.rate)
	fmt.Printf("%-32s%6.2f\n", "all active tasks", 100*active)
	fmt.Printf("%-32s%6.2f\n", "all standbys", 100*standbys)
	fmt.Printf("%-32s%6.2f\n", "a processor without partitions", 100*spare)
	program.PrintLine(os.Stdout, "Cost", program.Value{N: active, Unit: "active-cores"},
		program.Value{N: standbys, Unit: "standby-cores"}, program.Value{N: spare, Unit: "spare-cores"})
	return nil
}

// coresOfFleet starts a fleet, sends likes to it, and returns the share of a core that each processor
// has used.
func coresOfFleet(
	ctx context.Context, o options, run *rig.Run, processors, standbys int,
) (cores []float64, err error) {
	f := &fleet{
		options: o, Run: run, running: make([]*program.Program, processors),
		env: []string{fmt.Sprintf("COUNTER_STANDBYS=%d", standbys)},
	}
	defer func() { err = errors.Join(err, f.stop()) }()
	if err := f.startAll(ctx); err != nil {
		return nil, err
	}
	sending, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	go func() { fail(sendLikes(sending, o, newSilence().videos)) }()
	if !wait.Sleep(sending, o.settle) {
		return nil, context.Cause(sending)
	}
	for _, p := range f.running {
		cores = append(cores, -program.CPU(p.PID()).Seconds()/o.cost.Seconds())
	}
	if !wait.Sleep(sending, o.cost) {
		return nil, context.Cause(sending)
	}
	for i, p := range f.running {
		cores[i] += program.CPU(p.PID()).Seconds() / o.cost.Seconds()
	}
	return cores, nil
}

func sum(values []float64) (total float64) {
	for _, v := range values {
		total += v
	}
	return total
}
