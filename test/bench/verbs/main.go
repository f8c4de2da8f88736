// Command verbs runs the verbs of counter and the eraser on many videos, while visitors like others. It prints how long
// each verb takes, and how long the latest like took from its sending until the gateway showed it.
// `make bench-verbs` starts a broker and runs it.
//
// All verbs work on one fleet, whose videos the first verb imports; only a restore gets a new one. Some verbs leave
// their videos in open windows, so their likes are timed until those windows are published.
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

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	var names []string
	for _, v := range verbs {
		names = append(names, v.name)
	}
	flag.StringVar(&o.programs, "programs", "dist", "folder with the programs")
	flag.StringVar(&o.who, "who", "parts,standalone", "what to measure, in this order; parts run on Apache Kafka")
	flag.StringVar(&o.verbs, "verbs", strings.Join(names, ","),
		"the verbs to run; they keep this order, and import-pairs always runs")
	flag.IntVar(&o.videos, "videos", 1_000_000, "number of videos")
	flag.IntVar(&o.rate, "rate", 10, "visitors' likes a second")
	flag.StringVar(&o.settings, "settings", "", "further settings, with spaces between them, such as COUNTER_PANE=10s")
	flag.BoolVar(&o.requests, "requests", false,
		"switch tickets on, and time hearts, tickets and statistics after the verbs, which should end with backfill")
	o.Main("bench verbs", o.run)
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	programs, who, verbs, settings string
	videos, rate                   int
	requests                       bool
}

func (o *options) run(ctx context.Context) error {
	contestants, names := strings.Split(o.who, ","), strings.Split(o.verbs, ",")
	unknown := func(who string) bool { return who != "parts" && who != "standalone" }
	if flag.NArg() > 0 || o.videos < 2*erased || o.rate < 1 || slices.ContainsFunc(contestants, unknown) {
		return fmt.Errorf("usage: verbs [flags], with -videos at least %d, and -who of parts and standalone; see -h",
			2*erased)
	}
	chosen, err := choose(names)
	if err == nil && slices.Contains(contestants, "parts") {
		err = o.Claim(ctx)
	}
	for _, who := range contestants {
		if err == nil {
			err = o.measure(ctx, who, chosen)
		}
	}
	return err
}

func (o *options) measure(ctx context.Context, who string, chosen []verb) (err error) {
	run, err := o.Begin()
	if err != nil {
		return err
	}
	defer run.End(&err)
	s := &site{options: o, Run: run, who: who}
	if err := errors.Join(s.writeFiles(), s.start(ctx)); err != nil {
		return err
	}
	fmt.Printf("\n%-16s %8s %8s %8s %10s %10s %8s %8s\n",
		who, "seconds", "watched", "likes", "p50 ms", "latest ms", "CPU s", "peak MB")
	for _, v := range chosen {
		if err := s.measure(ctx, v); err != nil {
			return fmt.Errorf("%s: %s: %w", who, v.name, err)
		}
	}
	if o.requests {
		return s.timeRequests(ctx)
	}
	return nil
}

// aftermath is how long visitors go on after a verb. A task notices an erasure only at its next commit.
const aftermath = 2 * time.Second

// measure runs a verb beside visitors, and prints a row. CPU and memory are those of the processor, or standalone.
func (s *site) measure(ctx context.Context, v verb) error {
	if v.prepare != nil {
		if err := v.prepare(s, ctx); err != nil {
			return err
		}
	}
	pid := s.processor.PID()
	before := program.CPU(pid)
	if err := program.ForgetPeak(pid); err != nil {
		return err
	}
	var took, watched time.Duration
	delays, err := s.visit(ctx, func(ctx context.Context) error {
		began := time.Now()
		err := v.run(s, ctx)
		if took = time.Since(began); err == nil && v.opensWindows {
			err = s.awaitFinal(ctx)
		}
		if err == nil {
			wait.Sleep(ctx, aftermath)
		}
		watched = time.Since(began)
		return err
	})
	if err != nil {
		return err
	}
	delays.Sort()
	middle, latest := delays.At(.5).Milliseconds(), delays.At(1).Milliseconds()
	fmt.Printf("%-16s %8.1f %8.1f %8d %10d %10d %8.1f %8d\n", v.name, took.Seconds(), watched.Seconds(), len(delays),
		middle, latest, (program.CPU(pid) - before).Seconds(), program.Peak(pid)>>20)
	program.PrintLine(os.Stdout, fmt.Sprintf("Verbs/who=%s/verb=%s", s.who, v.name),
		program.Value{N: took.Seconds(), Unit: "s"}, program.Value{N: float64(latest), Unit: "latest-ms"})
	return nil
}
