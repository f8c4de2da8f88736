// Package probe generates load for benchmarks, also over HTTP, and times likes until they appear in a running count.
package probe

import (
	"context"
	"sync"
	"time"

	"distributed-counter/test/bench/program"
)

// Pace calls a function at the given rate per second until ctx is done. If the
// calls fall behind that rate, Pace makes them without a pause until they have caught up.
func Pace(ctx context.Context, rate int, do func()) {
	const rest = time.Millisecond
	began := time.Now()
	for done := 0; ctx.Err() == nil; {
		if done >= int(time.Since(began).Seconds()*float64(rate)) {
			time.Sleep(rest)
			continue
		}
		done++
		do()
	}
}

// ClosedLoop runs clients that send one like after another for the given duration, and
// returns how long each like took. The first error stops all clients.
// The nth like is sent by client n modulo clients.
func ClosedLoop(
	ctx context.Context, clients int, while time.Duration, send func(context.Context, int) error,
) (program.Times, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	end := time.Now().Add(while)
	took := make([]program.Times, clients)
	var all sync.WaitGroup
	for c := range clients {
		all.Go(func() {
			for n := c; ; n += clients {
				began := time.Now()
				if !began.Before(end) || ctx.Err() != nil {
					return
				}
				if err := send(ctx, n); err != nil {
					cancel(err)
					return
				}
				took[c] = append(took[c], time.Since(began))
			}
		})
	}
	all.Wait()
	var merged program.Times
	for _, t := range took {
		merged = append(merged, t...)
	}
	return merged, context.Cause(ctx)
}
