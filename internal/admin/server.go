package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"distributed-counter/internal/http/respond"
)

// NewRegistry returns a registry with the metrics of the Go runtime and of the
// process. The parts of the process add their own metrics.
func NewRegistry() *prometheus.Registry {
	r := prometheus.NewRegistry()
	r.MustRegister(collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return r
}

// Config configures [Serve]. Every field but More is required.
type Config struct {
	Listener net.Listener // closed by Serve
	Health   *Health
	Gatherer prometheus.Gatherer
	More     *http.ServeMux // the program's own routes, which may be added at any time
}

// writeTimeout bounds the time for an answer. For a profile, package pprof adds the
// time that the profile takes.
const writeTimeout = 2 * time.Minute

// Serve answers requests until ctx ends, and then returns nil. Profiles are always enabled, so that an operator can
// examine a misbehaving process without restarting it first.
func Serve(ctx context.Context, cfg Config) error {
	mux := cmp.Or(cfg.More, http.NewServeMux())
	mux.Handle("/", Handler(cfg.Health, cfg.Gatherer))
	server := &http.Server{
		Handler:           mux,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       5 * time.Second,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    16 << 10,
	}
	// A scrape that has begun gets a second to finish.
	if err := respond.Serve(ctx, server, cfg.Listener, time.Second); err != nil {
		return fmt.Errorf("serve health and metrics: %w", err)
	}
	return nil
}

// Handler serves /livez, /readyz, /metrics and the profiles.
func Handler(health *Health, gatherer prometheus.Gatherer) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) {
		write(w, true, health.Report())
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		report := health.Report()
		write(w, report.Ready, report)
	})
	mux.Handle("GET /metrics", promhttp.HandlerFor(gatherer, promhttp.HandlerOpts{}))
	// Importing pprof also registers these in net/http's default mux, which no program of ours serves.
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return mux
}

// write answers {"ok":…,"checks":[…]}, with status 503 if ok is false. The checks show
// people which part is not ready.
func write(w http.ResponseWriter, ok bool, report Report) {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	if !ok {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(w).Encode(struct {
		OK     bool          `json:"ok"`
		Checks []CheckReport `json:"checks"`
	}{ok, report.Checks})
}
