//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// stage holds the programs that all cases share.
type stage struct {
	options
	run    *rig.Run
	api    string // host and port
	played int    // cases so far; each has videos of its own
}

// startCounting starts the processor and the API. The API has the path prefix that one server's proxy expects.
func (s *stage) startCounting(ctx context.Context, name string) error {
	s.run.OwnTopics(fmt.Sprint("bench-crowd-", os.Getpid(), "-", name))
	if _, err := s.run.Ready(ctx, s.processor); err != nil {
		return err
	}
	_, url, err := s.run.Serve(ctx, s.functions, "COUNTER_API_ADDR", "COUNTER_API_STAGES=api")
	s.api = strings.TrimPrefix(url, "http://")
	return err
}

// play starts the gateway of a case, and the proxy if there is one. It measures the case, and stops both.
func (s *stage) play(ctx context.Context, sc scene, span time.Duration) (r result, err error) {
	path := s.gateway
	if sc.who == before {
		path = s.before
	}
	// All clients share an address.
	gateway, url, err := s.run.Serve(ctx, path, "COUNTER_GATEWAY_ADDR", "COUNTER_GATEWAY_CLIENTS_PER_ADDRESS=0")
	if err != nil {
		return r, err
	}
	defer func() {
		_, stopped := s.run.Stop(gateway)
		err = errors.Join(err, stopped)
	}()
	to := route{api: s.api, gateway: strings.TrimPrefix(url, "http://")}
	measured := servers{gateway: gateway.PID()}
	if s.caddy != "" {
		p, err := startProxy(ctx, s.caddy, s.run.Path("caddy"), to)
		if err != nil {
			return r, err
		}
		defer p.stop()
		to, measured.proxy = p.route, p.Cmd.Process.Pid
	}
	s.played++
	return s.measure(ctx, sc, span, to, measured)
}

// servers holds the ids of the processes that are measured. proxy is 0 if there is none.
type servers struct{ gateway, proxy int }

// measure lets the clients of a case join, sends likes, and checks the totals that the clients end with.
func (s *stage) measure(ctx context.Context, sc scene, span time.Duration, to route, pids servers) (result, error) {
	// The first client or request that fails ends the case, and its error explains all later ones.
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	r := result{scene: sc, tally: new(tally)}
	site := newSite(fmt.Sprint("case", s.played), to, r.tally)
	defer site.client.CloseIdleConnections()
	if err := site.prepare(ctx); err != nil {
		return r, err
	}
	empty := program.Resident(pids.gateway)
	a, err := newAudience(ctx, fail, to)
	if err != nil {
		return r, err
	}
	defer a.leave()
	if err := a.join(ctx, site.followers(sc)); err != nil {
		return r, cmp.Or(context.Cause(ctx), err)
	}

	stopVisits := site.startVisits(ctx, fail, s.rate)
	wait.Sleep(ctx, s.warm)
	began, gatewayCPU, proxyCPU := time.Now(), program.CPU(pids.gateway), program.CPU(pids.proxy)
	r.measuring.Store(true)
	wait.Sleep(ctx, span)
	r.measuring.Store(false)
	r.span = time.Since(began)
	r.gatewayCPU = program.CPU(pids.gateway) - gatewayCPU
	r.gatewayGrowth = program.Resident(pids.gateway) - empty
	r.proxyCPU = program.CPU(pids.proxy) - proxyCPU
	r.proxyPeak = program.Peak(pids.proxy)
	stopVisits()

	err = a.awaitExactTotals(ctx, patience)
	if err == nil {
		err = site.checkTotals(ctx)
	}
	return r, cmp.Or(context.Cause(ctx), err)
}
