//go:build unix

// Command takeover measures how long running counts stand still when a processor
// ends, freezes or is cut off, when all processors are restarted, or when a broker
// dies. `make bench-takeover` starts a broker and runs this command.
//
// For each pair of an ingestion partition and a repartition partition, the command picks one video,
// and keeps sending that video's likes through these two partitions. If either partition stands still,
// so does that video's running count. So a standstill is noticed, no matter which
// partitions the affected processor had. A silence is a time in which a reader of committed records
// gets no running count of one such video. A trial measures the longest silence. A silence of a few
// tenths of a second is normal, since running counts come at intervals. The command also counts
// the windows whose final counts came late.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program to measure")
	flag.IntVar(&o.processors, "processors", 3, "processors that share the work")
	flag.IntVar(&o.rate, "rate", 2000, "likes per second")
	flag.IntVar(&o.trials, "trials", 20, "number of trials of each event; the events take turns")
	flag.StringVar(&o.events, "events", "none,kill,stop,restart,freeze",
		"what happens: 'none' measures the usual silence; 'kill', 'stop' and 'freeze' send SIGKILL, SIGTERM and SIGSTOP to a processor; "+
			"'restart' restarts all processors, one after the other; 'cut' drops a processor's packets, and needs -hosts; "+
			"'broker' kills the broker that coordinates the group, and needs BROKERS=3")
	flag.BoolVar(&o.hosts, "hosts", false,
		"run each processor (at most three) on a simulated machine; needs root on Linux, and scripts/bench/bench.sh")
	flag.DurationVar(&o.watch, "watch", 10*time.Second, "length of a trial; should exceed the group's session timeout")
	flag.DurationVar(&o.settle, "settle", 8*time.Second,
		"time to wait after an event is undone, once all processors have partitions again")
	flag.DurationVar(&o.warm, "warm", time.Minute, "time before the first trial, in which a new broker's JVM warms up")
	flag.DurationVar(&o.cost, "cost", 0,
		"instead of events, measure the CPU of active tasks, of standbys and of a spare processor, each for this long")
	o.Main("bench takeover", func(ctx context.Context) error { return run(ctx, o) })
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	processor  string
	processors int
	rate       int
	trials     int
	events     string
	hosts      bool
	watch      time.Duration
	settle     time.Duration
	warm       time.Duration
	cost       time.Duration
}

func (o *options) check(events []string) error {
	unknown := slices.ContainsFunc(events, func(e string) bool { return !slices.Contains(allEvents, e) })
	switch {
	case flag.NArg() > 0 || unknown || o.processors < 2 || o.rate < 100 || o.trials < 1:
		return fmt.Errorf("usage: takeover [flags], with -processors at least 2, -rate at least 100, -trials at least 1, "+
			"and -events chosen from %s; see -h", strings.Join(allEvents, ", "))
	case slices.Contains(events, cut) && !o.hosts:
		return errors.New("to cut off a processor, run it on a machine of its own: add -hosts")
	case o.hosts && o.cost > 0:
		return errors.New("-cost starts more processors than there are hosts: leave out -hosts")
	case o.hosts && o.processors > 3:
		return errors.New("-hosts simulates only three machines: set -processors to 2 or 3")
	case slices.Contains(events, broker) && len(o.Brokers()) < 3:
		return errors.New("to measure the loss of a broker, run three of them: set BROKERS=3")
	}
	return nil
}

func run(ctx context.Context, o options) (err error) {
	events := strings.Split(o.events, ",")
	if err := o.check(events); err != nil {
		return err
	}
	if err := program.CheckEmpty(ctx, o.Admin); err != nil { // the counts of other videos would look like silence
		return err
	}
	run, err := o.Begin(fmt.Sprint("COUNTER_REPLICATION=", len(o.Brokers())))
	if err != nil {
		return err
	}
	defer run.End(&err)
	if o.cost > 0 {
		return measureCost(ctx, o, run)
	}
	f := &fleet{options: o, Run: run, running: make([]*program.Program, o.processors)}
	return errors.Join(measure(ctx, f, events), f.stop())
}

// measure runs all trials, and prints their results.
func measure(ctx context.Context, f *fleet, events []string) error {
	if err := f.startAll(ctx); err != nil {
		return err
	}
	counting, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	s := newSilence()
	go func() {
		fail(f.Follow(counting, []string{"video_likes_live", finals}, s.see, kgo.FetchMaxWait(time.Second)))
	}()
	go func() { fail(sendLikes(counting, f.options, s.videos)) }()
	for !s.complete() {
		if !wait.Sleep(counting, 10*time.Millisecond) {
			return context.Cause(counting)
		}
	}
	if !wait.Sleep(counting, f.warm) {
		return context.Cause(counting)
	}
	if err := f.await(counting); err != nil {
		return err
	}
	ended, back, late := make(map[string]program.Times), make(map[string]program.Times), make(map[string]int)
	for trial := range f.trials {
		for _, event := range events {
			s.begin()
			// If strike or undo starts a processor, that processor must keep running after measure returns.
			// So pass ctx. The context named counting is canceled when measure returns.
			undo, err := f.strike(ctx, event)
			if err == nil {
				wait.Sleep(counting, f.watch)
				err = context.Cause(counting)
			}
			if err != nil {
				return err
			}
			longest, windows := s.longest()
			ended[event], late[event] = append(ended[event], longest), late[event]+windows
			s.begin()
			if err := undo(); err != nil {
				return err
			}
			if err := f.await(counting); err != nil {
				return err
			}
			silent := longest
			longest, windows = s.longest()
			back[event], late[event] = append(back[event], longest), late[event]+windows
			fmt.Fprintf(os.Stderr, "trial %d of %d, %s: longest silence %v; after undoing the event: %v\n",
				trial+1, f.trials, event, silent.Round(time.Millisecond), longest.Round(time.Millisecond))
			if event == freeze || event == cut {
				if err := f.renew(ctx); err != nil {
					return err
				}
			}
		}
	}
	fmt.Printf("%d processors, %d likes/s, %d trials of each event\n", f.processors, f.rate, f.trials)
	fmt.Printf("%-28s%s  late windows\n", "longest silence", program.Columns)
	for _, event := range events {
		fmt.Printf("%-28s%s %13d\n", event, ended[event].Row(), late[event])
		windows := program.Value{N: float64(late[event]), Unit: "late-windows"}
		program.PrintLine(os.Stdout, "Takeover/event="+event, append(ended[event].Values(), windows)...)
		if event != restart && event != none {
			fmt.Printf("%-28s%s\n", "  after undoing the event", back[event].Row())
			program.PrintLine(os.Stdout, "Return/event="+event, back[event].Values()...)
		}
	}
	return nil
}
