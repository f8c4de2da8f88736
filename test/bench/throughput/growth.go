package main

import (
	"context"
	"fmt"
	"os"

	"distributed-counter/test/bench/program"
)

// size is one combination of videos and partitions that -growth measures.
type size struct{ videos, parts int }

// sizes returns the sizes to measure. First the number of videos grows, and the flag -partitions sets the number of
// partitions. Then the number of partitions grows, with 100,000 videos. In the last size, both numbers are large.
func sizes(o options) []size {
	return []size{
		{10_000, o.parts}, {100_000, o.parts}, {1_000_000, o.parts}, {10_000_000, o.parts},
		{100_000, 12}, {100_000, 48}, {10_000_000, 48},
	}
}

const growthHeader = "   videos   liked   partitions   rows per like   likes/s   CPU s per million   broker CPU   CPU µs per row   peak MB"

// measureGrowth measures our processor with the zipf workload at each size, and
// prints a line for each. The lines show whether the cost of a like depends only on the
// number of final counts (rows) per like, or also on the number of videos or partitions.
func measureGrowth(ctx context.Context, o options) error {
	o.work, o.long = "zipf", false
	if err := warmUp(ctx, o); err != nil {
		return err
	}
	fmt.Printf("zipf (s = 1.1), %d likes over %v, the median of %d runs\n%s\n", o.likes, o.span, o.runs, growthHeader)
	for _, s := range sizes(o) {
		sized := o
		sized.videos, sized.parts = s.videos, s.parts
		w, err := newWorkload("zipf", sized)
		if err != nil {
			return err
		}
		var runs []result
		for n := range o.runs {
			run := fmt.Sprintf("bench-growth-%d-%d-%d-%d", os.Getpid(), s.videos, s.parts, n)
			r, err := measure(ctx, sized, w, "ours", run)
			if err != nil {
				return fmt.Errorf("%d videos, %d partitions: %w", s.videos, s.parts, err)
			}
			program.PrintLine(os.Stdout, fmt.Sprintf("Growth/videos=%d/partitions=%d", s.videos, s.parts),
				r.values()...)
			runs = append(runs, r)
		}
		m := median(runs)
		million, rows := float64(m.likes)/1e6, float64(w.expected().rows)
		fmt.Printf("%9d %7d %12d %15.2f %9.0f %19.2f %12.2f %16.2f %9d\n", s.videos, w.liked(), s.parts,
			rows/float64(m.likes), float64(m.likes)/m.took.Seconds(), m.cpu.Seconds()/million,
			m.brokerCPU.Seconds()/million, m.cpu.Seconds()*1e6/rows, m.rss>>20)
	}
	return nil
}

// liked returns the number of videos that have a like.
func (w *workload) liked() int {
	next := w.pick(newRandom())
	seen := make(map[int]struct{})
	for range w.likes {
		seen[next()] = struct{}{}
	}
	return len(seen)
}
