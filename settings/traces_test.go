package settings_test

import (
	"log/slog"
	"testing"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/settings"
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
		tracer, err := s.Tracer(slog.New(slog.DiscardHandler), nil)
		if err != nil {
			t.Fatal(err)
		}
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
