package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

const (
	readers   = 16
	busyRate  = 5 // likes a second
	viralRate = 100
)

type (
	// scenario measures all sites, and prints the results under a name.
	scenario func(ctx context.Context, name string) error
	// load keeps a site busy, and returns how many requests or page views it has made.
	load func(context.Context, *site) (int, error)
	// request is the nth step of a load.
	request func(s *site, ctx context.Context, n int) error
)

func (b *bench) scenarios() map[string]scenario {
	return map[string]scenario{
		"idle":     b.together(func(ctx context.Context, _ *site) (int, error) { return 0, sleep(ctx, b.quiet) }),
		"rare":     b.together(paced(b.quiet, likeEvery, likeCat)),
		"restart":  b.restart,
		"kept":     b.kept,
		"trickle":  b.together(paced(b.quiet, 10*time.Second, likeCat)),
		"busy":     b.together(paced(b.quiet, time.Second/busyRate, likeAny)),
		"full":     b.inTurn(b.flatOut(writers, likeAny)),
		"viral":    b.inTurn(b.viral),
		"regulars": b.inTurn(b.flatOut(writers, (*site).regularLike)),
		"shown":    b.delays,
		"views":    b.inTurn(paced(b.span, time.Second/time.Duration(max(b.rate, 1)), (*site).view)),
		"totals":   b.inTurn(b.flatOut(readers, (*site).readTotals)),
		"counts":   b.inTurn(b.flatOut(readers, (*site).readCounts)),
		"liked":    b.inTurn(b.flatOut(readers, (*site).readLiked)),
		"stream":   b.streams,
	}
}

func likeCat(s *site, ctx context.Context, _ int) error { return s.newLike(ctx, "cat") }

// viral lets new visitors like one video as fast as they can. It lasts until the total has all their likes, because a
// database has counted a like when it answers, while the counter has only stored it.
func (b *bench) viral(ctx context.Context, s *site) (int, error) {
	likes, err := b.flatOut(writers, likeCat)(ctx, s)
	if err != nil {
		return 0, err
	}
	return likes, s.awaitTotals(ctx, countWithin, "cat")
}

// likeAny likes one of many videos that are on no page.
func likeAny(s *site, ctx context.Context, _ int) error {
	return s.newLike(ctx, video(pages+rand.N(pages), rand.N(buttons)))
}

func sleep(ctx context.Context, d time.Duration) error {
	wait.Sleep(ctx, d)
	return ctx.Err()
}

// paced sends at a fixed interval, whether or not the answers have come.
func paced(span, every time.Duration, send request) load {
	return func(ctx context.Context, s *site) (int, error) {
		var sent errgroup.Group
		sent.SetLimit(writers)
		began, n := time.Now(), max(int(span/every), 1)
		for i := range n {
			sent.Go(func() error { return send(s, ctx, i) })
			wait.Sleep(ctx, time.Until(began.Add(time.Duration(i+1)*every)))
		}
		return n, sent.Wait()
	}
}

func (b *bench) flatOut(clients int, send request) load {
	return func(ctx context.Context, s *site) (int, error) {
		times, err := probe.ClosedLoop(ctx, clients, b.span, func(ctx context.Context, n int) error {
			return send(s, ctx, n)
		})
		return len(times), err
	}
}

// together measures all sites at once, for a load so light that they do not disturb each other.
func (b *bench) together(l load) scenario {
	return func(ctx context.Context, name string) error {
		var all errgroup.Group
		bills := make([]bill, len(b.sites))
		for i, s := range b.sites {
			all.Go(func() (err error) { bills[i], err = s.measure(ctx, l); return err })
		}
		if err := all.Wait(); err != nil {
			return err
		}
		for _, bill := range bills {
			bill.printByTime(name)
		}
		b.draw(name, bills, func(x bill) float64 { return 100 * x.sum.cpu / x.took.Seconds() })
		return nil
	}
}

// inTurn measures one site after the other, in rounds, so that a slow minute of the machine hits all alike.
func (b *bench) inTurn(l load) scenario {
	return func(ctx context.Context, name string) error {
		bills := make([][]bill, len(b.sites))
		for range b.rounds {
			for i, s := range b.sites {
				if err := s.fill(ctx); err != nil {
					return err
				}
				bill, err := s.measure(ctx, l)
				if err != nil {
					return err
				}
				bills[i] = append(bills[i], bill)
			}
		}
		medians := make([]bill, len(bills))
		for i, rounds := range bills {
			slices.SortFunc(rounds, func(x, y bill) int { return cmp.Compare(x.cpuEach(), y.cpuEach()) })
			medians[i] = rounds[len(rounds)/2]
			medians[i].printByRequest(name)
			printRates(rounds)
		}
		b.draw(name, medians, func(x bill) float64 { return 1e6 * x.cpuEach() })
		return b.takeProfiles(ctx, name, l)
	}
}

// takeProfiles profiles the programs of the first site.
func (b *bench) takeProfiles(ctx context.Context, name string, l load) error {
	if b.profile == "" {
		return nil
	}
	var all errgroup.Group
	for _, p := range b.sites[0].parts {
		if file := filepath.Join(b.profile, name+"-"+p.name+".pprof"); p.program != nil {
			all.Go(func() error { return p.program.Profile(ctx, b.span, file) })
		}
	}
	all.Go(func() error { _, err := l(ctx, b.sites[0]); return err })
	return all.Wait()
}

// streams measures the bytes that each kind of stream carries for a viral video, over the time of all rounds.
func (b *bench) streams(ctx context.Context, _ string) error {
	span := b.span * time.Duration(b.rounds)
	for _, s := range b.sites {
		if s.peer {
			continue
		}
		var all errgroup.Group
		for _, path := range []string{"/totals", "/videos/likes"} {
			all.Go(func() error { return s.follow(ctx, path+"/stream", span) })
		}
		all.Go(func() error { _, err := paced(span, time.Second/viralRate, likeCat)(ctx, s); return err })
		if err := all.Wait(); err != nil {
			return err
		}
	}
	return nil
}

func (s *site) follow(ctx context.Context, path string, span time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, span)
	defer cancel()
	resp, err := program.Get(ctx, s.gateway+path+"?ids=cat")
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	n, _ := io.Copy(io.Discard, resp.Body) // the timeout ends it
	if resp.StatusCode != http.StatusOK || ctx.Err() == nil {
		return fmt.Errorf("%s has ended early: %s", path, resp.Status)
	}
	fmt.Printf("%-12s %8.0f bytes/s at %s\n", s.name, float64(n)/span.Seconds(), path)
	return nil
}
