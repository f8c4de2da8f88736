// Command catalog measures what a like costs in a large catalog whose videos are all cold. `make bench-catalog` starts
// a broker and runs it.
//
// For each size, it imports a catalog. For each row, it then restarts the processor, and gives it a backlog in which
// every video is equally likely. Likes a second are timed until the last running count is right. The CPU time and the
// bytes read go on until the last final count of the longest window, so they include all that a like causes. Panes
// last two seconds, to shorten that wait. In the end, an export must have the right total for every video.
//
// Several processors take turns on the same stores, so this measures an upgrade and a rollback:
//
//	make bench-catalog BENCH="-videos 1000000 -likes 5000 -processors OLD,dist/processor,OLD"
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"strconv"
	"strings"

	"distributed-counter/test/bench/internal/rig"
)

// options holds the command's flags.
type options struct {
	*rig.Rig
	sizes, processors, filler, counter string
	likes                              int
	oneServer, pairs, chores, streams  bool
}

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.sizes, "videos", "1000000,10000000", "the sizes of the catalog, one for each run")
	flag.IntVar(&o.likes, "likes", 400_000, "the likes of each row; with fewer, the start of a program weighs more")
	flag.StringVar(&o.processors, "processors", "dist/processor", "the programs to measure, with commas between them")
	flag.StringVar(&o.filler, "fill", "", "the program that writes the stores; by default the first of -processors")
	flag.StringVar(&o.counter, "counter", "dist/counter", "the program that imports and exports")
	flag.BoolVar(&o.oneServer, "one-server", false, "use the memory, the partitions and the intervals of one server")
	flag.BoolVar(&o.pairs, "pairs", false, "give each video a viewer's like, and also measure viewers' likes")
	flag.BoolVar(&o.chores, "chores", false, "also measure a restore from Kafka, the audits, a backup and its restore")
	flag.BoolVar(&o.streams, "streams", false, "also measure Kafka Streams, which keeps only totals")
	o.Main("bench catalog", o.run)
}

func (o *options) run(ctx context.Context) error {
	var sizes []int
	for text := range strings.SplitSeq(o.sizes, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(text))
		if err != nil || n < 1 || o.likes < 1 || flag.NArg() > 0 {
			return errors.New("usage: catalog [flags], with -videos such as 100000,1000000, and -likes at least 1; see -h")
		}
		sizes = append(sizes, n)
	}
	first, _, _ := strings.Cut(o.processors, ",")
	o.filler = cmp.Or(o.filler, first)
	if err := o.Claim(ctx); err != nil {
		return err
	}
	if o.streams {
		if err := rig.BuildJava(ctx, streamsContestant); err != nil {
			return err
		}
	}
	for _, size := range sizes {
		fmt.Printf("\n%d videos\n", size)
		if err := o.measureOurs(ctx, size); err != nil {
			return fmt.Errorf("%d videos: %w", size, err)
		}
		if !o.streams {
			continue
		}
		if err := o.measureStreams(ctx, size); err != nil {
			return fmt.Errorf("%d videos in Kafka Streams: %w", size, err)
		}
	}
	return nil
}

// partitions returns the number of partitions of the ingestion topic and of the repartition topic.
func (o *options) partitions() int {
	if o.oneServer {
		return 1
	}
	return 3
}
