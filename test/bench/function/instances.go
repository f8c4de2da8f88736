//go:build unix

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// flatOut is the rate at which each instance sends its next like as soon as the last one is stored.
const flatOut = 0

// pipeline is the way from many instances through the broker and a processor to the committed count.
type pipeline struct {
	config
	processorPID int
	board        *probe.Board
}

// measureInstances measures what likes cost when each comes in a request of its own, as those of Lambdas do.
func measureInstances(ctx context.Context, cfg config) (err error) {
	if cfg.instances < 1 || cfg.rate < 1 || cfg.span < time.Second || cfg.BrokerCPU() == 0 {
		return errors.New("usage: function -instances N [flags], with -broker-pid, N and -rate at least 1, and -for at least 1s; see -h")
	}
	run, err := cfg.Begin()
	if err != nil {
		return err
	}
	defer run.End(&err)
	cfg.topic = fmt.Sprint("bench-instances-", os.Getpid())
	run.OwnTopics(cfg.topic)
	processor, err := run.Ready(ctx, cfg.processor)
	if err != nil {
		return err
	}
	p := &pipeline{cfg, processor.PID(), probe.NewBoard([]string{video})}
	ctx, fail := context.WithCancelCause(ctx)
	var reading sync.WaitGroup
	defer reading.Wait()
	defer fail(nil)
	reading.Go(func() { fail(cfg.Follow(ctx, []string{run.Topics.Live}, p.board.See)) })

	fmt.Printf("%d instances like one video, for %v a row. A delay runs until the count is committed.\n",
		cfg.instances, cfg.span)
	// Plain producers leave more of the machine to the broker, so they show it under a higher load, and warm it sooner.
	err = p.measure(ctx, "producers", beginProducer, cfg.warm)
	if err == nil {
		err = p.measure(ctx, "lambdas", beginHosted, cfg.warm/10)
	}
	if err := cmp.Or(context.Cause(ctx), err); err != nil {
		return err
	}
	fmt.Println("After each row, the committed total equaled the acknowledged likes.")
	return nil
}

// measure starts instances of one kind, and prints a row for full load and one for -rate.
func (p *pipeline) measure(
	ctx context.Context, who string, begin func(context.Context, config) (contestant, error), warm time.Duration,
) error {
	var instances []contestant
	for range p.instances {
		c, err := begin(ctx, p.config)
		if err != nil {
			return fmt.Errorf("start %s: %w", who, err)
		}
		defer c.end()
		if err := p.like(ctx, c); err != nil { // so that no row includes a cold start
			return fmt.Errorf("start %s: %w", who, err)
		}
		instances = append(instances, c)
	}
	if _, err := p.load(ctx, instances, flatOut, warm); err != nil {
		return fmt.Errorf("warm up with %s: %w", who, err)
	}
	for _, rate := range []int{flatOut, p.rate} {
		if err := p.row(ctx, who, instances, rate); err != nil {
			return fmt.Errorf("%s: %w", who, err)
		}
	}
	return nil
}

func (p *pipeline) row(ctx context.Context, who string, instances []contestant, rate int) error {
	began := time.Now()
	broker, processor, lambdas := p.BrokerCPU(), program.CPU(p.processorPID), cpuOf(instances)
	likes, err := p.load(ctx, instances, rate, p.span)
	if err != nil {
		return err
	}
	each := func(cpu time.Duration) float64 { return float64(cpu.Microseconds()) / float64(likes) }
	values := []program.Value{
		{N: float64(likes) / time.Since(began).Seconds(), Unit: "likes/s"},
		{N: each(p.BrokerCPU() - broker), Unit: "broker-cpu-µs/like"},
		{N: each(program.CPU(p.processorPID) - processor), Unit: "processor-cpu-µs/like"},
	}
	if instances[0].pid() != 0 {
		values = append(values, program.Value{N: each(cpuOf(instances) - lambdas), Unit: "lambda-cpu-µs/like"})
	}
	load := fmt.Sprint(rate)
	if rate == flatOut {
		load = "full"
	}
	delays := p.board.Between(began, time.Now())
	program.PrintLine(os.Stdout, "Instances/who="+who+"/rate="+load, slices.Concat(values, delays.Values())...)
	return nil
}

// load sends likes for a while, and returns their number once the committed total is exact.
func (p *pipeline) load(ctx context.Context, instances []contestant, rate int, span time.Duration) (int, error) {
	began := time.Now()
	sent, err := probe.ClosedLoop(ctx, len(instances), span, func(ctx context.Context, n int) error {
		if rate != flatOut {
			wait.Sleep(ctx, time.Until(began.Add(time.Duration(n)*time.Second/time.Duration(rate))))
		}
		return p.like(ctx, instances[n%len(instances)])
	})
	if err != nil {
		return 0, err
	}
	return len(sent), p.board.Wait(ctx, time.Minute)
}

func (p *pipeline) like(ctx context.Context, c contestant) error {
	p.board.Take(1)
	return timed(ctx, c)
}

func cpuOf(instances []contestant) (sum time.Duration) {
	for _, c := range instances {
		sum += program.CPU(c.pid())
	}
	return sum
}
