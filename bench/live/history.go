package main

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"distributed-counter/internal/wait"
)

// usualLag bounds the age of as_of in a history that has caught up.
const usualLag = 5 * time.Second

// history holds how far a gateway's history lags, as its answers say.
type history struct {
	last, worst atomic.Int64 // in nanoseconds
}

func (h *history) lags() bool { return time.Duration(h.last.Load()) > usualLag }

// watch asks a gateway once a second, until ctx is done.
func (h *history) watch(ctx context.Context, gateway string) error {
	for wait.Sleep(ctx, time.Second) {
		req, err := http.NewRequestWithContext(ctx, http.MethodHead, gateway+"/likes/history", nil)
		if err != nil {
			return err
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return fmt.Errorf("read the history: %w", err)
		}
		_ = resp.Body.Close()
		asOf, err := time.Parse(time.RFC3339, resp.Header.Get("Counts-As-Of"))
		if err != nil {
			continue // the gateway has no history, or no as_of yet
		}
		lag := int64(time.Since(asOf))
		h.last.Store(lag)
		h.worst.Store(max(lag, h.worst.Load()))
	}
	return nil
}
