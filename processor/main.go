// Command processor counts the likes in Kafka. Any number of processors can share the
// work. The settings come from the environment; see docs/reference/settings.md.
//
// On SIGINT or SIGTERM it finishes its open transactions, gives its partitions
// back and exits with status 0. If it fails, it prints one line and exits with
// status 1.
package main

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/process"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/rocksdb"
	"distributed-counter/processor/state"
)

func main() { process.Main(process.Program{Name: "processor", Run: run}) }

func run(ctx context.Context, p *process.Process) (err error) {
	dir, err := state.OpenDir(p.Settings.DataDir, pipeline.StoreConfig(p.Settings, rocksdb.Engine()))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	p.Settings.DataDir = dir.Path()
	defer context.AfterFunc(ctx, dir.Interrupt)()
	pipeline.LimitMemory(p.Settings, dir)
	var guard *state.Guard
	if dir.Kind() != state.InMemory {
		guard = pipeline.DiskGuard(p, nil)
	}
	cfg := pipeline.ConfigFrom(p, dir, guard, rocksdb.Engine())
	p.Opened()
	p.Log.Info("processor starts", "member", cfg.Member, "brokers", cfg.Brokers, "group", cfg.Group, "data",
		p.Settings.DataDir)

	parts, ctx := errgroup.WithContext(ctx)
	// The disk is watched until pipeline.Run has closed the last store.
	watching, stopWatching := context.WithCancel(context.WithoutCancel(ctx))
	if guard != nil {
		parts.Go(func() error { guard.Run(watching); return nil })
	}
	parts.Go(func() error {
		defer stopWatching()
		return pipeline.Run(ctx, cfg)
	})
	if err := parts.Wait(); err != nil {
		return err
	}
	p.Log.Info("processor has stopped")
	return nil
}
