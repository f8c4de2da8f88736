package tasktest

import (
	"fmt"
	"io"
	"strings"
	"sync"

	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
)

// reports keeps the processor's log and health.
type reports struct {
	health sync.Map  // errors, by part
	out    io.Writer // gets a copy of the log

	mu  sync.Mutex // guards log
	log strings.Builder
}

func (r *reports) Set(part string, err error) { r.health.Store(part, err) }
func (r *reports) Note(part, _ string)        { r.Set(part, nil) }

func (r *reports) Write(line []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.log.Write(line)
	return r.out.Write(line)
}

// Logged returns how often a text is in the log.
func (s *Site) Logged(text string) int {
	s.reports.mu.Lock()
	defer s.reports.mu.Unlock()
	return strings.Count(s.reports.log.String(), text)
}

// Health returns why a part of the processor is not ready, or nil.
func (s *Site) Health(part string) error {
	report, _ := s.reports.health.Load(part)
	err, _ := report.(error)
	return err
}

// Must ends the test if there is an error.
func (s *Site) Must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// Want checks that two values are printed alike, so their types may differ.
func (s *Site) Want(what string, got, want any) {
	s.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		s.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// WantError checks that an error contains a text. Without a text, it checks that there is no error.
func (s *Site) WantError(what string, err error, text string) {
	s.Helper()
	if (err == nil) != (text == "") || !strings.Contains(fmt.Sprint(err), text) {
		s.Errorf("%s: got the error %v, want %q", what, err, text)
	}
}

// Metric returns the sum of a metric's values, over all labels.
func (s *Site) Metric(name string) (sum float64) {
	families, err := s.Metrics.Gather()
	s.Must(err)
	for _, f := range families {
		for _, m := range f.Metric {
			if f.GetName() == name {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetHistogram().GetSampleSum()
			}
		}
	}
	return sum
}

// WantMetric checks a result of [Site.Metric].
func (s *Site) WantMetric(name string, want float64) {
	s.Helper()
	s.Want(name, s.Metric(name), want)
}

// WantGauge checks one of the gauges that show a task's progress.
func (s *Site) WantGauge(t *task.Task, name string, want float64) {
	s.Helper()
	s.Env.Metrics.Tasks.Observe("", "", t.Partition, &t.Progress, new(health.OffsetSnapshot))
	s.WantMetric(name, want)
}

// WantOffset checks the offset that the group would commit for a task.
func (s *Site) WantOffset(t *task.Task, want int64) {
	s.Helper()
	next, _ := t.Progress.Position()
	s.Want("the task's offset", next, want)
}

// WantReleased checks that no fetched record takes memory.
func (s *Site) WantReleased() {
	s.Helper()
	s.Want("bytes of fetches", s.Env.Kafka.Held(), 0)
}
