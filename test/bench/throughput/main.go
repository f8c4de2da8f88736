// Command throughput measures the processor on a real Kafka: how many likes per
// second it counts without error, and how much CPU and memory it needs. `make bench`
// starts a broker and runs this command.
//
// The programs that are compared are called contestants. To keep runs fair, the ingestion topic is
// filled before the measurement begins. The contestants take turns, and all get the same
// likes. Each runs in a process of its own, whose CPU and memory the operating system reports.
// The expected output is computed beforehand, and every row (final count) must agree with it.
// Kafka Streams and Hazelcast Jet are in test/bench/peers/windows.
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

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program to measure")
	flag.StringVar(&o.before, "before", "", "path of an older processor; it is measured if -who includes \"before\"")
	flag.IntVar(&o.likes, "likes", 0,
		"likes per run; 0 selects 2 million, or, if jet or streams takes part, enough to warm a JVM up: "+
			"20 million, 5 million for flat, and the first fifth of them for streams")
	flag.IntVar(&o.processors, "processors", 1,
		"how many of our processors share the partitions; several exclude -kill, -audit and -cpuprofile")
	flag.IntVar(&o.videos, "videos", 0, "number of distinct videos; 0 selects the workload's default")
	flag.DurationVar(&o.span, "span", 30*time.Minute, "event time over which the likes of a run are spread")
	flag.IntVar(&o.runs, "runs", 3, "number of runs of each contestant; the contestants take turns")
	flag.IntVar(&o.warm, "warm", 3, "warm up the broker until so many runs in a row have not made it cheaper")
	flag.BoolVar(&o.onlyWarm, "only-warm", false, "warm up the broker for another benchmark, and exit")
	flag.IntVar(&o.parts, "partitions", 3, "partitions of the ingestion topic and of the repartition topic")
	flag.IntVar(&o.memory, "memory", 4096, "COUNTER_MEMORY_MIB of our processor; the default is large enough not to slow it down")
	flag.StringVar(&o.work, "work", "zipf,viral,flat,keyed", "workloads")
	flag.StringVar(&o.who, "who", "ours,walk,floor",
		"contestants, separated by commas: ours (our processor), streams (Kafka Streams), jet (Hazelcast Jet), "+
			"walk (only reads the likes), floor (only writes the final counts), ceiling (reads, and counts in maps)")
	flag.StringVar(&o.chart, "chart", "", "file for a chart of the results, as SVG")
	flag.StringVar(&o.profile, "cpuprofile", "", "file for a CPU profile of the processor; each run replaces it")
	flag.DurationVar(&o.profiled, "cputime", 10*time.Second, "length of the profile, which starts when the processor is ready")
	flag.StringVar(&o.audit, "audit", "", "path of the command for operators, such as dist/counter; if set, it audits each run of our processor")
	flag.BoolVar(&o.late, "late-retries", false, "in the workload keyed, retries come up to half of the run later")
	flag.BoolVar(&o.kill, "kill", false, "kill our processor once it has summed half of the likes, start it again, and check the running counts too")
	flag.BoolVar(&o.growth, "growth", false, "measure only our processor, with growing numbers of videos and partitions")
	flag.StringVar(&o.ceiling, "ceiling", "", "count the likes of this topic in maps, and exit (used by bench itself)")
	o.Main("bench", func(ctx context.Context) error { return run(ctx, o) })
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	processor string
	before    string
	likes     int
	videos    int
	span      time.Duration
	runs      int
	warm      int
	onlyWarm  bool
	parts     int
	memory    int
	work      string
	who       string
	chart     string
	profile   string
	profiled  time.Duration
	audit     string
	growth    bool
	late      bool
	kill      bool
	ceiling   string

	processors int
	long       bool // the workloads choose their number of likes, for contestants in a JVM
}

func run(ctx context.Context, o options) error {
	if o.ceiling != "" {
		return countInMaps(ctx, o, o.ceiling)
	}
	if o.likes == 0 {
		o.likes, o.long = 2_000_000, slices.ContainsFunc(strings.Split(o.who, ","), isJava)
	}
	if o.processors < 1 || o.processors > 1 && (o.kill || o.audit != "" || o.profile != "") {
		return errors.New("-processors must be at least 1, and exactly 1 with -kill, -audit or -cpuprofile")
	}
	if flag.NArg() > 0 || o.runs < 1 || o.likes < o.parts || o.span < time.Minute {
		return errors.New("usage: throughput [flags], with -runs at least 1, -likes at least -partitions, " +
			"and -span at least 1m; see -h")
	}
	if o.onlyWarm {
		return warmUp(ctx, o)
	}
	if o.growth {
		return measureGrowth(ctx, o)
	}
	return measureAll(ctx, o)
}

func measureAll(ctx context.Context, o options) error {
	contestants := strings.Split(o.who, ",")
	for _, who := range contestants {
		if isJava(who) {
			if err := rig.BuildJava(ctx, who); err != nil {
				return err
			}
		}
	}
	if err := warmUp(ctx, o); err != nil {
		return err
	}
	var standings []standing
	for name := range strings.SplitSeq(o.work, ",") {
		s, err := measureWorkload(ctx, o, name, contestants)
		if err != nil {
			return err
		}
		standings = append(standings, s)
	}
	return draw(standings).Save(o.chart)
}

// measureWorkload lets the contestants take turns, and prints each run, the medians and their ratios.
func measureWorkload(ctx context.Context, o options, name string, contestants []string) (standing, error) {
	w, err := newWorkload(name, o)
	if err != nil {
		return standing{}, err
	}
	fmt.Printf("\n%s: %d likes over %v, %d partitions\n%s\n", w, w.likes, o.span, o.parts, header)
	results := make(map[string][]result)
	for n := range o.runs {
		for _, who := range contestants {
			r, err := measure(ctx, o, w, who, fmt.Sprintf("bench-%s-%d-%d-%s", name, os.Getpid(), n, who))
			if err != nil {
				return standing{}, fmt.Errorf("%s, %s, run %d: %w", name, who, n+1, err)
			}
			fmt.Println(r)
			program.PrintLine(os.Stdout, fmt.Sprintf("Throughput/work=%s/who=%s", name, who), r.values()...)
			results[who] = append(results[who], r)
		}
	}
	s := standing{work: name}
	for _, who := range contestants {
		m := median(results[who])
		s.medians = append(s.medians, m)
		m.who += " ~"
		fmt.Println(m)
	}
	for _, line := range s.ratios() {
		fmt.Println(line)
	}
	return s, nil
}
