package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

// usualLag bounds the lag of a history that has caught up.
const usualLag = 5 * time.Second

// history holds how far a gateway's history lags, as its metrics say.
type history struct {
	last, worst atomic.Int64 // in nanoseconds
}

func (h *history) lags() bool { return time.Duration(h.last.Load()) > usualLag }

// watch asks a gateway once a second, until ctx is done.
func (h *history) watch(ctx context.Context, gateway *program.Program) error {
	for wait.Sleep(ctx, time.Second) {
		metrics, err := gateway.Metrics(ctx)
		if err != nil {
			return fmt.Errorf("read the lag of the history: %w", err)
		}
		lag := int64(metrics["likes_gateway_history_staleness_seconds"] * float64(time.Second))
		h.last.Store(lag)
		h.worst.Store(max(lag, h.worst.Load()))
	}
	return nil
}
