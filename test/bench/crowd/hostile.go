//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/gateway/hostile"
	"distributed-counter/test/bench/program"
)

// maxAddedLatency bounds what hostile clients may add to the 99th percentile of the followers' latency.
const maxAddedLatency = 200 * time.Millisecond

// measureHostile measures the followers before, during and after an attack. It fails if they were harmed: if one was
// disconnected or missed a like, or if likes came much later.
func (s *spread) measureHostile(ctx context.Context) error {
	before, err := s.phase(ctx, "before", nil)
	if err != nil {
		return err
	}
	counted, err := s.server.ours.Metrics(ctx)
	if err != nil {
		return err
	}
	a, err := startAttacker(ctx, s.options, s.server.addr)
	if err != nil {
		return err
	}
	defer func() { _, _ = a.stop() }() // in case an error causes an early return
	wait.Sleep(ctx, hostile.Gather)
	during, err := s.phase(ctx, "with", a)
	if err != nil {
		return err
	}
	reports, err := a.stop()
	if err != nil {
		return err
	}
	wait.Sleep(ctx, settle)
	after, err := s.phase(ctx, "after", nil)
	if err != nil {
		return err
	}
	now, err := s.server.ours.Metrics(ctx)
	if err != nil {
		return err
	}
	fmt.Println(phaseHeader)
	for _, p := range []*phase{before, during, after} {
		fmt.Println(p)
		peak := program.Value{N: float64(p.peak >> 20), Unit: "peak-MB"}
		program.PrintLine(os.Stdout, "Hostile/phase="+p.name, append(p.delays.Values(), peak)...)
	}
	printReports(reports, since(counted, now))
	return errors.Join(during.checkDelay(before), after.checkDelay(before))
}

// phase holds what was measured in one phase.
type phase struct {
	name string
	round
	attack   float64 // cores that the hostile clients have used
	resident int64   // the gateway's resident memory at the end of the phase, in bytes
	peak     int64
	most     sample
}

func (p *phase) checkDelay(before *phase) error {
	if more := p.delays.At(.99) - before.delays.At(.99); more > maxAddedLatency {
		return fmt.Errorf("%s the attack, p99 latency was %v higher than before the attack", p.name, more)
	}
	return nil
}

const phaseHeader = "hostile clients" + program.Columns +
	"  resident MB  peak MB  goroutines  clients   CPU cores  attacker cores  TCP MB  orphans"

func (p *phase) String() string {
	return fmt.Sprintf("%-15s%s %12d %8d %11.0f %8.0f %11.2f %15.2f %7.1f %8d", p.name, p.delays.Row(),
		p.resident>>20, p.peak>>20, p.most.goroutines, p.most.clients, p.cores(), p.attack,
		float64(p.most.Bytes)/(1<<20), p.most.Orphans)
}

// phase measures one phase. The attacker is nil if there is no attack.
func (s *spread) phase(ctx context.Context, name string, a *attacker) (*phase, error) {
	p := &phase{name: name}
	pid := s.server.pid
	if err := program.ForgetPeak(pid); err != nil {
		return nil, err
	}
	watching, enough := context.WithCancel(ctx)
	defer enough()
	watched := make(chan sample, 1)
	go func() { watched <- s.watch(watching) }()
	began, attack := time.Now(), a.cpu()
	var err error
	if p.round, err = s.round(ctx, s.span); err != nil {
		return nil, fmt.Errorf("%s the attack: %w", name, err)
	}
	p.attack = (a.cpu() - attack).Seconds() / time.Since(began).Seconds()
	p.resident, p.peak = program.Resident(pid), program.Peak(pid)
	enough()
	p.most = <-watched
	return p, nil
}

// sample holds the numbers that [spread.watch] reads every second.
type sample struct {
	goroutines, clients float64
	program.Network
}

// watch takes a sample every second until ctx ends, and returns the maximum of each field.
func (s *spread) watch(ctx context.Context) (most sample) {
	for ctx.Err() == nil {
		if m, err := s.server.ours.Metrics(ctx); err == nil {
			most.goroutines = max(most.goroutines, m["go_goroutines"])
			most.clients = max(most.clients, m["likes_gateway_clients"])
		}
		n := program.ReadNetwork()
		most.Bytes, most.Orphans = max(most.Bytes, n.Bytes), max(most.Orphans, n.Orphans)
		wait.Sleep(ctx, time.Second)
	}
	return most
}
