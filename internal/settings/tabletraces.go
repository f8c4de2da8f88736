package settings

import (
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"
)

// traceRows returns the settings for tracing. Their names and values follow the OpenTelemetry standard.
func traceRows() []Setting {
	return []Setting{
		row("OTEL_EXPORTER_OTLP_ENDPOINT", "", servers, "the OpenTelemetry collector that takes traces, by OTLP over HTTP; without it, no traces are recorded",
			collector(func(s *Settings) *string { return &s.Traces.Endpoint })),
		row("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "", servers, "the whole URL to which traces are sent; it takes precedence over OTEL_EXPORTER_OTLP_ENDPOINT",
			collectorURL(func(s *Settings) *string { return &s.Traces.URL })),
		row("OTEL_EXPORTER_OTLP_HEADERS", "", servers, "headers for the collector, such as an API key; they are never logged",
			headers(func(s *Settings) *map[string]string { return &s.Traces.Headers })).
			hidden(),
		row("OTEL_EXPORTER_OTLP_TRACES_HEADERS", "", servers, "headers that replace those of OTEL_EXPORTER_OTLP_HEADERS",
			headers(func(s *Settings) *map[string]string { return &s.Traces.Headers })).
			hidden(),
		row("OTEL_RESOURCE_ATTRIBUTES", "", servers, "attributes of the process in traces; they may replace host.name and service.instance.id",
			resourceAttributes(func(s *Settings) *map[string]string { return &s.Traces.Resource })),
		row("OTEL_SERVICE_NAME", "", servers, "the name of the program in traces",
			text(func(s *Settings) *string { return &s.Traces.Service }, 255)).
			follows("service.name in OTEL_RESOURCE_ATTRIBUTES, or the name of the program's file, or of the function in AWS", later),
		row("OTEL_TRACES_SAMPLER", "parentbased_traceidratio", servers, "which traces are recorded; with a parentbased sampler, a client's traceparent header decides. All programs must use the same one",
			oneOf(func(s *Settings, v string) { s.Traces.Sampler = v },
				"always_on", "always_off", "traceidratio", "parentbased_always_on", "parentbased_always_off",
				"parentbased_traceidratio")),
		row("OTEL_TRACES_SAMPLER_ARG", "0.01", servers, "the share of likes whose traces are recorded",
			share(func(s *Settings) *float64 { return &s.Traces.Share })),
		row("OTEL_SDK_DISABLED", "false", servers, "with true, no traces are recorded",
			boolean(func(s *Settings) *bool { return &s.Traces.Disabled })),
		row("OTEL_TRACES_EXPORTER", "otlp", servers, "with none, no traces are recorded",
			oneOf(func(s *Settings, v string) { s.Traces.Disabled = s.Traces.Disabled || v == "none" },
				"otlp", "none")),
	}
}

// collector accepts the address of a collector, to which the path for traces is yet to be added.
func collector(field func(*Settings) *string) kind {
	return kind{
		accepts: "a URL such as http://localhost:4318, without /v1/traces; not port 4317, which is for gRPC",
		set: func(s *Settings, v string) error {
			if strings.HasSuffix(v, "/v1/traces") {
				return errNotAccepted
			}
			return collectorURL(field).set(s, v)
		},
	}
}

// collectorURL accepts a URL that takes OTLP over HTTP. It refuses port 4317, which is for gRPC: requests over
// HTTP would fail there without a helpful error. A URL with a password or a query is refused, since it is logged.
func collectorURL(field func(*Settings) *string) kind {
	return kind{
		accepts: "a URL such as http://localhost:4318/v1/traces; not port 4317, which is for gRPC",
		set: func(s *Settings, v string) error {
			u, err := url.Parse(v)
			if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Port() == "4317" ||
				u.User != nil || u.RawQuery != "" || u.Fragment != "" {
				return errNotAccepted
			}
			*field(s) = v
			return nil
		},
	}
}

func headers(field func(*Settings) *map[string]string) kind {
	name := header(func(*Settings) *string { return new(string) })
	return keyValues(field, "api-key=abc,x-tenant=likes", func(key string) bool { return name.set(nil, key) == nil })
}

func resourceAttributes(field func(*Settings) *map[string]string) kind {
	return keyValues(field, "service.namespace=shop,k8s.pod.name=api-1", func(key string) bool {
		return key != "" && utf8.ValidString(key)
	})
}

// keyValues accepts a list of key=value whose keys are legal.
func keyValues(field func(*Settings) *map[string]string, example string, legal func(key string) bool) kind {
	return kind{
		accepts: "a list such as " + example + "; in a value, write a comma as %2C and a percent sign as %25",
		set: func(s *Settings, v string) error {
			all := make(map[string]string)
			for _, pair := range split(v, ",") {
				key, value, found := strings.Cut(pair, "=")
				key = strings.TrimSpace(key)
				decoded, err := url.PathUnescape(strings.TrimSpace(value))
				if !found || err != nil || !legal(key) || strings.ContainsAny(decoded, "\r\n\x00") {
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
