// Command latency measures how long people wait. While likes arrive at a steady
// rate, it measures the time from sending a like to its running
// count in video_likes_live. Then it measures how much time and CPU the API needs to
// acknowledge a like. For comparison, it measures a plain Kafka producer that writes the
// same record, and an HTTP handler that returns a constant response.
// `make bench-latency` starts a broker and runs this command.
//
// With -pane, the command measures only how long it takes to publish a pane with
// many different videos, and how far running counts lag meanwhile.
//
// To recognize a single like in the running counts, the command sends probes. A probe
// is a like of a video that gets only probes. The command
// therefore knows which total the video has once the probe is counted.
//
// The programs run unmodified, each as a process of its own. They share the machine
// with the broker and with this command, which generates the load.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program that counts")
	flag.StringVar(&o.functions, "functions", "dist/functions", "the program that takes likes")
	flag.IntVar(&o.rate, "rate", 5000, "likes per second, over HTTP, probes included")
	flag.IntVar(&o.probes, "probes", 200, "how many of the likes per second are timed")
	flag.IntVar(&o.videos, "videos", 10_000, "how many videos share the untimed likes, by Zipf's law with s = 1.1")
	flag.DurationVar(&o.warm, "warm", 10*time.Second, "how long to warm up")
	flag.DurationVar(&o.span, "for", 2*time.Minute, "how long to measure; in two minutes, two panes are published")
	flag.IntVar(&o.rounds, "rounds", 3, "how many times the API and a plain producer are measured, in turn")
	flag.DurationVar(&o.round, "round", 5*time.Second, "length of a round")
	flag.IntVar(&o.many, "pane", 0,
		"publish a pane with this many videos, and measure how long that takes and how much it delays running counts")
	flag.BoolVar(&o.constant, "constant", false, "serve a constant response (used by the benchmark itself)")
	flag.IntVar(&o.memory, "memory", 4096, "with -pane, the processor's COUNTER_MEMORY_MIB")
	o.Main("bench latency", func(ctx context.Context) error { return run(ctx, o) })
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	processor string
	functions string
	rate      int
	probes    int
	videos    int
	warm      time.Duration
	span      time.Duration
	rounds    int
	round     time.Duration
	many      int
	memory    int
	constant  bool

	pane      time.Duration // with -pane, the length of a pane
	paneStart time.Time     // with -pane, the start of the pane with the many videos
}

func run(ctx context.Context, o options) error {
	if o.constant {
		return serveConstant(ctx)
	}
	if flag.NArg() > 0 || o.probes < 1 || o.rate <= o.probes || o.videos < 2 || o.rounds < 1 {
		return errors.New("usage: latency [flags], with -probes and -rounds at least 1, -rate above -probes, and -videos at least 2; see -h")
	}
	o.pane, o.paneStart = choosePane(time.Now().Add(startWithin + o.warm))
	return measure(ctx, o)
}

func measure(ctx context.Context, o options) (err error) {
	run, err := o.Begin()
	if err != nil {
		return err
	}
	defer run.End(&err)
	if o.many > 0 { // panes are shorter than by default, so that the pane with many videos is soon due
		run.Env = append(run.Env, "COUNTER_PANE="+o.pane.String(), "COUNTER_GRACE="+grace.String(),
			fmt.Sprint("COUNTER_MEMORY_MIB=", o.memory))
	}
	processor, err := run.Ready(ctx, o.processor)
	if err != nil {
		return err
	}
	if o.many > 0 {
		return publication(ctx, o)
	}
	api, url, err := run.Serve(ctx, o.functions, "COUNTER_API_ADDR", "COUNTER_TOKEN_ISSUER="+tokens.Issuer,
		"COUNTER_TOKEN_AUDIENCE="+tokens.Audience, "COUNTER_TOKEN_SECRET="+tokens.Secret)
	if err != nil {
		return err
	}
	began, before := time.Now(), program.CPU(processor.PID())
	if err := runningCounts(ctx, o, url); err != nil {
		return err
	}
	cores := (program.CPU(processor.PID()) - before).Seconds() / time.Since(began).Seconds()
	fmt.Printf("the processor used %.3f cores\n", cores)
	program.PrintLine(os.Stdout, "Processor", program.Value{N: cores, Unit: "cores"})
	if _, err := run.Stop(processor); err != nil { // the next measurement needs only the API
		return err
	}
	return acknowledgements(ctx, o, url, api.PID())
}
