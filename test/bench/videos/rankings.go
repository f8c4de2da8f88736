package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

const (
	rounds          = 3    // of each timed ranking
	floodRate       = 2500 // requests for different rankings per second
	floodClients    = 1500 // connections; more than can wait, so that the gateway must refuse some
	floodAddresses  = 100
	addressHeader   = "Bench-Address"
	rankingInterval = 250 * time.Millisecond // between two requests for the ranking of the week
)

// measureRankings gives a gateway a year of history, times its rankings, and then floods it with different ones.
func measureRankings(ctx context.Context, o options, p *publisher, run *rig.Run) error {
	g, url, err := run.Serve(ctx, o.gateway, "COUNTER_GATEWAY_ADDR", "COUNTER_GATEWAY_ADDRESS_HEADER="+addressHeader)
	if err != nil {
		return err
	}
	y, err := p.publishYear(ctx, o)
	if err != nil {
		return err
	}
	if err := y.await(ctx, url); err != nil {
		return err
	}
	fmt.Printf("the gateway has read the year after %.0f s\n\n", time.Since(g.Began).Seconds())
	if err := measureCosts(ctx, g, url, y); err != nil {
		return err
	}
	fmt.Printf("\n%-18s %11s   %s\n", "different rankings", "resident MB", program.Columns)
	half := o.rankings / 2
	o.span = max(time.Duration(half)*time.Second/floodRate, time.Second)
	f := &flood{url: url, year: y, statuses: make(map[int]int)}
	// The baseline has as many requests, for a ranking that needs no scan.
	for _, query := range []func() string{func() string { return "window=1min" }, f.different, f.different} {
		clear(f.statuses)
		f.query = query
		if err := measureFlood(ctx, o, p, g, f, half); err != nil {
			return err
		}
	}
	return nil
}

// measureCosts compares the times of rankings that the gateway has not cached.
func measureCosts(ctx context.Context, g *program.Program, url string, y year) error {
	kinds := [...]struct {
		name, prefix string
		days         int
	}{{"30 days", "", 30}, {"a year", "", daysOfYear}, {"a year of a section", "7/", daysOfYear}}
	var times [len(kinds)]program.Times
	before := float64(program.Resident(g.PID())) / 1e6
	if err := program.ForgetPeak(g.PID()); err != nil {
		return err
	}
	for round := range rounds {
		for i, k := range kinds {
			took, err := timeRanking(ctx, url, y.last(k.days, round), k.prefix)
			if err != nil {
				return err
			}
			times[i] = append(times[i], took)
			time.Sleep(9 * took) // so that the next one does not wait for the gateway's budget
		}
	}
	fmt.Printf("%-30s   %s\n", "ranking", program.Columns)
	for i, k := range kinds {
		fmt.Printf("%-30s   %s\n", k.name, times[i].Row())
	}
	ratio := func(a, b int) float64 { return float64(times[a].At(.5)) / float64(times[b].At(.5)) }
	program.PrintLine(os.Stdout, "Rankings/cost",
		program.Value{N: ratio(1, 0), Unit: "year/30d"}, program.Value{N: ratio(2, 1), Unit: "section/year"},
		program.Value{N: before, Unit: "before-MB"}, program.Value{N: float64(program.Peak(g.PID())) / 1e6, Unit: "peak-MB"})
	return nil
}

// measureFlood measures the gateway's usual clients while it is asked for n rankings.
func measureFlood(ctx context.Context, o options, p *publisher, g *program.Program, f *flood, n int) error {
	var others errgroup.Group
	var week program.Times
	others.Go(func() error { return f.send(ctx, n) })
	others.Go(func() (err error) {
		week, err = timeWeeks(ctx, o, p, f)
		return err
	})
	a, err := load(ctx, o, p, g, f.url)
	if err := errors.Join(err, others.Wait()); err != nil {
		return err
	}
	fmt.Printf("%-18d %11.0f   %s  window=7d\n", f.sent, float64(program.Resident(g.PID()))/1e6, week.Row())
	fmt.Printf("%-30s   %s  counts of any video\n", "", a.cold.Row())
	fmt.Printf("%-30s   %s  live events\n", "", a.event.Row())
	fmt.Printf("%-30s   the flood's responses by status: %v\n", "", f.statuses)
	return nil
}

// timeWeeks asks for the ranking of the week again and again, and changes a count so that the cached one is outdated.
func timeWeeks(ctx context.Context, o options, p *publisher, f *flood) (times program.Times, err error) {
	for end := time.Now().Add(o.span); time.Now().Before(end); time.Sleep(rankingInterval) {
		p.client.Produce(ctx, p.final(0, f.year.end, uint64(1+len(times))), nil)
		began := time.Now()
		if _, err := get(ctx, f.url+"/videos/trending?window=7d"); err != nil {
			return nil, err
		}
		times = append(times, time.Since(began))
	}
	return times, nil
}

// flood asks for rankings at a steady rate, from many addresses.
type flood struct {
	url   string
	year  year
	query func() string
	sent  int // different rankings

	mu       sync.Mutex // guards statuses
	statuses map[int]int
}

// send sends n requests, and waits for their responses.
func (f *flood) send(ctx context.Context, n int) error {
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: floodClients}}
	defer client.CloseIdleConnections()
	requests, ctx := errgroup.WithContext(ctx)
	requests.SetLimit(floodClients)
	began := time.Now()
	for i := 0; i < n && ctx.Err() == nil; i++ {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / floodRate)))
		query := f.query()
		requests.Go(func() error { return f.ask(ctx, client, query, i%floodAddresses) })
	}
	return requests.Wait()
}

// different returns a new query. One in a hundred is for all videos, and the others are for a section.
func (f *flood) different() string {
	f.sent++
	query := f.year.last(1+f.sent%daysOfYear, rounds+f.sent)
	if section := f.sent % sections; section > 0 {
		query += fmt.Sprintf("&prefix=%d/", section)
	}
	return query
}

// getFrom sends a request in the name of one of many addresses.
func getFrom(ctx context.Context, client *http.Client, url string, address int) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	req.Header.Set(addressHeader, fmt.Sprint("192.0.2.", address))
	return client.Do(req)
}

func (f *flood) ask(ctx context.Context, client *http.Client, query string, address int) error {
	resp, err := getFrom(ctx, client, f.url+"/videos/trending?"+query, address)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	_, err = io.Copy(io.Discard, resp.Body)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.statuses[resp.StatusCode]++
	return err
}
