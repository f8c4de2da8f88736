//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"distributed-counter/bench/gateway/hostile"
	"distributed-counter/bench/program"
	"distributed-counter/internal/wait"
)

// hostileRun measures the viewers of one gateway before, during and after an
// attack by hostile clients.
type hostileRun struct {
	o       options
	gateway *contestant
	crowd   *crowd
	ledger  *ledger
}

// maxAddedLatency bounds what hostile clients may add to the 99th percentile of the viewers' latency.
const maxAddedLatency = 200 * time.Millisecond

// measureHostile runs the benchmark with hostile clients and prints the results.
// It returns an error if viewers were harmed.
func measureHostile(ctx context.Context, o options) (err error) {
	k, err := startCounter(ctx, o, "ours")
	if err != nil {
		return err
	}
	defer k.stop(&err)
	s := hostileRun{o: o}
	if s.gateway, err = start(ctx, o, "ours", k); err != nil {
		return err
	}
	const phases = 3
	s.ledger = newLedger(o, k, settle+phases*o.span)
	if s.crowd, err = connectViewers(ctx, o, s.gateway.url, s.ledger); err != nil {
		return err
	}
	defer s.crowd.leave()
	time.Sleep(settle)
	if _, err := s.ledger.send(ctx, settle); err != nil { // to warm up
		return err
	}
	fmt.Printf("%d viewers, %d videos, %d likes/s; three phases of %v each\n", o.viewers, o.videos, o.rate, o.span)
	return s.measure(ctx)
}

// measure runs the three phases and prints their results.
func (s *hostileRun) measure(ctx context.Context) error {
	before, err := s.phase(ctx, "before", nil)
	if err != nil {
		return err
	}
	counted, err := s.gateway.ours.Metrics(ctx)
	if err != nil {
		return err
	}
	a, err := startAttacker(ctx, s.o, s.gateway.addr)
	if err != nil {
		return err
	}
	defer func() { _, _ = a.stop() }() // in case an error causes an early return
	time.Sleep(hostile.Gather)
	during, err := s.phase(ctx, "with", a)
	if err != nil {
		return err
	}
	reports, err := a.stop()
	if err != nil {
		return err
	}
	time.Sleep(settle)
	after, err := s.phase(ctx, "after", nil)
	if err != nil {
		return err
	}
	now, err := s.gateway.ours.Metrics(ctx)
	if err != nil {
		return err
	}
	s.crowd.leave()
	fmt.Println(phaseHeader)
	for _, p := range []*phase{before, during, after} {
		p.latencies.Sort()
		fmt.Println(p)
		program.PrintLine(os.Stdout, "Hostile/phase="+p.name,
			program.Value{N: p.at(.5), Unit: "p50-ms"}, program.Value{N: p.at(.99), Unit: "p99-ms"},
			program.Value{N: float64(p.peak >> 20), Unit: "peak-MB"})
	}
	printReports(reports, since(counted, now))
	return judge(before, during, after)
}

// judge returns an error for each phase in which viewers were harmed: they were
// disconnected, missed likes, or saw likes much later than before the attack.
func judge(before, during, after *phase) (err error) {
	for _, p := range []*phase{before, during, after} {
		if p.dropped > 0 || len(p.latencies) != p.likes {
			err = errors.Join(err, fmt.Errorf("%s the attack, %d viewers were dropped, and viewers saw %d of %d likes",
				p.name, p.dropped, len(p.latencies), p.likes))
		}
		if more := p.latencies.At(.99) - before.latencies.At(.99); more > maxAddedLatency {
			err = errors.Join(err, fmt.Errorf("%s the attack, p99 latency was %v higher than before the attack",
				p.name, more))
		}
	}
	return err
}

// phase holds what was measured in one phase.
type phase struct {
	name string
	tally
	likes    int // how many likes the viewers should see in all: (likes sent) × (viewers per video)
	dropped  int // viewers that were disconnected
	took     time.Duration
	cpu      time.Duration // CPU time of the gateway
	attack   time.Duration // CPU time of the hostile clients
	resident int64         // the gateway's resident memory at the end of the phase, in bytes
	peak     int64
	most     sample
}

const phaseHeader = "hostile clients   likes seen  p50 ms  p99 ms  worst ms  dropped  " +
	"resident MB  peak MB  goroutines  clients   CPU cores  attacker cores  TCP MB  orphans"

func (p *phase) String() string {
	per := func(cpu time.Duration) float64 { return cpu.Seconds() / p.took.Seconds() }
	return fmt.Sprintf("%-15s %11.1f%% %7.1f %7.1f %9.1f %8d %12d %8d %11.0f %8.0f %11.2f %15.2f %7.1f %8d", p.name,
		100*float64(len(p.latencies))/float64(p.likes), p.at(.5), p.at(.99), p.at(1), p.dropped,
		p.resident>>20, p.peak>>20, p.most.goroutines, p.most.clients, per(p.cpu), per(p.attack),
		float64(p.most.Bytes)/(1<<20), p.most.Orphans)
}

// phase measures one phase. The attacker is nil if there is no attack.
func (s *hostileRun) phase(ctx context.Context, name string, a *attacker) (*phase, error) {
	p := &phase{name: name}
	pid := s.gateway.pid
	if err := program.ForgetPeak(pid); err != nil {
		return nil, err
	}
	watching, enough := context.WithCancel(ctx)
	defer enough()
	watched := make(chan sample, 1)
	go func() { watched <- s.watch(watching) }()
	s.ledger.begin()
	s.crowd.measuring.Store(&p.tally)
	dropped, cpu, began := s.crowd.dropped.Load(), program.CPU(pid), time.Now()
	attack := a.cpu()
	likes, err := s.ledger.send(ctx, s.o.span)
	if err != nil {
		return nil, err
	}
	time.Sleep(time.Second) // wait for the events that are still in flight
	s.crowd.measuring.Store(nil)
	p.cpu, p.attack, p.took = program.CPU(pid)-cpu, a.cpu()-attack, time.Since(began)
	p.likes, p.dropped = likes*(s.o.viewers/s.o.videos), int(s.crowd.dropped.Load()-dropped)
	p.resident, p.peak = program.Resident(pid), program.Peak(pid)
	enough()
	p.most = <-watched
	return p, nil
}

// sample holds the numbers that [hostileRun.watch] reads every second.
type sample struct {
	goroutines, clients float64
	program.Network
}

// watch takes a sample every second until ctx ends, and returns the maximum of each field.
func (s *hostileRun) watch(ctx context.Context) (most sample) {
	for ctx.Err() == nil {
		if m, err := s.gateway.ours.Metrics(ctx); err == nil {
			most.goroutines = max(most.goroutines, m["go_goroutines"])
			most.clients = max(most.clients, m["likes_gateway_clients"])
		}
		n := program.ReadNetwork()
		most.Bytes, most.Orphans = max(most.Bytes, n.Bytes), max(most.Orphans, n.Orphans)
		wait.Sleep(ctx, time.Second)
	}
	return most
}
