package process

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/trace"
	"distributed-counter/internal/wait"
)

// Process is what the parts of a program share.
type Process struct {
	Settings settings.Settings
	Log      *slog.Logger
	Registry *prometheus.Registry
	Health   *admin.Health
	// Kafka holds the options for every Kafka client: the options in the field
	// Observe, and those that [settings.Settings.KafkaOptions] returns.
	Kafka []kgo.Opt
	// Observe holds the options that give a Kafka client metrics and, at the
	// debug level, a log. Clients of an embedded broker need no other options.
	Observe []kgo.Opt
	// Tracer records traces of likes. It is nil if the settings name no
	// collector, or disable traces.
	Tracer *trace.Tracer

	admin    net.Listener
	routes   http.ServeMux
	starting *admin.Check // this check reports "not ready" until Opened is called
}

// Start opens the admin listener and prepares what the parts share. [Process.Run]
// closes the listener. A caller that does not call Run must call [Process.Close].
func Start(s settings.Settings, log *slog.Logger) (*Process, error) {
	kafka, err := s.KafkaOptions()
	if err != nil {
		return nil, err
	}
	listener, err := settings.Listen("COUNTER_ADMIN_ADDR", s.AdminAddr)
	if err != nil {
		return nil, err
	}
	registry := admin.NewRegistry()
	registry.MustRegister(buildInfo())
	observe := clientOptions(log, registry)
	health := new(admin.Health)
	return &Process{
		Settings: s, Log: log, Registry: registry, Health: health,
		Kafka: slices.Concat(observe, kafka), Observe: observe, Tracer: s.Tracer(log, registry),
		admin: listener, starting: health.Check("process"),
	}, nil
}

// AdminAddr returns the address of the admin server, host:port, or "" if the
// process was not started.
func (p *Process) AdminAddr() string {
	if p.admin == nil {
		return ""
	}
	return p.admin.Addr().String()
}

// Handle adds a route to the admin server.
func (p *Process) Handle(pattern string, h http.Handler) { p.routes.Handle(pattern, h) }

// Opened logs the address at which health and metrics are served. From then on, the process is ready
// whenever all its parts are ready. A [Program]'s Run calls Opened once it has added the parts' checks and
// opened everything that can fail. That way, a program that fails to start prints only its error,
// and does not log the address of health and metrics.
func (p *Process) Opened() {
	p.starting.Remove()
	p.Log.Info("serving health checks and metrics", "url", "http://"+p.AdminAddr()+"/metrics")
}

// Close closes what Start has opened. It is needed only if [Process.Run] is not called.
func (p *Process) Close() error {
	p.Tracer.Close()
	return p.admin.Close()
}

// Run calls the function work, and serves health and metrics until that function
// returns. When ctx ends, the process becomes not ready. After COUNTER_DRAIN has
// passed, the function's context ends, too. Run returns the errors of the function
// and of the admin server.
func (p *Process) Run(ctx context.Context, work func(context.Context) error) error {
	// These two contexts keep the values of ctx, but do not end with it.
	working, stopWork := context.WithCancel(context.WithoutCancel(ctx))
	defer stopWork()
	serving, stopServing := context.WithCancel(context.WithoutCancel(ctx))
	served := make(chan error, 1)
	go func() {
		err := admin.Serve(serving, admin.Config{Listener: p.admin, Health: p.Health, Gatherer: p.Registry,
			More: &p.routes})
		if err != nil {
			stopWork() // without health and metrics, the process could not be monitored
		}
		served <- err
	}()
	go func() {
		select {
		case <-ctx.Done():
		case <-working.Done():
			return
		}
		p.Health.Check("process").NotReady("shutting down")
		p.drain(working)
		stopWork()
	}()
	err := work(working)
	p.Tracer.Close()
	stopServing()
	return errors.Join(err, <-served)
}

// drain waits until COUNTER_DRAIN has passed, or until ctx ends.
func (p *Process) drain(ctx context.Context) {
	if p.Settings.Drain <= 0 {
		return
	}
	p.Log.Info("draining: this process will stop after COUNTER_DRAIN, and serves requests until then",
		"for", p.Settings.Drain)
	wait.Sleep(ctx, p.Settings.Drain)
}
