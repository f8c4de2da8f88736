// Command live measures how long likes take to show in running counts, against their rate and against the number of
// partitions, for one processor, Kafka Streams and Hazelcast Jet. `make bench-live` starts a broker and runs it.
//
// The likes are anonymous, and go straight to Kafka, so the API is left out. The command times a sample of them, from
// sending until a reader of committed records sees them in their video's total. After each row of results, the total
// of every video must be exact.
//
// With -partitions or -rates, the command measures only those cases:
//
//	make bench-live BENCH="-who ours -partitions 96 -rates 2k,20k -for 5s"
//
// With -before, it compares two builds, or two settings, in ten minutes. `make bench-compare WHAT=live` builds both.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/test/bench/internal/rig"
)

// The contestants.
const (
	ours    = "ours"
	streams = "streams"
	jet     = "jet"
)

var names = map[string]string{ours: "this counter", streams: "Kafka Streams", jet: "Hazelcast Jet"}

// javaContestant returns the name of a peer in test/bench/peers/windows.
func javaContestant(who string) string { return who + "-live" }

// options holds the command's flags.
type options struct {
	*rig.Rig
	who                string
	partitions, rates  []int
	clients            int
	pane, sustain      bool
	throttle           bool
	span, settle       time.Duration
	warm, warmStreams  time.Duration
	processor, gateway string
	settings           []string
	profile            bool
	out, draw          string

	before         string
	settingsBefore []string
	turns          int
}

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.who, "who", "streams,ours", "the contestants: ours, streams, jet")
	flag.Func("partitions", "measure only these `numbers` of partitions, such as 3,96", numbers(&o.partitions))
	flag.Func("rates", "measure only these `numbers` of likes per second, such as 500,20k", numbers(&o.rates))
	flag.IntVar(&o.clients, "clients", 0, "with -partitions or -rates, also run a gateway with this many streams")
	flag.BoolVar(&o.pane, "pane", false,
		"with -partitions or -rates, measure each row across the end of a ten-minute window")
	flag.BoolVar(&o.sustain, "sustain", false, "with -partitions or -rates, also find the sustained rate")
	flag.BoolVar(&o.throttle, "throttle", false,
		"measure only with a broker that gets a tenth of a core for a minute, by default at 20k likes per second")
	flag.DurationVar(&o.span, "for", 12*time.Second, "how long a row is measured; at least 30s if it waits for a pane")
	flag.DurationVar(&o.settle, "settle", 2*time.Second, "how long a rate is sent before it is measured")
	flag.DurationVar(&o.warm, "warm", 5*time.Second, "how long the processor is warmed up after each start")
	flag.DurationVar(&o.warmStreams, "warm-streams", 45*time.Second, "how long Streams or Jet is warmed up likewise")
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program that counts")
	flag.StringVar(&o.gateway, "gateway", "dist/gateway", "the program that shows counts")
	flag.Func("set", "a `NAME=VALUE` for the processor and the gateway; may be repeated", settings(&o.settings))
	flag.StringVar(&o.before, "before", "",
		"only compare with the processor and the gateway in this `folder`, by default at 100k likes per second")
	flag.Func("set-before", "a `NAME=VALUE` only for the programs of -before", settings(&o.settingsBefore))
	flag.IntVar(&o.turns, "turns", 4, "with -before, how many turns of a minute each build gets")
	flag.BoolVar(&o.profile, "profile", false, "save CPU profiles of the processor and the gateway for each row")
	flag.StringVar(&o.out, "out", "dist/live/"+time.Now().Format("20060102-150405"), "folder for results and logs")
	flag.StringVar(&o.draw, "draw", "", "only print and draw the results in this `folder` again; needs no broker")
	debug.SetGCPercent(800) // the command shares the cores with what it measures
	o.Main("bench live", func(ctx context.Context) error { return run(ctx, o) })
}

// settings returns the parser of a flag that adds a setting to a list.
func settings(list *[]string) func(string) error {
	return func(setting string) error {
		if !strings.Contains(setting, "=") {
			return errors.New("expected NAME=VALUE")
		}
		*list = append(*list, setting)
		return nil
	}
}

// numbers returns the parser of a flag with a list of numbers, which it sorts.
func numbers(list *[]int) func(string) error {
	return func(text string) error {
		for field := range strings.SplitSeq(text, ",") {
			digits, thousands := strings.CutSuffix(field, "k")
			n, err := strconv.Atoi(digits)
			if err != nil || n < 1 {
				return errors.New("expected positive numbers, such as 500,20k")
			}
			if thousands {
				n *= 1000
			}
			*list = append(*list, n)
		}
		slices.Sort(*list)
		return nil
	}
}

func run(ctx context.Context, o options) error {
	if o.draw != "" {
		return redraw(o.draw)
	}
	contestants := strings.Split(o.who, ",")
	unknown := slices.ContainsFunc(contestants, func(who string) bool { return names[who] == "" })
	if flag.NArg() > 0 || unknown || o.span < time.Second || o.turns < 1 || o.clients < 0 || o.clients > mostClients {
		return fmt.Errorf("usage: live [flags], with -who among ours, streams and jet, -for at least 1s, "+
			"and -clients at most %d; see -h", mostClients)
	}
	if err := os.MkdirAll(o.out, 0o750); err != nil {
		return err
	}
	if o.before != "" {
		return compare(ctx, o)
	}
	for _, who := range contestants {
		if who == ours {
			continue
		}
		if err := rig.BuildJava(ctx, javaContestant(who)); err != nil {
			return fmt.Errorf("%w; -who ours leaves %s out", err, names[who])
		}
	}
	var all results
	var failed error // a failure of one series does not cost the results of the others
	planned := plan(o, contestants)
	began := time.Now()
	for i, s := range planned {
		fmt.Printf("\n%d of %d, after %v: %v\n", i+1, len(planned), time.Since(began).Round(time.Second), s)
		rows, err := s.measure(ctx, o)
		if err != nil {
			fmt.Println("failed:", err)
			failed = errors.Join(failed, fmt.Errorf("%v: %w", s, err))
		}
		all = append(all, rows...)
		if err := errors.Join(all.save(o.out), ctx.Err()); err != nil {
			return errors.Join(failed, err)
		}
	}
	return errors.Join(failed, all.report(o.out))
}
