// Command throughput measures the processor on a real Kafka: how many likes per
// second it counts without error, and how much CPU and memory it needs. `make bench`
// starts a broker and runs this command.
//
// The programs that are compared are called contestants. To keep runs fair, the ingestion topic is
// filled before the measurement begins. The contestants take turns, and all get the same
// likes. Each runs in a process of its own, whose CPU and memory the operating system reports.
// The expected output is computed beforehand, and every row (final count) must agree with it.
// Other stream processors are run by a script in the folder that the flag -peers names.
// That script produces likes of the same kind, and checks the output itself.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"distributed-counter/bench/program"
)

func main() {
	var o options
	flag.StringVar(&o.broker, "broker", "localhost:9094", "the broker")
	flag.IntVar(&o.brokerPID, "broker-pid", 0, "the broker's process id, to measure its CPU time")
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program to measure")
	flag.StringVar(&o.before, "before", "", "path of an older processor; it is measured if -who includes \"before\"")
	flag.IntVar(&o.likes, "likes", 2_000_000, "likes per run")
	flag.IntVar(&o.videos, "videos", 0, "number of distinct videos; 0 selects the workload's default")
	flag.DurationVar(&o.span, "span", 30*time.Minute, "event time over which the likes of a run are spread")
	flag.IntVar(&o.runs, "runs", 3, "number of runs of each contestant; the contestants take turns")
	flag.IntVar(&o.warm, "warm", 3, "runs that warm up the broker, and are not measured")
	flag.IntVar(&o.parts, "partitions", 3, "partitions of the ingestion topic and of the repartition topic")
	flag.IntVar(&o.memory, "memory", 4096, "COUNTER_MEMORY_MIB of our processor; the default is large enough not to slow it down")
	flag.StringVar(&o.work, "work", "zipf,viral,flat,keyed", "workloads")
	flag.StringVar(&o.who, "who", "ceiling,ours",
		"contestants, separated by commas; \"ours\" is our processor, "+
			"\"ceiling\" only reads likes and counts them in maps, and \"floor\" only writes the final counts")
	flag.StringVar(&o.dir, "dir", os.TempDir(), "folder for stores during a run")
	flag.StringVar(&o.peers, "peers", "",
		"folder with bench.sh, which runs contestants other than ceiling, floor, ours and before")
	flag.StringVar(&o.profile, "cpuprofile", "", "file for a CPU profile of the processor; each run replaces it")
	flag.DurationVar(&o.profiled, "cputime", 10*time.Second, "length of the profile, which starts when the processor is ready")
	flag.StringVar(&o.audit, "audit", "", "path of the command for operators, such as dist/counter; if set, it audits each run of our processor")
	flag.BoolVar(&o.late, "late-retries", false, "in the workload keyed, retries come up to half of the run later")
	flag.BoolVar(&o.kill, "kill", false, "kill our processor once it has summed half of the likes, and start it again")
	flag.BoolVar(&o.growth, "growth", false, "measure only our processor, with growing numbers of videos and partitions")
	flag.StringVar(&o.ceiling, "ceiling", "", "count the likes of this topic in maps, and exit (used by bench itself)")
	program.Main("bench", func(ctx context.Context) error { return run(ctx, o) })
}

// options holds the command's flags.
type options struct {
	broker    string
	brokerPID int
	processor string
	before    string
	likes     int
	videos    int
	span      time.Duration
	runs      int
	warm      int
	parts     int
	memory    int
	work      string
	who       string
	dir       string
	peers     string
	profile   string
	profiled  time.Duration
	audit     string
	growth    bool
	late      bool
	kill      bool
	ceiling   string
}

func run(ctx context.Context, o options) error {
	if o.ceiling != "" {
		return countInMaps(ctx, o, o.ceiling)
	}
	if flag.NArg() > 0 || o.runs < 1 || o.likes < o.parts || o.span < time.Minute {
		return errors.New("usage: throughput [flags], with -runs at least 1, -likes at least -partitions, " +
			"and -span at least 1m; see -h")
	}
	if o.growth {
		return measureGrowth(ctx, o)
	}
	return measureAll(ctx, o)
}

// warmUp runs our processor and discards the results. A broker that has just started spends
// some seconds of CPU time on just-in-time compilation. Without a warm-up, that work would
// slow down the first contestant. The shorter that contestant's run, the more its result would be distorted.
func warmUp(ctx context.Context, o options) error {
	o.likes, o.audit = min(o.likes, 2_000_000), ""
	w, err := newWorkload(strings.Split(o.work, ",")[0], o)
	if err != nil {
		return err
	}
	for n := range o.warm {
		r, err := measure(ctx, o, w, "ours", fmt.Sprintf("bench-warm-%d-%d", os.Getpid(), n))
		if err != nil {
			return fmt.Errorf("warm up: %w", err)
		}
		fmt.Printf("warm-up, left out of the results: %.0f likes/s\n", float64(r.likes)/r.took.Seconds())
	}
	return nil
}

func measureAll(ctx context.Context, o options) error {
	if err := warmUp(ctx, o); err != nil {
		return err
	}
	for _, name := range strings.Split(o.work, ",") {
		w, err := newWorkload(name, o)
		if err != nil {
			return err
		}
		fmt.Printf("\n%s: %d likes over %v, %d partitions\n%s\n", w, o.likes, o.span, o.parts, header)
		results := make(map[string][]result)
		for n := range o.runs {
			for _, who := range strings.Split(o.who, ",") {
				topic := fmt.Sprintf("bench-%s-%d-%d", name, os.Getpid(), n)
				r, err := measure(ctx, o, w, who, topic+"-"+who)
				if err != nil {
					return fmt.Errorf("%s, %s, run %d: %w", name, who, n+1, err)
				}
				fmt.Println(r)
				program.PrintLine(os.Stdout, fmt.Sprintf("Throughput/work=%s/who=%s", name, who), r.values()...)
				results[who] = append(results[who], r)
			}
		}
		for _, who := range strings.Split(o.who, ",") {
			fmt.Println(median(results[who]))
		}
	}
	return nil
}
