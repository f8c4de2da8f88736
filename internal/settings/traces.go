package settings

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/trace"
)

// Traces holds the settings for tracing. Their environment variables have OpenTelemetry's standard names.
type Traces struct {
	Endpoint string            // of the collector; if it and URL are empty, no traces are recorded
	Headers  map[string]string // HTTP headers that are sent to the collector
	Service  string            // the service name; if empty, the name of the Lambda or the executable is used
	Sampler  string
	Share    float64 // the share of traces to record, if the sampler's name ends in traceidratio
	Disabled bool
	URL      string            // where traces are sent; if empty, to /v1/traces at Endpoint
	Resource map[string]string // attributes that describe the process
}

// url returns where traces are sent, or "" if none are recorded.
func (t Traces) url() string {
	switch {
	case t.Disabled:
		return ""
	case t.URL != "" || t.Endpoint == "":
		return t.URL
	}
	return strings.TrimSuffix(t.Endpoint, "/") + "/v1/traces"
}

// resource returns the attributes that tell this process from others of its service.
func (t Traces) resource() map[string]string {
	host, _ := os.Hostname() // a trace is useful without the name
	all := map[string]string{
		"host.name": host,
		// The instances of a Lambda need not differ in their host's name or their process id.
		"service.instance.id": cmp.Or(os.Getenv("AWS_LAMBDA_LOG_STREAM_NAME"), fmt.Sprint(host, "-", os.Getpid())),
	}
	maps.Copy(all, t.Resource)
	return all
}

// Tracer returns the tracer of a process, or nil if the settings name no collector or disable traces.
// The caller closes the tracer. The Prometheus registerer may be nil.
func (s *Settings) Tracer(log *slog.Logger, metrics prometheus.Registerer) *trace.Tracer {
	t := s.Traces
	if t.url() == "" {
		return nil
	}
	sampler := trace.Sampler{Share: t.Share, FollowParent: strings.HasPrefix(t.Sampler, "parentbased_")}
	switch strings.TrimPrefix(t.Sampler, "parentbased_") {
	case "always_on":
		sampler.Share = 1
	case "always_off":
		sampler.Share = 0
	}
	return trace.New(trace.Config{
		URL: t.url(), Headers: t.Headers, Resource: t.resource(),
		Service: cmp.Or(t.Service, t.Resource["service.name"],
			os.Getenv("AWS_LAMBDA_FUNCTION_NAME"), filepath.Base(os.Args[0])),
		Sampler: sampler, Log: log, Metrics: metrics,
	})
}
