package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"time"
)

// The case that both curves share.
const (
	basePartitions = 3
	baseRate       = 2000
	baseClients    = 100
)

// series is what is measured with one start of a contestant.
type series struct {
	who        string
	partitions int
	rates      []int // ascending
	clients    int   // streams of a gateway; without any, no gateway runs
	pane       bool  // whether each row waits for a pane
	sustain    bool  // whether to find the sustained rate
	throttle   bool  // whether the broker is short of CPU in each row
	turn       bool  // whether it is one turn of a comparison
}

func (s series) String() string {
	name := fmt.Sprintf("%s-%d-partitions", s.who, s.partitions)
	if s.clients > 0 {
		name += "-gateway"
	}
	if s.throttle {
		name += "-throttled"
	}
	return name
}

// plan returns the series that the flags ask for.
func plan(o options, contestants []string) (all []series) {
	if o.throttle && o.rates == nil {
		o.rates = []int{throttledRate}
	}
	if o.partitions == nil && o.rates == nil {
		return fullPlan(contestants)
	}
	if o.partitions == nil {
		o.partitions = []int{basePartitions}
	}
	if o.rates == nil {
		o.rates = []int{baseRate}
	}
	for _, partitions := range o.partitions {
		for _, who := range contestants {
			s := series{who: who, partitions: partitions, rates: o.rates, pane: o.pane, sustain: o.sustain}
			s.throttle = o.throttle
			if who == ours {
				s.clients = o.clients
			}
			if who == ours && s.sustain {
				s.clients = cmp.Or(s.clients, baseClients)
			}
			all = append(all, s)
		}
	}
	return all
}

func fullPlan(contestants []string) (all []series) {
	for _, s := range []series{
		{partitions: basePartitions, rates: []int{baseRate, 10_000, 20_000, 50_000, 200_000, 400_000}, sustain: true},
		{partitions: basePartitions, rates: []int{50_000, 100_000, 200_000}, clients: baseClients, sustain: true},
		{partitions: 12, rates: []int{baseRate}},
		{partitions: 48, rates: []int{baseRate}},
		{partitions: 96, rates: []int{baseRate, 20_000}},
		{partitions: basePartitions, rates: []int{throttledRate}, throttle: true},
	} {
		for _, who := range contestants {
			own := s
			own.who = who
			own.sustain = s.sustain && (who != ours || s.clients > 0) // ours is sustained only through a gateway
			if who == ours || s.clients == 0 && !s.throttle {
				all = append(all, own)
			}
		}
	}
	return all
}

// measure starts the contestant, and measures the series. With an error, it returns the rows that came before.
func (s series) measure(ctx context.Context, o options) (rows results, err error) {
	run, err := o.Begin(o.settings...)
	if err != nil {
		return nil, err
	}
	defer run.End(&err)
	run.OwnTopics(fmt.Sprintf("live-%d-%d", os.Getpid(), time.Now().Unix()))
	ctx, fail := context.WithCancelCause(ctx)
	t := newTrial(o, s, run, fail)
	defer t.close()
	if err := t.start(ctx); err != nil {
		return nil, err
	}
	fmt.Println(heading)
	return s.climb(func(rate int, awaitPane bool) (row, error) { return t.measure(ctx, rate, awaitPane) })
}

// climb measures rising rates until the contestant is far behind. To find the sustained rate, it then repeats the rates
// that were in time across the end of a ten-minute window, from the highest down, until one of them is in time
// again.
func (s series) climb(measure func(rate int, awaitPane bool) (row, error)) (rows results, _ error) {
	var candidates []int
	for _, rate := range s.rates {
		r, err := measure(rate, s.pane)
		if err != nil {
			return rows, err
		}
		rows = append(rows, r)
		if r.farBehind() {
			fmt.Println("  far behind, so no higher rate is tried")
			break
		}
		if r.inTime() {
			candidates = append(candidates, rate)
		}
	}
	if !s.sustain || s.pane {
		return rows, nil
	}
	for _, rate := range slices.Backward(candidates) {
		r, err := measure(rate, true)
		if err != nil {
			return rows, err
		}
		rows = append(rows, r)
		if r.sustained() {
			break
		}
	}
	return rows, nil
}
