package main

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"distributed-counter/internal/process"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest/stacktest"
)

// This is how the program runs on Windows.
func TestLikesAreKeptInMemoryOnlyOnRequest(t *testing.T) {
	for store, starts := range map[string]bool{"": false, "rocksdb": false, "memory": true} {
		p, err := process.Start(stacktest.Settings(t, t.TempDir(), "COUNTER_STORE="+store), slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		started := false
		cfg := stack.Config{Process: p, Show: func(_ context.Context, at stack.Place) error {
			<-at.Ready
			started = true
			stop()
			return nil
		}}
		err = p.Run(ctx, func(ctx context.Context) error { return runInMemory(ctx, cfg) })
		stop()
		if refused := err != nil && strings.Contains(err.Error(), "COUNTER_STORE=memory"); started != starts || refused == starts {
			t.Errorf("COUNTER_STORE=%s: started: %t, with the error %v", store, started, err)
		}
	}
}
