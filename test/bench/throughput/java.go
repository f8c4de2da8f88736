package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

func isJava(who string) bool { return who == "streams" || who == "jet" }

// measureJava measures a contestant of test/bench/peers/windows, from the first like that it counts: the start of its
// JVM is left out.
func measureJava(ctx context.Context, o options, w *workload, run *rig.Run, who string) (result, error) {
	if w.keyed {
		return result{}, errors.New("it knows no idempotency keys: leave the workload keyed out")
	}
	want := w.expected()
	cl, err := o.NewClient(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		return result{}, err
	}
	defer cl.Close()
	if err := o.Create(ctx, 1, nil, run.Topics.Aggregations[:]...); err != nil {
		return result{}, err
	}

	ctx, end := context.WithTimeout(ctx, giveUp)
	defer end()
	cmd := run.Java(ctx, who, o.parts)
	cmd.Env = append(cmd.Env, fmt.Sprint("LIKES=", w.likes), fmt.Sprint("SPAN_MS=", w.span.Milliseconds()))
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return result{}, err
	}
	began := time.Now()
	if err := cmd.Start(); err != nil {
		return result{}, err
	}
	defer func() { end(); _ = cmd.Wait() }() // it is killed, so its status says nothing
	pid := cmd.Process.Pid
	first, half, all, err := readMarks(o, pid, stdout)
	if err != nil {
		return result{}, err
	}
	var last instant
	g, closing := errgroup.WithContext(ctx)
	closing, closed := context.WithCancel(closing)
	g.Go(func() error { return closeWindows(closing, cl, o, w, run) })
	g.Go(func() (err error) {
		defer closed()
		last, err = output{run.Topics.Aggregations[:], want, cpuOf(pid)}.await(closing, o)
		return err
	})
	if err := g.Wait(); err != nil {
		return result{}, err
	}
	return result{
		who: who, likes: w.likes, ready: first.at.Sub(began), took: last.at.Sub(first.at), rss: program.Peak(pid),
		cpu: last.cpu - first.cpu, brokerCPU: last.brokerCPU - first.brokerCPU, secondHalf: all.at.Sub(half.at),
	}, nil
}

// readMarks returns the instants at which a contestant has counted its first like, half of the likes, and all.
func readMarks(o options, pid int, stdout io.Reader) (first, half, all instant, _ error) {
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		switch lines.Text() {
		case "first":
			first = now(o, pid)
		case "half":
			half = now(o, pid)
		case "all":
			return first, half, now(o, pid), nil
		}
	}
	return first, half, all, fmt.Errorf("it ended, or was stopped after %v, before it had counted all likes", giveUp)
}

// closeWindows sends later likes until ctx ends. Only these close the last windows: unlike our processor, the other
// contestants do not follow the clock when the likes end. The windows of the later likes stay open.
func closeWindows(ctx context.Context, cl *kgo.Client, o options, w *workload, run *rig.Run) error {
	const (
		longest = 10 * time.Minute
		videos  = 32 // for each partition, so that every partition after the repartitioning gets some
	)
	grace := w.span
	at := w.start.Add(w.span + longest - 1).Truncate(longest).Add(grace + 5*time.Second)
	for more := true; more; more = wait.Sleep(ctx, 100*time.Millisecond) {
		at = at.Add(time.Millisecond) // Kafka Streams looks for closed windows only when time advances
		records := make([]*kgo.Record, videos*o.parts)
		for i := range records {
			records[i] = &kgo.Record{
				Topic: run.Topics.Ingestion, Partition: int32(i % o.parts),
				Timestamp: at, Value: fmt.Append(nil, "later-", i),
			}
		}
		if err := cl.ProduceSync(ctx, records...).FirstErr(); err != nil && ctx.Err() == nil {
			return fmt.Errorf("send the likes that close the windows: %w", err)
		}
	}
	return nil
}
