package settings

import (
	"cmp"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/trace"
)

// Traces holds the settings for tracing. Their environment variables have OpenTelemetry's standard names.
type Traces struct {
	Endpoint string            // of the collector; empty: no traces are recorded
	Headers  map[string]string // HTTP headers that are sent to the collector
	Service  string            // the service name; if empty, the name of the Lambda or the executable is used
	Sampler  string
	Share    float64 // the share of traces to record, if the sampler's name ends in traceidratio
	Disabled bool
}

// Tracer returns the tracer of a process, or nil if the settings name no collector or disable traces.
// The caller closes the tracer. The Prometheus registerer may be nil.
func (s *Settings) Tracer(log *slog.Logger, metrics prometheus.Registerer) (*trace.Tracer, error) {
	t := s.Traces
	if t.Endpoint == "" || t.Disabled {
		return nil, nil
	}
	sampler := trace.Sampler{Share: t.Share, FollowParent: strings.HasPrefix(t.Sampler, "parentbased_")}
	switch strings.TrimPrefix(t.Sampler, "parentbased_") {
	case "always_on":
		sampler.Share = 1
	case "always_off":
		sampler.Share = 0
	}
	return trace.New(trace.Config{
		URL: strings.TrimSuffix(t.Endpoint, "/") + "/v1/traces", Headers: t.Headers,
		Service: cmp.Or(t.Service, os.Getenv("AWS_LAMBDA_FUNCTION_NAME"), filepath.Base(os.Args[0])),
		Sampler: sampler, Log: log, Metrics: metrics,
	})
}
