//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"distributed-counter/bench/program"
)

// result holds what was measured in the run of one contestant (our gateway or the reference server).
type result struct {
	who       string
	perViewer int64 // bytes of resident memory
	peak      int64
	cpu       time.Duration // used during the measurement
	took      time.Duration
	tally
	due     int // events that would arrive if each running count reached each of its viewers
	likes   int // how many likes the viewers should see in all: (likes sent) × (viewers per video)
	dropped int // viewers that were disconnected
}

// settle is a pause after the viewers have connected, in which the server can collect its garbage.
// The warm-up that follows is as long as this pause.
const settle = 3 * time.Second

const header = "contestant  KiB/viewer  peak MB   CPU cores  events/s  of those due  CPU µs/event   " +
	"likes seen   p50 ms   p99 ms  worst ms  dropped"

func (r result) String() string {
	events := float64(r.events)
	return fmt.Sprintf("%-10s %11.1f %8d %11.2f %9.0f %12.1f%% %13.2f %11.1f%% %8.1f %8.1f %9.1f %8d",
		r.who, float64(r.perViewer)/1024, r.peak>>20, r.cpu.Seconds()/r.took.Seconds(), events/r.took.Seconds(),
		100*events/float64(r.due), float64(r.cpu.Microseconds())/events,
		100*float64(len(r.latencies))/float64(r.likes), r.at(.5), r.at(.99), r.at(1), r.dropped)
}

// values returns the measured quantities, for program.PrintLine.
func (r result) values() []program.Value {
	events := float64(r.events)
	return []program.Value{
		{N: float64(r.perViewer) / 1024, Unit: "KiB/viewer"}, {N: events / r.took.Seconds(), Unit: "events/s"},
		{N: float64(r.cpu.Microseconds()) / events, Unit: "cpu-µs/event"},
		{N: r.at(.5), Unit: "p50-ms"}, {N: r.at(.99), Unit: "p99-ms"},
	}
}

// measure connects the viewers, sends likes, and stops everything it started.
func measure(ctx context.Context, o options, who string) (r result, err error) {
	k, err := startCounter(ctx, o, who)
	if err != nil {
		return r, err
	}
	defer k.stop(&err)
	c, err := start(ctx, o, who, k)
	if err != nil {
		return r, err
	}
	defer c.stop()
	following, unfollow := context.WithCancel(ctx)
	followed := make(chan error, 1)
	go func() { followed <- k.follow(following, o, c.take) }()
	defer func() {
		unfollow()
		err = errors.Join(err, <-followed)
	}()
	empty := program.Resident(c.pid)
	l := newLedger(o, k, settle+o.span)
	crowd, err := connectViewers(ctx, o, c.url, l)
	if err != nil {
		return r, err
	}
	defer crowd.leave()
	time.Sleep(settle)
	full := program.Resident(c.pid)
	if _, err := l.send(ctx, settle); err != nil { // to warm up
		return r, err
	}
	time.Sleep(time.Second) // let the warm-up's events arrive before the measurement begins
	l.begin()
	crowd.measuring.Store(&r.tally)
	cpu, records, began := program.CPU(c.pid), k.records.Load(), time.Now()
	likes, err := l.send(ctx, o.span)
	if err != nil {
		return r, err
	}
	r.who, r.perViewer, r.took = who, (full-empty)/int64(o.viewers), time.Since(began)
	time.Sleep(time.Second) // wait for the events that are still in flight
	perVideo := o.viewers / o.videos
	r.cpu, r.peak = program.CPU(c.pid)-cpu, program.Peak(c.pid)
	r.due, r.likes = int(k.records.Load()-records)*perVideo, likes*perVideo
	crowd.leave()
	r.dropped = int(crowd.dropped.Load())
	r.latencies.Sort()
	return r, nil
}
