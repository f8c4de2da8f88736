// Package stacktest runs the API, a processor and a gateway on the embedded broker, inside a test's process and in
// real time. It is apart from package fleettest so that the tests of processors do not link the other programs.
package stacktest

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"

	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/standalone/stack"
)

// Environ returns variables for free ports and panes of 300 ms, so that several stacks can run at the same time and
// publish final counts soon. They ask for a trial, as `make run` does. The given variables follow, and
// override them.
func Environ(more ...string) []string {
	return slices.Concat([]string{
		"COUNTER_API_ADDR=127.0.0.1:0", "COUNTER_GATEWAY_ADDR=127.0.0.1:0",
		"COUNTER_ADMIN_ADDR=127.0.0.1:0", "COUNTER_KAFKA_ADDR=127.0.0.1:0",
		"COUNTER_PANE=300ms", "COUNTER_GRACE=2s", "COUNTER_API_DEADLINE=1900ms", "COUNTER_IDLE_AFTER=100ms",
		"COUNTER_TRIAL=on",
	}, more)
}

// Settings returns the settings of [Environ] for a data folder.
func Settings(t *testing.T, dir string, more ...string) settings.Settings {
	t.Helper()
	s, _, err := settings.Load(append(Environ("COUNTER_DATA_DIR="+dir), more...))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// InMemory returns the configuration of a stack that keeps its topics and stores in memory. A broker with files syncs
// them before each answer, so use this configuration unless the test is about what the data folder holds.
func InMemory() stack.Config { return stack.Config{MemoryBytes: 256 << 20} }

// Run runs a stack as the main function does. If cfg.Process is nil, Run starts a process with the settings and log.
func Run(ctx context.Context, s settings.Settings, log *slog.Logger, cfg stack.Config) (err error) {
	if cfg.Process == nil {
		if cfg.Process, err = process.Start(s, log); err != nil {
			return err
		}
	}
	return cfg.Process.Run(ctx, func(ctx context.Context) error { return stack.Run(ctx, cfg) })
}

// Start calls [Run] in the background, and waits until the stack is ready. It runs until stop is called or the test
// ends.
func Start(t *testing.T, s settings.Settings, log *slog.Logger, cfg stack.Config) (place stack.Place, stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	places, ended := make(chan stack.Place, 1), make(chan error, 1)
	cfg.Show = func(_ context.Context, p stack.Place) error {
		places <- p
		return nil
	}
	go func() { ended <- Run(ctx, s, log, cfg) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the stack ended with %v, want nil", err)
		}
	})
	t.Cleanup(stop)
	for {
		select {
		case place = <-places:
		case <-place.Ready:
			return place, stop
		case err := <-ended:
			ended <- nil // for stop
			t.Fatalf("the stack ended before it was ready: %v", err)
		}
	}
}
