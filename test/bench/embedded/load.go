package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// count likes each video once, and waits until the programs have done all that follows from it.
func (o *options) count(ctx context.Context, api string, running []*program.Program) error {
	ctx, cancel := context.WithTimeout(ctx, 12*o.pane+10*time.Minute)
	defer cancel()
	g, ctx := errgroup.WithContext(ctx)
	if o.profile != "" && len(running) == 1 {
		g.Go(func() error { return running[0].Profile(ctx, 8*o.pane, o.profile) })
	}
	g.Go(func() error { return o.send(ctx, api) })
	g.Go(func() error { return o.await(ctx, running) })
	return g.Wait()
}

// send sends the likes in full batches, one after the other. It repeats a batch that is not confirmed; the keys make
// that safe.
func (o *options) send(ctx context.Context, api string) error {
	const batch = 500
	random := rand.New(rand.NewPCG(1, 2))
	for first := 0; first < o.videos; first += batch {
		body := []byte(`{"likes":[`)
		for i := first; i < min(first+batch, o.videos); i++ {
			body = fmt.Appendf(body, `{"video":"%016x%016x%04x","key":"%d"},`,
				random.Uint64(), random.Uint64(), random.UintN(1<<16), i)
		}
		body = append(body[:len(body)-1], "]}"...)
		if err := post(ctx, api+"/likes", body); err != nil {
			return fmt.Errorf("send likes: %w", err)
		}
	}
	return nil
}

// post sends a batch, and again each second while the API is unavailable.
func post(ctx context.Context, url string, body []byte) error {
	for {
		err := probe.Send(ctx, http.DefaultClient, http.MethodPost, url, "", body)
		if got, is := errors.AsType[*probe.StatusError](err); !is || got.Status != http.StatusServiceUnavailable {
			return err
		}
		fmt.Fprintln(os.Stderr, "a batch got 503, and is sent again")
		wait.Sleep(ctx, time.Second)
	}
}

// await waits until all final counts are published, the gateway has every video, and the programs have come to rest.
func (o *options) await(ctx context.Context, running []*program.Program) error {
	const (
		every = 2 * time.Second
		rest  = every / 5 // of CPU time
	)
	wantFinals := float64(len(likes.Windows) * o.videos)
	var before time.Duration
	for look := 1; wait.Sleep(ctx, every); look++ {
		var finals, videos float64
		var cpu time.Duration
		for _, p := range running {
			metrics, err := p.Metrics(ctx)
			if err != nil {
				return err
			}
			finals += metrics["likes_final_counts_total"]
			videos += metrics["likes_gateway_videos"]
			cpu += program.CPU(p.PID())
		}
		if finals >= wantFinals && videos >= float64(o.videos) && cpu-before < rest {
			return nil
		}
		if before = cpu; look%5 == 0 {
			fmt.Fprintf(os.Stderr, "%.0f of %.0f final counts; the gateway has %.0f videos\n",
				finals, wantFinals, videos)
		}
	}
	return fmt.Errorf("wait for the counts: %w", context.Cause(ctx))
}
