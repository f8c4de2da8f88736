// Command videos measures a gateway with very many videos. It measures how long the gateway takes to start, both
// with an empty disk and with the counts of an earlier run on the disk. It also measures the gateway's memory, and how
// fast the gateway answers while counts change. In the last run, many streams of server-sent events are also open.
// `make bench-videos` starts a broker and runs this command.
//
// No processor runs: the command itself writes the running counts of the videos. A busy machine distorts the response
// times. In that case, look at the CPU time of the gateway. Also compare the response times with those in the row
// "no counts", which is for requests that need no counts.
//
// With -rankings, it measures the rankings of a year instead: their cost, and what many different ones do to the
// gateway's memory and to its other clients. With -visitors, it measures visitors who ask for "now minus a week".
// With -minutes, it measures whether the history keeps up when every video is liked in every minute.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// options holds the command's flags.
type options struct {
	*rig.Rig
	gateway string
	videos  int
	streams int
	memory  bool
	span    time.Duration
	profile string

	rankings int
	days     int
	visitors int
	minutes  int
}

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.gateway, "gateway", "dist/gateway", "the program to measure")
	flag.IntVar(&o.videos, "videos", 10_000_000, "number of videos that have counts")
	flag.IntVar(&o.streams, "streams", 1000,
		"streams of server-sent events to open in the last run; each follows ten videos")
	flag.BoolVar(&o.memory, "memory", false, "keep all counts in memory, with COUNTER_GATEWAY_DIR=off")
	flag.DurationVar(&o.span, "span", 15*time.Second, "how long requests are sent after each start")
	flag.StringVar(&o.profile, "cpuprofile", "", "file for a CPU profile of the gateway, taken for -span in the last run or the -minutes")
	flag.IntVar(&o.rankings, "rankings", 0, "measure only rankings, and ask for this many different ones; try -videos 100000")
	flag.IntVar(&o.days, "days", 1, "with -rankings, the days of the year on which each video is liked")
	flag.IntVar(&o.visitors, "visitors", 0,
		"measure only this many requests a second for the last week's ranking; try -videos 100000 -span 75s")
	flag.IntVar(&o.minutes, "minutes", 0,
		"measure only this many minutes in which every video is liked; try 10 with -videos 1000000")
	o.Main("bench videos", func(ctx context.Context) error { return run(ctx, o) })
}

func run(ctx context.Context, o options) (err error) {
	if flag.NArg() > 0 || o.videos < hot || o.streams < 0 {
		return fmt.Errorf("usage: videos [flags], with -videos at least %d; see -h", hot)
	}
	run, err := o.Begin("COUNTER_GATEWAY_CLIENTS_PER_ADDRESS=0")
	if err != nil {
		return err
	}
	defer run.End(&err)
	folder := run.Path("counts")
	if o.memory {
		folder = "off"
	}
	run.Env = append(run.Env, "COUNTER_GATEWAY_DIR="+folder)
	p, err := newPublisher(o)
	if err != nil {
		return err
	}
	defer p.client.Close()
	if err := p.fill(ctx, o); err != nil {
		return err
	}
	if o.minutes > 0 {
		return measureMinutes(ctx, o, p, run)
	}
	if o.visitors > 0 {
		return measureVisitors(ctx, o, p, run)
	}
	if o.rankings > 0 {
		return measureRankings(ctx, o, p, run)
	}
	fmt.Printf("%-8s %8s %7s %11s %8s %11s   %s\n", "start", "ready s", "CPU s", "resident MB", "peak MB", "µs/request",
		program.Columns)
	for _, kind := range []string{"empty", "warm", "killed", "streams"} {
		if err := measure(ctx, o, p, run, kind); err != nil {
			return fmt.Errorf("run %q: %w", kind, err)
		}
	}
	return nil
}

// measure starts a gateway, sends requests to it, and stops it. The argument kind names the run.
// In the run "warm", measure kills the gateway at the end, so that the next run, "killed", starts after a crash.
func measure(ctx context.Context, o options, p *publisher, run *rig.Run, kind string) error {
	g, url, err := run.Serve(ctx, o.gateway, "COUNTER_GATEWAY_ADDR")
	if err != nil {
		return err
	}
	took := time.Since(g.Began).Seconds()
	starting := program.CPU(g.PID())
	if kind != "streams" {
		o.streams, o.profile = 0, ""
	}
	a, err := load(ctx, o, p, g, url)
	if err != nil {
		return err
	}
	requests := len(a.cold) + len(a.warm) + len(a.plain)
	each := float64((program.CPU(g.PID()) - starting).Microseconds()) / float64(requests)
	resident, peak := float64(program.Resident(g.PID()))/1e6, float64(program.Peak(g.PID()))/1e6
	fmt.Printf("%-8s %8.1f %7.1f %11.0f %8.0f %11.0f   %s  any video\n",
		kind, took, starting.Seconds(), resident, peak, each, a.cold.Row())
	fmt.Printf("%-58s   %s  one of the %d hot videos\n", "", a.warm.Row(), hot)
	fmt.Printf("%-58s   %s  no counts\n", "", a.plain.Row())
	if o.streams > 0 {
		fmt.Printf("%-58s   %s  %d events\n", "", a.event.Row(), len(a.event))
	}
	program.PrintLine(os.Stdout, "Videos/start="+kind,
		program.Value{N: took, Unit: "ready-s"}, program.Value{N: starting.Seconds(), Unit: "start-CPU-s"},
		program.Value{N: resident, Unit: "resident-MB"}, program.Value{N: each, Unit: "CPU-µs/request"},
		program.Value{N: float64(a.cold.At(.99).Microseconds()) / 1000, Unit: "cold-p99-ms"},
		program.Value{N: float64(a.warm.At(.99).Microseconds()) / 1000, Unit: "warm-p99-ms"})
	if kind == "warm" {
		return run.Kill(g)
	}
	return run.StopAll()
}

// load sends requests to a gateway. Meanwhile it publishes new counts, and reads them from streams.
func load(ctx context.Context, o options, p *publisher, g *program.Program, url string) (answers, error) {
	following, err := openStreams(ctx, url, o.streams)
	if err != nil {
		return answers{}, err
	}
	loaded, cancel := context.WithCancel(ctx)
	var others errgroup.Group
	others.Go(func() error { return p.change(loaded, o.videos) })
	if o.profile != "" {
		others.Go(func() error { return g.Profile(ctx, o.span, o.profile) })
	}
	a, err := request(ctx, url, o)
	cancel()
	failed := errors.Join(err, others.Wait())
	a.event, err = following.end(&p.last)
	return a, errors.Join(failed, err)
}
