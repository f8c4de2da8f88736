// Command latency measures how long people wait. While likes arrive at a steady
// rate, it measures the time from the acknowledgement of a like to its running
// count in video_likes_live. Then it measures how much time and CPU the API needs to
// acknowledge a like. For comparison, it measures a plain Kafka producer that writes the
// same record, and an HTTP handler that returns a constant response.
// `make bench-latency` starts a broker and runs this command.
//
// With -pane, the command measures only how long it takes to publish a pane with
// many different videos, and how far running counts lag meanwhile.
//
// To recognize a single like in the running counts, the command sends probes. A probe
// is a like of a video that gets no other likes until the probe is counted. The command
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
	"path/filepath"
	"time"

	"distributed-counter/bench/program"
)

func main() {
	var o options
	flag.StringVar(&o.broker, "broker", "localhost:9094", "the broker, which must be empty")
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program that counts")
	flag.StringVar(&o.functions, "functions", "dist/functions", "the program that takes likes")
	flag.StringVar(&o.dir, "dir", os.TempDir(), "folder for stores and logs during a run")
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
	program.Main("bench latency", func(ctx context.Context) error { return run(ctx, o) })
}

// options holds the command's flags.
type options struct {
	broker    string
	processor string
	functions string
	dir       string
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
	dir, err := os.MkdirTemp(o.dir, "bench-latency-")
	if err != nil {
		return fmt.Errorf("make a folder: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover folder must not fail the benchmark
	processor, err := program.Start(ctx, program.Config{
		Path: o.processor, Log: filepath.Join(dir, "processor.log"),
		Env: o.settings(filepath.Join(dir, "data")),
	})
	if err != nil {
		return err
	}
	stopProcessor := func() (err error) {
		if processor != nil {
			_, err = processor.Stop()
			processor = nil
		}
		return err
	}
	defer func() { err = errors.Join(err, stopProcessor()) }()
	if _, err := processor.Ready(ctx); err != nil {
		return err
	}
	if o.many > 0 {
		return publication(ctx, o)
	}
	addr, err := program.FreeAddr()
	if err != nil {
		return err
	}
	api, err := program.Start(ctx, program.Config{
		Path: o.functions, Log: filepath.Join(dir, "api.log"),
		Env: []string{"KAFKA_BROKERS=" + o.broker, "COUNTER_API_ADDR=" + addr,
			"COUNTER_TOKEN_ISSUER=" + tokens.Issuer, "COUNTER_TOKEN_AUDIENCE=" + tokens.Audience,
			"COUNTER_TOKEN_SECRET=" + tokens.Secret},
	})
	if err != nil {
		return err
	}
	defer func() {
		_, stopped := api.Stop()
		err = errors.Join(err, stopped)
	}()
	if _, err := api.Ready(ctx); err != nil {
		return err
	}
	began, before := time.Now(), program.CPU(processor.PID())
	if err := runningCounts(ctx, o, "http://"+addr); err != nil {
		return err
	}
	cores := (program.CPU(processor.PID()) - before).Seconds() / time.Since(began).Seconds()
	fmt.Printf("the processor used %.3f cores\n", cores)
	program.PrintLine(os.Stdout, "Processor", program.Value{N: cores, Unit: "cores"})
	if err := stopProcessor(); err != nil { // the next measurement needs only the API
		return err
	}
	return acknowledgements(ctx, o, "http://"+addr, api.PID())
}

// settings returns the processor's settings. With -pane, panes are shorter than by
// default, so that the pane with many videos is soon due.
func (o options) settings(dir string) []string {
	env := []string{"KAFKA_BROKERS=" + o.broker, "COUNTER_DATA_DIR=" + dir}
	if o.many > 0 {
		env = append(env, "COUNTER_PANE="+o.pane.String(), "COUNTER_GRACE="+grace.String(),
			fmt.Sprint("COUNTER_MEMORY_MIB=", o.memory))
	}
	return env
}
