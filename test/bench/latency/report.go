package main

import (
	"fmt"
	"os"
	"time"

	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// report holds the results of a run with the flag -pane.
type report struct {
	c            *crowd
	single, busy *probe.Board
	began, burst time.Time
	sent         time.Duration
	due          time.Time // when the pane was due
}

func (r report) print(o options) error {
	one, five, ten, running := r.c.of(finals[0]), r.c.of(finals[1]), r.c.of(finals[2]), r.c.of(live)
	fmt.Printf("one like for each of %d videos in a pane of %v, sent in %.1f s, in addition to %d likes/s on %d other videos\n",
		o.many, o.pane, r.sent.Seconds(), othersRate, o.videos)
	for _, x := range []struct {
		name string
		rows rows
		due  time.Time
	}{{"the pane", one, r.due}, {"five panes", five, r.due.Add(o.pane)}, {"ten panes", ten, r.due.Add(o.pane)}} {
		first, last := x.rows.first.Sub(x.due).Seconds(), x.rows.last.Sub(x.due).Seconds()
		fmt.Printf("final counts of %-11s %8d, the first %.1f s after they were due, the last %.1f s\n", x.name+":", x.rows.n, first, last)
		program.PrintLine(os.Stdout, "Pane/final="+x.name, program.Value{N: first, Unit: "first-s"},
			program.Value{N: last, Unit: "last-s"})
	}
	fmt.Printf("videos with a running count: %7d, the last %.1f s after the first like was sent\n",
		running.n, running.last.Sub(r.burst).Seconds())
	fmt.Printf("\ntime from sending a like to its running count\n%-54s%s   longest silence ms\n",
		"", program.Columns)
	later := func(a, b time.Time) time.Time {
		if a.After(b) {
			return a
		}
		return b
	}
	for _, phase := range []struct {
		name     string
		from, to time.Time
	}{
		{"before", r.began, r.burst},
		{"while the many likes are sent", r.burst, r.burst.Add(r.sent)},
		{"after the many likes, nothing due", r.burst.Add(r.sent), one.first},
		{"while the pane is published", one.first, one.last},
		{"while five and ten panes are published", later(one.last, five.first), later(five.last, ten.last)},
	} {
		for _, kind := range []struct {
			name  string
			board *probe.Board
		}{{"1 like", r.single}, {fmt.Sprint(busyLikes, " likes at once"), r.busy}} {
			fmt.Printf("%-54s%s %12.0f\n", phase.name+", "+kind.name, kind.board.Between(phase.from, phase.to).Row(),
				float64(r.c.silent(phase.from, phase.to).Milliseconds()))
			program.PrintLine(os.Stdout, "Pane/phase="+phase.name+"/probe="+kind.name,
				kind.board.Between(phase.from, phase.to).Values()...)
		}
	}
	return nil
}
