package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/bench/program"
)

const live = "video_likes_live"

// result is what a backlog took, from the start of the processor until the last total was right.
type result struct {
	work                 string
	intents, likes       float64 // an intent that repeats a pair is no like
	took, cpu, brokerCPU time.Duration
	peak                 int64
}

// backlog loads a workload, and has the processor work it off. The processor keeps running.
func (f *fleet) backlog(ctx context.Context, work string) (r result, err error) {
	// A first start creates the topics.
	_, err = f.Ready(ctx, f.path("processor"))
	if err := errors.Join(err, f.StopAll()); err != nil {
		return r, err
	}
	fmt.Fprintf(os.Stderr, "loading %d intents: %s\n", f.intents, work)
	want, err := f.load(ctx, work)
	if err != nil {
		return r, err
	}
	r = result{work: work, intents: float64(f.intents), brokerCPU: -f.BrokerCPU()}
	for _, n := range want {
		r.likes += float64(n)
	}
	if f.processor, err = f.Start(ctx, f.path("processor")); err != nil {
		return r, err
	}
	exact, err := f.awaitTotals(ctx, want, r.likes)
	pid := f.processor.PID()
	r.took, r.cpu, r.peak = exact.Sub(f.processor.Began), program.CPU(pid), program.Peak(pid)
	r.brokerCPU += f.BrokerCPU()
	return r, err
}

// awaitTotals follows the running counts, as a gateway does, and returns when all totals were as wanted.
func (f *fleet) awaitTotals(ctx context.Context, want map[string]int64, likes float64) (time.Time, error) {
	ctx, fail := context.WithCancelCause(ctx)
	var helpers sync.WaitGroup
	defer helpers.Wait()
	defer fail(nil)
	t := totals{want: want, right: map[string]bool{}, exact: make(chan time.Time, 1)}
	helpers.Go(func() { fail(f.Follow(ctx, []string{live}, t.see)) })
	if f.profile != "" {
		if _, err := f.awaitIntents(ctx, 1); err != nil {
			return time.Time{}, err
		}
		if err := f.processor.Profile(ctx, 10*time.Second, f.profile); err != nil {
			return time.Time{}, err
		}
	}
	metrics, err := f.awaitIntents(ctx, float64(f.intents))
	if err != nil {
		return time.Time{}, err
	}
	if got := metrics["likes_viewer_pairs"]; got != likes {
		return time.Time{}, fmt.Errorf("the processor has %.0f pairs, want %.0f", got, likes)
	}
	select {
	case at := <-t.exact:
		return at, nil
	case <-time.After(giveUp):
		return time.Time{}, errors.New("all intents are handled, but some totals stay below their pairs")
	case <-ctx.Done():
		return time.Time{}, context.Cause(ctx)
	}
}

// totals compares running counts with the pairs of each video.
type totals struct {
	want  map[string]int64
	right map[string]bool
	exact chan time.Time // gets the time at which the last total became right
}

func (t totals) see(r *kgo.Record, at time.Time) error {
	var counts struct {
		Total int64 `json:"total"`
	}
	if len(r.Key) != uuidLength { // a record about a partition
		return nil
	}
	if err := json.Unmarshal(r.Value, &counts); err != nil {
		return fmt.Errorf("parse the running count %q: %w", r.Value, err)
	}
	switch want := t.want[string(r.Key)]; {
	case counts.Total > want:
		return fmt.Errorf("the video %s has %d likes, but %d pairs", r.Key, counts.Total, want)
	case counts.Total == want && want > 0 && !t.right[string(r.Key)]:
		if t.right[string(r.Key)] = true; len(t.right) == len(t.want) {
			t.exact <- at
		}
	}
	return nil
}

func (r result) print(peers []peer) {
	seconds := r.took.Seconds()
	cpu, broker := float64(r.cpu.Microseconds())/r.likes, float64(r.brokerCPU.Microseconds())/r.likes
	fmt.Printf("\n%s: %.0f intents, of which %.0f are new likes, in %.1f s; every total equals its pairs\n",
		r.work, r.intents, r.likes, seconds)
	fmt.Printf("%.0f intents/s, %.0f new likes/s; CPU µs per new like: processor %.1f, broker %.1f; peak %d MB\n",
		r.intents/seconds, r.likes/seconds, cpu, broker, r.peak>>20)
	for _, p := range peers {
		if p.work == r.work || workloads[p.work] == nil {
			fmt.Printf("%.2f times the new likes/s of %s (%.2f times by intents)\n",
				r.likes/seconds/p.rate, p.name, r.intents/seconds/p.rate)
		}
	}
	program.PrintLine(os.Stdout, "Pairs/work="+r.work,
		program.Value{N: r.intents / seconds, Unit: "intents/s"}, program.Value{N: r.likes / seconds, Unit: "likes/s"},
		program.Value{N: cpu, Unit: "cpu-µs/like"}, program.Value{N: broker, Unit: "broker-cpu-µs/like"},
		program.Value{N: float64(r.peak >> 20), Unit: "peak-MB"})
}
