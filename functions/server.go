//go:build !lambda.norpc

package main

import (
	"context"
	"runtime"

	"distributed-counter/functions/api"
	"distributed-counter/functions/internal/contact"
	"distributed-counter/functions/setup"
	"distributed-counter/process"
	"distributed-counter/settings"
)

// serve runs the API as a plain server. It is called when the program does not run in Lambda.
func serve() { process.Main(process.Program{Name: "functions", Run: run}) }

// run serves until ctx ends, and then finishes the requests that have begun.
func run(ctx context.Context, p *process.Process) error {
	process.LimitMemory()
	// The live heap is so small that the collector would scan every connection's stack many times a second. This
	// memory is never touched, but counts as live, and so lets as much garbage collect first.
	ballast := make([]byte, 16<<20)
	defer runtime.KeepAlive(ballast)
	cfg, err := setup.Config(p.Settings, p.Log)
	if err != nil {
		return err
	}
	cfg.Kafka, cfg.Registerer, cfg.Tracer = p.Kafka, p.Registry, p.Tracer
	listener, err := settings.Listen("COUNTER_API_ADDR", p.Settings.APIAddr)
	if err != nil {
		return err
	}
	a, err := api.New(cfg)
	if err != nil {
		_ = listener.Close()
		return err
	}
	defer a.Close()
	go contact.Watch(ctx, a, cfg, p.Health.Check("api"))
	p.Opened()
	p.Log.Info("taking likes", "addr", listener.Addr().String(), "brokers", cfg.Brokers, "topic", cfg.Topic)
	setup.WarnIfOpen(p.Settings, p.Log)
	go warm(ctx, a, p.Log) // ends when ctx does, or when the API is closed
	return a.Serve(ctx, listener)
}
