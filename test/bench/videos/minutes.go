package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

const (
	// commonStart is the time between two instants at which both a ten-minute window and a row of 32 minutes begin.
	commonStart = 160 * time.Minute
	recordsRead = "likes_gateway_records_total"
)

// measureMinutes times a gateway on minutes in which each video is liked once. Each is published as soon as the gateway
// has read the one before.
func measureMinutes(ctx context.Context, o options, p *publisher, run *rig.Run) error {
	g, url, err := run.Serve(ctx, o.gateway, "COUNTER_GATEWAY_ADDR")
	if err != nil {
		return err
	}
	sorted := make([]likes.VideoID, o.videos)
	for i := range sorted {
		sorted[i] = videoID(i)
	}
	slices.Sort(sorted) // as a processor publishes final counts
	start := time.Now().UTC().Add(-time.Duration(o.minutes) * time.Minute).Truncate(commonStart)
	var profiling errgroup.Group
	if o.profile != "" {
		profiling.Go(func() error { return g.Profile(ctx, o.span, o.profile) })
	}
	began, cpu := time.Now(), program.CPU(g.PID())
	fmt.Println("minutes   seconds   CPU seconds   peak MiB")
	for minute := 1; minute <= o.minutes; minute++ {
		err := feed(ctx, o, g, func(send func(*kgo.Record)) { p.likeAll(sorted, start, minute, send) })
		if err != nil {
			return err
		}
		fmt.Printf("%7d %9.0f %13.1f %10d\n", minute, time.Since(began).Seconds(),
			(program.CPU(g.PID()) - cpu).Seconds(), program.Peak(g.PID())>>20)
	}
	// Without these bounds, the sum would be one of days, which lack the minutes after the last window of ten.
	end := start.Add(time.Duration(o.minutes) * time.Minute)
	period := "from=" + start.Format(time.RFC3339) + "&to=" + end.Format(time.RFC3339)
	return errors.Join(awaitSum(ctx, url, period, uint64(o.videos*o.minutes)), profiling.Wait())
}

// likeAll sends the running and final counts of one minute after an instant.
func (p *publisher) likeAll(sorted []likes.VideoID, start time.Time, minute int, send func(*kgo.Record)) {
	total := int64(1 + minute)
	for i := range sorted {
		send(p.record(i, total))
	}
	end := start.Add(time.Duration(minute) * time.Minute)
	for _, id := range sorted {
		for window, w := range likes.Windows {
			if minute%w.Panes == 0 {
				send(p.finalRecord(window, likes.Final{Video: id, End: end, Count: uint64(w.Panes), Total: total}))
			}
		}
	}
}

// feed publishes records, and waits until a gateway has read as many.
func feed(ctx context.Context, o options, g *program.Program, records func(send func(*kgo.Record))) error {
	metrics, err := g.Metrics(ctx)
	if err != nil {
		return err
	}
	read := metrics[recordsRead]
	want := read
	err = o.Load(ctx, func(send func(*kgo.Record) bool) {
		open := true
		records(func(r *kgo.Record) {
			want++
			open = open && send(r)
		})
	}, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		return err
	}
	for grown := time.Now(); time.Since(grown) < time.Minute; time.Sleep(250 * time.Millisecond) {
		if metrics, err = g.Metrics(ctx); err != nil || metrics[recordsRead] >= want {
			return err
		}
		if metrics[recordsRead] > read {
			read = metrics[recordsRead]
			grown = time.Now()
		}
	}
	return fmt.Errorf("the gateway has stopped after %.0f of %.0f records", read, want)
}
