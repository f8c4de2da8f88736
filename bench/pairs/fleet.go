package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"distributed-counter/bench/program"
)

// fleet is the programs of one run.
type fleet struct {
	*options
	folder    string
	key       string // a server key
	env       []string
	running   []*program.Program
	processor *program.Program
}

func newFleet(o *options, run string) (*fleet, error) {
	folder, err := os.MkdirTemp(o.dir, "bench-pairs-")
	if err != nil {
		return nil, fmt.Errorf("make a folder: %w", err)
	}
	key := rand.Text() + rand.Text()
	return &fleet{options: o, folder: folder, key: key, env: []string{
		"MODE=prod", "KAFKA_BROKERS=" + o.broker, "KAFKA_GROUP_ID_FOR_WORKER=" + run,
		"COUNTER_DATA_DIR=" + filepath.Join(folder, "data"),
		"COUNTER_VIEWERS=on", "COUNTER_VIEWERS_SECRET=" + rand.Text() + rand.Text(),
		fmt.Sprint("VIEWER_INTENTS_TOPIC_PARTITIONS=", o.partitions),
		fmt.Sprintf("COUNTER_API_KEYS=bench:%x", sha256.Sum256([]byte(key))),
	}}, nil
}

// start starts a program, which runs until stop is called.
func (f *fleet) start(ctx context.Context, name string, env ...string) (*program.Program, error) {
	p, err := program.Start(ctx, program.Config{
		Path: filepath.Join(f.programs, name), Log: filepath.Join(f.folder, name+".log"),
		Env: slices.Concat(f.env, env),
	})
	if err == nil {
		f.running = append(f.running, p)
	}
	return p, err
}

// serve starts a server whose address is in a setting, and returns its URL once it is ready.
func (f *fleet) serve(ctx context.Context, name, setting string) (string, error) {
	addr, err := program.FreeAddr()
	if err != nil {
		return "", err
	}
	p, err := f.start(ctx, name, setting+"="+addr)
	if err == nil {
		_, err = p.Ready(ctx)
	}
	return "http://" + addr, err
}

func (f *fleet) stop() (err error) {
	for _, p := range slices.Backward(f.running) {
		_, stopped := p.Stop()
		err = errors.Join(err, stopped)
	}
	f.running = nil
	return err
}

func (f *fleet) close() error { return errors.Join(f.stop(), os.RemoveAll(f.folder)) }

const (
	handledMetric = "likes_viewer_intents_total"
	giveUp        = 2 * time.Minute // without any progress
)

// awaitIntents waits until the processor has committed n intents since its start, and returns its metrics.
func (f *fleet) awaitIntents(ctx context.Context, n float64) (map[string]float64, error) {
	for handled, moved, shown := 0.0, time.Now(), time.Now(); ; {
		select {
		case <-time.After(250 * time.Millisecond):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
		metrics, err := f.processor.Metrics(ctx) // fails until the processor listens
		switch now := metrics[handledMetric]; {
		case now >= n:
			return metrics, nil
		case now > handled:
			handled, moved = now, time.Now()
		case time.Since(moved) > giveUp:
			log, _ := f.processor.Log()
			stuck := fmt.Errorf("the processor is stuck at %.0f of %.0f intents:\n%s", handled, n, log)
			return nil, errors.Join(err, stuck)
		}
		if time.Since(shown) >= 20*time.Second {
			fmt.Fprintf(os.Stderr, "%.0f of %.0f intents\n", handled, n)
			shown = time.Now()
		}
	}
}
