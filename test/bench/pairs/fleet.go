package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/test/bench/internal/rig"
)

// fleet is the programs of one run.
type fleet struct {
	*options
	*rig.Run
	key    string // a server key
	secret string // signs tokens
	group  rig.Processors
}

func (f *fleet) path(name string) string { return filepath.Join(f.programs, name) }

const (
	handledMetric = "likes_viewer_intents_total"
	likedMetric   = handledMetric + `{result="liked"}`
	giveUp        = 2 * time.Minute // without any progress
)

// awaitIntents waits until the processors have committed n intents since their start, and returns their metrics.
func (f *fleet) awaitIntents(ctx context.Context, n float64) (map[string]float64, error) {
	for handled, moved, shown := 0.0, time.Now(), time.Now(); ; {
		select {
		case <-time.After(250 * time.Millisecond):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
		metrics, err := f.group.Metrics(ctx)
		switch now := metrics[handledMetric]; {
		case now >= n:
			return metrics, nil
		case now > handled:
			handled, moved = now, time.Now()
		case time.Since(moved) > giveUp:
			log, _ := f.group[0].Log()
			stuck := fmt.Errorf("the processor is stuck at %.0f of %.0f intents:\n%s", handled, n, log)
			return nil, errors.Join(err, stuck)
		}
		if time.Since(shown) >= 20*time.Second {
			fmt.Fprintf(os.Stderr, "%.0f of %.0f intents\n", handled, n)
			shown = time.Now()
		}
	}
}
