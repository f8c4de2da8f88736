package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

// A machine's speed can change within minutes, so two builds are compared in turns of a minute. Each turn has a new
// fleet, and panes so short that it crosses the end of the longest window.
const (
	comparedRate = 100_000
	turnPane     = 6 * time.Second
	turnWindow   = 10 * turnPane
	turnBefore   = 35 * time.Second // the load begins so long before the window's end
	turnAfter    = 14 * time.Second // and goes on while the window is published
)

// figures are the lines of a comparison. Less is better in all.
var figures = []struct {
	name string
	of   func(row) float64
}{
	{"processor, CPU ns per like", func(r row) float64 { return r.nanoseconds(r.CPU) }},
	{"broker, CPU ns per like", func(r row) float64 { return r.nanoseconds(r.BrokerCPU) }},
	{"gateway, CPU ns per like", func(r row) float64 { return r.nanoseconds(r.Gateway.CPU) }},
	{"all three, CPU ns per like", func(r row) float64 { return r.nanoseconds(r.CPU + r.BrokerCPU + r.Gateway.CPU) }},
	{"p99 in Kafka, ms", func(r row) float64 { return float64(r.All.P99) }},
	{"p99 that the gateway adds, ms", func(r row) float64 { return float64(r.Gateway.All.P99 - r.All.P99) }},
	{"the history's greatest lag, ms", func(r row) float64 { return 1000 * r.Gateway.HistoryLag }},
}

// nanoseconds turns a percentage of a core into the CPU time for one like.
func (r row) nanoseconds(percent float64) float64 { return percent / 100 * 1e9 / r.Sent }

// compare measures the programs in the folder o.before and ours in turns, and prints the medians.
func compare(ctx context.Context, o options) error {
	o.settings = append([]string{"COUNTER_PANE=" + turnPane.String()}, o.settings...)
	o.warm = time.Second // the sweep of a turn does that
	before := o
	before.processor, before.gateway = filepath.Join(o.before, "processor"), filepath.Join(o.before, "gateway")
	before.settings = slices.Concat(o.settings, o.settingsBefore)
	sides := [2]options{before, o}
	s := series{
		who: ours, turn: true, clients: max(o.clients, baseClients),
		partitions: append(o.partitions, basePartitions)[0], rates: append(o.rates, comparedRate)[:1],
	}
	var rows [2]results
	for turn := range 2 * o.turns {
		side := (turn + 1) / 2 % 2 // in the order ABBA, a steady change of the machine's speed favors neither
		fmt.Printf("\nturn %d of %d: %s\n", turn+1, 2*o.turns, [...]string{"before", "ours"}[side])
		measured, err := s.measure(ctx, sides[side])
		if err != nil {
			return err
		}
		rows[side] = append(rows[side], measured...)
	}
	fmt.Printf("\n%-32s %8s %8s %6s\n", fmt.Sprintf("medians of %d turns", o.turns), "before", "ours", "ratio")
	for _, f := range figures {
		was, is := rows[0].median(f.of), rows[1].median(f.of)
		fmt.Printf("%-32s %8.0f %8.0f %6.2f\n", f.name, was, is, is/was)
	}
	return nil
}

func (rs results) median(of func(row) float64) float64 {
	var values []float64
	for _, r := range rs {
		values = append(values, of(r))
	}
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

// measureTurn measures one turn. Its CPU times include the work that was left when the load ended.
func (t *trial) measureTurn(ctx context.Context, rate int) (row, error) {
	end := time.Now().Add(turnBefore).Truncate(turnWindow).Add(turnWindow)
	first := t.readAt(ctx, end.Add(-turnBefore))
	t.history.worst.Store(0)
	t.helpers.Go(func() { t.profile(ctx, t.processor, turnBefore+turnAfter-time.Second, ".pprof") })
	t.helpers.Go(func() { t.profile(ctx, t.gateway, turnBefore+turnAfter-time.Second, "-gateway.pprof") })
	t.sender.sweep(ctx)
	t.sender.send(ctx, rate, end.Add(turnAfter))
	if err := t.drain(ctx); err != nil {
		return row{}, err
	}
	caughtUp := func() (bool, error) { return !t.history.lags(), nil }
	if err := wait.Until(ctx, time.Second/4, longestStall, caughtUp); err != nil {
		return row{}, fmt.Errorf("wait for the history: %w", err)
	}
	last := t.readAt(ctx, time.Now())
	r := t.between(first, last)
	from := first.at.Add(turnPane) // the delays leave out the burst of the sweep
	r.Rate = rate
	r.All = t.ledger.delay(from, last.at, anyVideo)
	r.Gateway.All = t.audience.ledger.delay(from, last.at, anyVideo)
	fmt.Println(r)
	return r, program.ForgetPeak(t.pid)
}
