// Command restore measures how long a processor takes to restart, in two cases. In the first, the
// disk is empty, so every store is rebuilt from the changelog. In the second, the processor finds
// the stores of its previous run. `make bench-restore` starts a broker and runs this command.
//
// The processor itself writes the changelog: before the measurements, it counts likes with
// timestamps of an hour ago. Three durations are measured, each from the
// start of the process: until the processor reports ready, until the first COUNT
// partition begins to count, and until the last one does. The last two
// durations are read from the processor's log.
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
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program to measure")
	flag.IntVar(&o.videos, "videos", 1_000_000, "number of videos whose totals are in the stores")
	flag.IntVar(&o.keys, "keys", 0, "if not 0, measure only how fast the idempotency keys of this many likes are read again")
	flag.IntVar(&o.parts, "partitions", 3, "partitions of the ingestion topic and of the repartition topic")
	flag.IntVar(&o.runs, "runs", 3,
		"number of runs; in each, the processor restarts without its stores, then with them")
	o.Main("bench restore", func(ctx context.Context) error { return run(ctx, o) })
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	processor string
	videos    int
	keys      int
	parts     int
	runs      int
}

func run(ctx context.Context, o options) error {
	// The benchmark learns from the processor's log how many records were restored. The processor logs a
	// restore only if it restored more than 10,000 records, so each partition needs well over 10,000 videos.
	const fewest = 20_000
	if flag.NArg() > 0 || o.parts < 1 || o.videos < fewest*o.parts || o.runs < 1 {
		return fmt.Errorf("usage: restore [flags], with -partitions and -runs at least 1, and -videos at least %d per partition; see -h", fewest)
	}
	return measure(ctx, o)
}

func measure(ctx context.Context, o options) (err error) {
	run, err := o.Begin(append(rig.Partitions(o.parts),
		"COUNTER_EVENT_TIME=create", "COUNTER_LOG_FORMAT=json", "LOG_LEVEL=info")...)
	if err != nil {
		return err
	}
	defer run.End(&err)
	c := &counter{o, run}
	if o.keys > 0 {
		return c.measureKeys(ctx)
	}
	if err := c.fill(ctx); err != nil {
		return err
	}
	fmt.Printf("%d videos with totals, %d repartition partitions, one process\n%s\n", o.videos, o.parts, header)
	for range o.runs {
		for _, kept := range []bool{false, true} {
			r, err := c.restart(ctx, kept)
			if err != nil {
				return err
			}
			fmt.Println(r)
			program.PrintLine(os.Stdout, "Restore/store="+r.store(), r.values()...)
		}
	}
	return nil
}

// counter represents a processor and its topics. The benchmark starts and stops the processor repeatedly.
type counter struct {
	options
	*rig.Run
}

// restart starts the processor, and stops it once it is ready. If the argument kept
// is false, restart first deletes the processor's stores.
func (c *counter) restart(ctx context.Context, kept bool) (r result, err error) {
	if !kept {
		if err := os.RemoveAll(c.Data()); err != nil {
			return r, fmt.Errorf("delete the stores: %w", err)
		}
	}
	r, log, err := c.once(ctx)
	r.kept = kept
	if err != nil {
		return r, err
	}
	if err := r.read(log, c.parts); err != nil {
		return r, fmt.Errorf("%w; the processor's log:\n%s", err, log)
	}
	if !kept && r.records < c.videos {
		return r, fmt.Errorf("%d changelog records were restored, expected at least %d", r.records, c.videos)
	}
	return r, nil
}

// once starts the processor, stops it once it is ready, and returns its log.
func (c *counter) once(ctx context.Context) (r result, log []byte, err error) {
	p, err := c.Start(ctx, c.processor)
	if err != nil {
		return r, nil, err
	}
	ready, err := p.Ready(ctx)
	usage, stopped := c.Stop(p)
	if err := errors.Join(err, stopped); err != nil {
		return r, nil, err
	}
	log, err = p.Log()
	return result{began: p.Began, ready: ready.Sub(p.Began), usage: usage}, log, err
}

const header = "store      ready s   first partition s   last partition s    records   records/s per partition   CPU s   peak MB"

// result holds the measurements of one start of the processor.
type result struct {
	kept        bool
	began       time.Time
	ready       time.Duration // from the start of the process until it is ready
	first, last time.Duration // from the start of the process until the first and the last partition begin to count
	records     int           // changelog records applied
	perSecond   float64       // restored records per second in the slowest partition, timed from process start
	usage       program.Usage
}

func (r result) String() string {
	return fmt.Sprintf("%-9s %8.2f %19.2f %18.2f %10d %25.0f %7.2f %9d", r.store(), r.ready.Seconds(), r.first.Seconds(), r.last.Seconds(),
		r.records, r.perSecond, r.usage.CPU.Seconds(), r.usage.Peak>>20)
}

func (r result) store() string {
	if r.kept {
		return "kept"
	}
	return "none"
}

// values returns the measured quantities, for program.PrintLine.
func (r result) values() []program.Value {
	return []program.Value{
		{N: r.ready.Seconds(), Unit: "ready-s"}, {N: r.perSecond, Unit: "records/s"},
		{N: r.usage.CPU.Seconds(), Unit: "cpu-s"}, {N: float64(r.usage.Peak >> 20), Unit: "peak-MB"},
	}
}
