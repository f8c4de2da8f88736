package settings_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/trace"
	"distributed-counter/internal/trace/tracetest"
)

// The samplers behave as OpenTelemetry specifies. Without a collector, no trace is recorded.
func TestTracer(t *testing.T) {
	const endpoint, context = "OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:9", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-"
	// decisions holds whether a trace is recorded in each of three cases: the client sends no trace context, a sampled
	// context, or an unsampled context.
	type decisions struct{ None, Sampled, Unsampled bool }
	for _, tc := range []struct {
		env  []string
		want decisions
	}{
		{nil, decisions{}},
		{[]string{"OTEL_TRACES_SAMPLER=always_on"}, decisions{}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER=always_on", "OTEL_SDK_DISABLED=true"}, decisions{}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER=always_on", "OTEL_TRACES_EXPORTER=none"}, decisions{}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER=always_on"}, decisions{true, true, true}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER=always_off"}, decisions{}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER=traceidratio", "OTEL_TRACES_SAMPLER_ARG=1"}, decisions{true, true, true}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER=traceidratio", "OTEL_TRACES_SAMPLER_ARG=0"}, decisions{}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER=parentbased_always_on"}, decisions{true, true, false}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER=parentbased_always_off"}, decisions{false, true, false}},
		{[]string{endpoint, "OTEL_TRACES_SAMPLER_ARG=1"}, decisions{true, true, false}},
	} {
		s, _, err := settings.Load(tc.env)
		if err != nil {
			t.Fatal(err)
		}
		tracer := s.Tracer(slog.New(slog.DiscardHandler), nil)
		var got decisions
		_, got.None = tracer.Begin("")
		_, got.Sampled = tracer.Begin(context + "01")
		_, got.Unsampled = tracer.Begin(context + "00")
		tracer.Close()
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%q: traces that are recorded (-want +got):\n%s", tc.env, diff)
		}
	}
}

// A value that is meant for other programs causes a warning, and the default applies.
func TestForeignTraceSettings(t *testing.T) {
	defaults, _, _ := settings.Load(nil)
	for _, env := range []string{
		"OTEL_EXPORTER_OTLP_ENDPOINT=localhost:4318", "OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:4317",
		"OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:4318/v1/traces", "OTEL_EXPORTER_OTLP_ENDPOINT=http://user:secret@localhost:4318",
		"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://localhost:4317", "OTEL_EXPORTER_OTLP_HEADERS=secret",
		"OTEL_EXPORTER_OTLP_HEADERS=api-key=secret%0Ab", "OTEL_RESOURCE_ATTRIBUTES=a=b,c", "OTEL_TRACES_EXPORTER=zipkin",
		"OTEL_TRACES_SAMPLER=xray", "OTEL_TRACES_SAMPLER=parentbased_jaeger_remote", "OTEL_TRACES_SAMPLER_ARG=5",
		"OTEL_TRACES_SAMPLER_ARG=NaN", "OTEL_TRACES_SAMPLER_ARG=endpoint=http://localhost:14250", "OTEL_SDK_DISABLED=maybe",
	} {
		got, notes, err := settings.Load([]string{env})
		if diff := cmp.Diff(defaults, got); err != nil || diff != "" {
			t.Errorf("%s: error %v (-want +got):\n%s", env, err, diff)
		}
		if diff := cmp.Diff(settings.Values(nil), settings.Values([]string{env})); diff != "" {
			t.Errorf("%s: values (-want +got):\n%s", env, diff)
		}
		var log bytes.Buffer
		settings.Log(settings.JSONLogger(&log, slog.LevelWarn, nil), notes)
		if name, _, _ := strings.Cut(env, "="); !strings.Contains(log.String(), name) || strings.Contains(log.String(), "secret") {
			t.Errorf("%s: logged %q, want a warning with the name and without the value", env, &log)
		}
	}
	_, notes, err := settings.Load([]string{"OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:4318", "OTEL_EXPORTER_OTLP_PROTOCOL=grpc"})
	if err != nil || len(notes) != 1 || notes[0].Name != "OTEL_EXPORTER_OTLP_PROTOCOL" {
		t.Errorf("a variable that is not read: notes %v, error %v; want a note about it", notes, err)
	}
}

func TestSpansNameTheirProcess(t *testing.T) {
	host, _ := os.Hostname()
	for _, tc := range []struct {
		env       []string
		logStream string
		want      map[string]string
	}{
		{[]string{"OTEL_SERVICE_NAME=api", "OTEL_RESOURCE_ATTRIBUTES=service.name=other, team=a%2Cb"}, "",
			map[string]string{"service.name": "api", "team": "a,b", "host.name": host, "service.instance.id": fmt.Sprint(host, "-", os.Getpid())}},
		{[]string{"OTEL_RESOURCE_ATTRIBUTES=service.name=other,service.instance.id=7"}, "",
			map[string]string{"service.name": "other", "host.name": host, "service.instance.id": "7"}},
		{[]string{"OTEL_SERVICE_NAME=api"}, "stream",
			map[string]string{"service.name": "api", "host.name": host, "service.instance.id": "stream"}},
	} {
		t.Setenv("AWS_LAMBDA_LOG_STREAM_NAME", tc.logStream)
		c := tracetest.New(t)
		s, _, err := settings.Load(append(tc.env,
			"OTEL_EXPORTER_OTLP_ENDPOINT="+c.URL+"/wrong", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT="+c.URL+"/v1/traces",
			"OTEL_EXPORTER_OTLP_HEADERS=api-key=wrong", "OTEL_EXPORTER_OTLP_TRACES_HEADERS=api-key=right"))
		if err != nil {
			t.Fatal(err)
		}
		tracer := s.Tracer(slog.New(slog.DiscardHandler), nil)
		parent, _ := tracer.Begin("")
		tracer.Start(parent, trace.Server, "like").End()
		tracer.Close()
		if diff := cmp.Diff(tc.want, c.Resource()); diff != "" || c.Header().Get("api-key") != "right" {
			t.Errorf("%q: header %v, resource (-want +got):\n%s", tc.env, c.Header(), diff)
		}
	}
}
