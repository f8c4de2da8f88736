package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

const (
	clients     = 200
	probeRate   = 50 // timed likes a second, of each kind
	readRate    = 20 // timed reads a second, of each kind
	probeVideos = 2000
	readVideos  = 50

	issuer   = "https://login.example"
	audience = "likes"
)

// site sends a site's requests.
type site struct {
	api, gateway, key string
	secret            []byte
	client            *http.Client
	newcomers         atomic.Uint64

	mu   sync.Mutex // guards next
	next func() uint64
}

func (f *fleet) overHTTP(ctx context.Context) (err error) {
	s := &site{key: f.key, next: workloads["zipf"](rand.New(rand.NewPCG(3, 4))), client: &http.Client{
		Timeout: time.Minute, Transport: &http.Transport{MaxConnsPerHost: clients, MaxIdleConnsPerHost: clients},
	}, secret: []byte(f.secret)}
	var api *program.Program
	if api, s.api, err = f.Serve(ctx, f.path("functions"), "COUNTER_API_ADDR"); err != nil {
		return err
	}
	if err := f.mostLikes(ctx, s, api); err != nil {
		return err
	}
	if _, s.gateway, err = f.Serve(ctx, f.path("gateway"), "COUNTER_GATEWAY_ADDR"); err != nil {
		return err
	}
	return f.latency(ctx, s)
}

func (s *site) video() string {
	s.mu.Lock()
	i := s.next()
	s.mu.Unlock()
	return videoID(i)
}

func (s *site) post(ctx context.Context, video string) error {
	return probe.Send(ctx, s.client, http.MethodPost, s.api+"/videos/"+video+"/likes", "", nil)
}

// put sends the like of a new viewer, so it always counts.
func (s *site) put(ctx context.Context, video string) error {
	viewer := viewerID(viewers + s.newcomers.Add(1))
	return probe.Send(ctx, s.client, http.MethodPut, s.api+"/viewers/"+viewer+"/likes/"+video, s.key, nil)
}

// putWithToken is like put, with an HS256 token that the API has not seen yet.
func (s *site) putWithToken(ctx context.Context, video string) error {
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"iss": issuer, "aud": audience, "exp": time.Now().Add(time.Hour).Unix(),
		"sub": viewerID(viewers + s.newcomers.Add(1)),
	}).SignedString(s.secret)
	if err != nil {
		return err
	}
	return probe.Send(ctx, s.client, http.MethodPut, s.api+"/viewers/me/likes/"+video, token, nil)
}

func (s *site) ids() string {
	ids := make([]string, readVideos)
	for i := range ids {
		ids[i] = s.video()
	}
	return "/likes?ids=" + strings.Join(ids, ",")
}

func (s *site) counts(ctx context.Context, ids string) error {
	return probe.Send(ctx, s.client, http.MethodGet, s.gateway+"/videos"+ids, "", nil)
}

func (s *site) check(ctx context.Context, ids string) error {
	viewer := viewerID(rand.Uint64N(viewers))
	return probe.Send(ctx, s.client, http.MethodGet, s.gateway+"/viewers/"+viewer+ids, s.key, nil)
}

// mostLikes measures how many likes a second pass through the API, until the processor has handled the last one.
// It also measures the API's CPU time for each.
func (f *fleet) mostLikes(ctx context.Context, s *site, api *program.Program) error {
	fmt.Printf("\nover HTTP, with %d clients\n", clients)
	for _, kind := range []struct {
		name string
		like func(context.Context, string) error
	}{{"POST", s.post}, {"PUT", s.put}, {"PUT/token=new", s.putWithToken}} {
		send := func(ctx context.Context, _ int) error { return kind.like(ctx, s.video()) }
		if _, err := probe.ClosedLoop(ctx, clients, f.span/4, send); err != nil { // a warm-up
			return err
		}
		began := time.Now()
		before := program.CPU(api.PID())
		times, err := probe.ClosedLoop(ctx, clients, f.span, send)
		if err != nil {
			return err
		}
		cost := float64((program.CPU(api.PID()) - before).Microseconds()) / float64(len(times))
		if _, err := f.awaitIntents(ctx, float64(f.intents)+float64(s.newcomers.Load())); err != nil {
			return err
		}
		rate := float64(len(times)) / time.Since(began).Seconds()
		fmt.Printf("%-13s %.0f likes/s, %.1f µs of the API's CPU time each\n", kind.name, rate, cost)
		program.PrintLine(os.Stdout, "PairsHTTP/method="+kind.name, program.Value{N: rate, Unit: "likes/s"},
			program.Value{N: cost, Unit: "api-cpu-µs/like"})
	}
	return nil
}
