package pipelinetest

import (
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/processor/pipeline"
)

// WatchHealth gives cfg a Health of its own, and returns it.
func WatchHealth(cfg *pipeline.Config) *Health {
	health := new(Health)
	cfg.Health = health
	return health
}

// Metrics returns the counters and gauges of a processor, by name, each summed
// over its labels.
func Metrics(t *testing.T, cfg pipeline.Config) map[string]float64 {
	t.Helper()
	families, err := cfg.Metrics.(*prometheus.Registry).Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := make(map[string]float64)
	for _, f := range families {
		for _, m := range f.Metric {
			values[f.GetName()] += m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
	}
	return values
}

// HeldUp returns how many tasks are held up by a cause.
func HeldUp(t *testing.T, cfg pipeline.Config, stage, cause string) float64 {
	t.Helper()
	families, err := cfg.Metrics.(*prometheus.Registry).Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.Metric {
			if f.GetName() == "likes_held_up_tasks" &&
				m.Label[0].GetValue() == cause && m.Label[1].GetValue() == stage {
				return m.GetGauge().GetValue()
			}
		}
	}
	return 0
}

// WatchWarnings gives cfg a log of warnings and errors only, and returns this log.
func WatchWarnings(cfg *pipeline.Config) *Log {
	log := new(Log)
	cfg.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return log
}
