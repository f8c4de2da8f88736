package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
	"distributed-counter/test/bench/program"
)

const live = "video_likes_live"

// mark holds how far a run has come at one time.
type mark struct {
	at             time.Time
	intents, likes float64 // an intent that repeats a pair is no like
	cpu, brokerCPU time.Duration
}

func (f *fleet) mark(intents, likes float64) mark {
	return mark{time.Now(), intents, likes, f.group.CPU(), f.BrokerCPU()}
}

// result is what a part of a backlog took, until the last total was right.
type result struct {
	intents, likes       float64
	took, cpu, brokerCPU time.Duration
	peak                 int64
}

func (f *fleet) between(a, b mark) result {
	return result{
		intents: b.intents - a.intents, likes: b.likes - a.likes,
		took: b.at.Sub(a.at), cpu: b.cpu - a.cpu, brokerCPU: b.brokerCPU - a.brokerCPU, peak: f.group.Peak(),
	}
}

// backlog loads a workload, and has the processors work it off. They keep running.
func (f *fleet) backlog(ctx context.Context, work string) (whole, tenth result, err error) {
	f.group, err = f.Share(ctx, f.path("processor"), f.processors, map[string]int{"viewer": f.partitions})
	if err != nil {
		return whole, tenth, err
	}
	fmt.Fprintf(os.Stderr, "loading %d intents: %s\n", f.intents, work)
	var want map[string]int64
	var began mark
	err = f.Hold(ctx, pairs.DefaultIntents, f.partitions, func() (err error) {
		want, err = f.load(ctx, work)
		began = f.mark(0, 0)
		return err
	})
	if err != nil {
		return whole, tenth, err
	}
	late, exact, err := f.awaitTotals(ctx, want)
	return f.between(began, exact), f.between(late, exact), err
}

// awaitTotals follows the running counts, as a gateway does. It returns the marks at which nine tenths of the intents
// were handled, and at which all totals were as wanted.
func (f *fleet) awaitTotals(ctx context.Context, want map[string]int64) (late, exact mark, _ error) {
	defer debug.SetGCPercent(debug.SetGCPercent(1000)) // this reader shares the cores with what it measures
	ctx, fail := context.WithCancelCause(ctx)
	var helpers sync.WaitGroup
	defer helpers.Wait()
	defer fail(nil)
	likes, ended := 0.0, make(chan mark, 1)
	for _, n := range want {
		likes += float64(n)
	}
	t := totals{want: want, right: map[string]bool{}, exact: func() { ended <- f.mark(float64(f.intents), likes) }}
	helpers.Go(func() { fail(f.Follow(ctx, []string{live}, t.see)) })
	metrics, err := f.awaitIntents(ctx, float64(f.nineTenths()))
	if err != nil {
		return late, exact, err
	}
	late = f.mark(metrics[handledMetric], metrics[likedMetric])
	if f.profile != "" {
		if err := f.group[0].Profile(ctx, 10*time.Second, f.profile); err != nil {
			return late, exact, err
		}
	}
	if metrics, err = f.awaitIntents(ctx, float64(f.intents)); err != nil {
		return late, exact, err
	}
	if got := metrics["likes_viewer_pairs"]; got != likes {
		return late, exact, fmt.Errorf("the processors have %.0f pairs, want %.0f", got, likes)
	}
	select {
	case exact = <-ended:
		return late, exact, nil
	case <-time.After(giveUp):
		return late, exact, errors.New("all intents are handled, but some totals stay below their pairs")
	case <-ctx.Done():
		return late, exact, context.Cause(ctx)
	}
}

// totals compares running counts with the pairs of each video.
type totals struct {
	want  map[string]int64
	right map[string]bool
	exact func() // is called when the last total has become right

	decoder likes.Decoder
}

func (t *totals) see(r *kgo.Record, _ time.Time) error {
	if len(r.Key) != uuidLength { // a record about a partition
		return nil
	}
	counts, err := t.decoder.RunningCounts(r.Value)
	if err != nil {
		return fmt.Errorf("parse the running count %q: %w", r.Value, err)
	}
	switch want := t.want[string(r.Key)]; {
	case counts.Total > want:
		return fmt.Errorf("the video %s has %d likes, but %d pairs", r.Key, counts.Total, want)
	case counts.Total == want && want > 0 && !t.right[string(r.Key)]:
		if t.right[string(r.Key)] = true; len(t.right) == len(t.want) {
			t.exact()
		}
	}
	return nil
}

func (r result) print(title, benchmark string) {
	seconds := r.took.Seconds()
	cpu, broker := float64(r.cpu.Microseconds())/r.likes, float64(r.brokerCPU.Microseconds())/r.likes
	fmt.Printf("%s: %.0f intents, of which %.0f are new likes, in %.1f s\n", title, r.intents, r.likes, seconds)
	fmt.Printf("%.0f intents/s, %.0f new likes/s; CPU µs per new like: processor %.1f, broker %.1f; peak %d MB\n",
		r.intents/seconds, r.likes/seconds, cpu, broker, r.peak>>20)
	program.PrintLine(os.Stdout, benchmark,
		program.Value{N: r.intents / seconds, Unit: "intents/s"}, program.Value{N: r.likes / seconds, Unit: "likes/s"},
		program.Value{N: cpu, Unit: "cpu-µs/like"}, program.Value{N: broker, Unit: "broker-cpu-µs/like"},
		program.Value{N: float64(r.peak >> 20), Unit: "peak-MB"})
}

func (r result) compare(work string, peers []peer) {
	for _, p := range peers {
		if p.work == work || workloads[p.work] == nil {
			fmt.Printf("%.2f times the new likes/s of %s\n", r.likes/r.took.Seconds()/p.rate, p.name)
		}
	}
}
