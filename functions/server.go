//go:build !lambda.norpc

package main

import (
	"context"
	"errors"
	"runtime"

	"distributed-counter/functions/api"
	"distributed-counter/functions/internal/contact"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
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
	cfg, err := api.ConfigFrom(p.Settings, p.Log)
	if err != nil {
		return err
	}
	cfg.Kafka, cfg.Registerer, cfg.Tracer = p.Kafka, p.Registry, p.Tracer
	if cfg.Auth.Anonymous == auth.Auto && cfg.Viewers.On && !cfg.Viewers.NeedsNoCredentials {
		// There are only server keys. Some such sites take anonymous likes too, so no default is right.
		return errors.New("COUNTER_VIEWERS is on, but anonymous likes would let a viewer like again and again: " +
			"set COUNTER_ANONYMOUS to off, or to single if your site sends such likes too")
	}
	addr, _ := p.Settings.ListenAddrs()
	listener, err := settings.Listen("COUNTER_API_ADDR", addr)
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
	cfg.Auth.WarnIfClosed(cfg.Viewers)
	go warm(ctx, a, p.Log) // ends when ctx does, or when the API is closed
	return a.Serve(ctx, listener)
}
