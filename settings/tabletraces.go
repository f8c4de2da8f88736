package settings

import (
	"net/url"
	"strconv"
	"strings"
)

// traceRows returns the settings for tracing. Their names and values follow the OpenTelemetry standard.
func traceRows() []setting {
	return []setting{
		row("OTEL_EXPORTER_OTLP_ENDPOINT", "", kafkaClients, "the OpenTelemetry collector that takes traces, by OTLP over HTTP; without it, no traces are recorded",
			collector(func(s *Settings) *string { return &s.Traces.Endpoint })),
		row("OTEL_EXPORTER_OTLP_HEADERS", "", kafkaClients, "headers for the collector, such as an API key; they are never logged",
			headers(func(s *Settings) *map[string]string { return &s.Traces.Headers })).
			hidden(),
		row("OTEL_SERVICE_NAME", "", kafkaClients, "the name of the program in traces",
			text(func(s *Settings) *string { return &s.Traces.Service }, 255)).
			follows("the name of the program's file, or of the function in AWS", later),
		row("OTEL_TRACES_SAMPLER", "parentbased_traceidratio", kafkaClients, "which traces are recorded: all, none, or the share OTEL_TRACES_SAMPLER_ARG; with a parentbased sampler, a client that sends a traceparent header decides whether its own likes are traced. All programs must use the same sampler",
			oneOf(func(s *Settings, v string) { s.Traces.Sampler = v },
				"always_on", "always_off", "traceidratio", "parentbased_always_on", "parentbased_always_off",
				"parentbased_traceidratio")),
		row("OTEL_TRACES_SAMPLER_ARG", "0.01", kafkaClients, "the share of likes whose traces are recorded",
			share(func(s *Settings) *float64 { return &s.Traces.Share })),
		row("OTEL_SDK_DISABLED", "false", kafkaClients, "with true, no traces are recorded",
			oneOf(func(s *Settings, v string) { s.Traces.Disabled = v == "true" }, "false", "true")),
	}
}

// collector accepts the address of a collector that takes OTLP over HTTP.
// It refuses port 4317, which is for gRPC: requests over HTTP would fail
// there without a helpful error. An address with a password is
// refused, since the address is logged.
func collector(field func(*Settings) *string) kind {
	return kind{
		accepts: "a URL such as http://localhost:4318, without /v1/traces; not port 4317, which is for gRPC",
		set: func(s *Settings, v string) error {
			u, err := url.Parse(v)
			if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Port() == "4317" ||
				u.User != nil || u.RawQuery != "" || u.Fragment != "" || strings.HasSuffix(u.Path, "/v1/traces") {
				return errNotAccepted
			}
			*field(s) = v
			return nil
		},
	}
}

func headers(field func(*Settings) *map[string]string) kind {
	name := header(func(*Settings) *string { return new(string) })
	return kind{
		accepts: "a list such as api-key=abc,x-tenant=likes; in a value, write a comma as %2C and a percent sign as %25",
		set: func(s *Settings, v string) error {
			all := make(map[string]string)
			for _, pair := range split(v, ",") {
				key, value, found := strings.Cut(pair, "=")
				key = strings.TrimSpace(key)
				decoded, err := url.PathUnescape(strings.TrimSpace(value))
				if !found || err != nil || name.set(s, key) != nil || strings.ContainsAny(decoded, "\r\n\x00") {
					return errNotAccepted
				}
				all[key] = decoded
			}
			if len(all) == 0 {
				return errNotAccepted
			}
			*field(s) = all
			return nil
		},
	}
}

func share(field func(*Settings) *float64) kind {
	return kind{
		accepts: "a share from 0 to 1, such as 0.01 for one in a hundred",
		set: func(s *Settings, v string) error {
			f, err := strconv.ParseFloat(v, 64)
			if err != nil || !(f >= 0 && f <= 1) { // also refuses NaN
				return errNotAccepted
			}
			*field(s) = f
			return nil
		},
	}
}
