package pipelinetest

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"sync"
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

// Health is a [pipeline.Health] that keeps the last report of each part of the processor.
type Health struct {
	mu  sync.Mutex
	bad map[string]error
}

func (p *Health) Set(part string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bad == nil {
		p.bad = make(map[string]error)
	}
	p.bad[part] = err
}

func (p *Health) Note(part, _ string) { p.Set(part, nil) }

// Of returns why a part is not ready, or "" if the part is ready.
func (p *Health) Of(part string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.bad[part]; err != nil {
		return err.Error()
	}
	return ""
}

// Ready reports whether Kafka, PARTITION and COUNT are ready.
func (p *Health) Ready() bool {
	return p.Of("kafka") == "" && p.Of("partition") == "" && p.Of("count") == ""
}

// String lists the reports, for the message of a failed test.
func (p *Health) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return fmt.Sprint(p.bad)
}

// Log is a log that several goroutines write.
type Log struct {
	mu   sync.Mutex
	text bytes.Buffer
}

// WatchWarnings gives cfg a log of warnings and errors only, and returns this log.
func WatchWarnings(cfg *pipeline.Config) *Log {
	log := new(Log)
	cfg.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return log
}

func (l *Log) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

// All returns the whole log.
func (l *Log) All() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// With counts the lines that contain a text.
func (l *Log) With(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := 0
	for line := range strings.Lines(l.text.String()) {
		if strings.Contains(line, text) {
			n++
		}
	}
	return n
}
