package task

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/processor/internal/health"
)

// scripted is a stage whose attempts end with the given errors.
type scripted struct {
	Info
	errs  []error
	calls []string
}

func (s *scripted) NewWork(*Task) Work { return s }
func (s *scripted) DiskFull() bool     { return false }
func (s *scripted) Inherit(Work)       {}
func (s *scripted) Started()           { s.calls = append(s.calls, "started") }
func (s *scripted) Promoted()          { s.calls = append(s.calls, "promoted") }
func (s *scripted) Ended()             { s.calls = append(s.calls, "ended") }

func (s *scripted) Attempt(context.Context) (err error) {
	s.calls = append(s.calls, "attempt")
	err, s.errs = s.errs[0], s.errs[1:]
	return err
}

func TestAttemptsRepeatUntilAStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := health.NewMetrics(prometheus.NewRegistry())
		e := &Env{Log: slog.New(slog.DiscardHandler), Metrics: m, Throttle: new(health.Throttle)}
		stop := health.Stopf("no use")
		s := &scripted{errs: []error{errors.New("interrupted"), health.Holdf("held"), stop}}
		one, began := e.NewTask(s, 0, func() {}), time.Now()
		one.TakeOver()
		err := one.Run(t.Context(), func(context.Context) error { s.calls = append(s.calls, "ask"); return nil })
		one.End()
		want := []string{"promoted", "started", "attempt", "ask", "attempt", "ask", "attempt", "ended"}
		if !errors.Is(err, stop) || !slices.Equal(s.calls, want) {
			t.Errorf("got %v after %v, want %v after %v", err, s.calls, stop, want)
		}
		if got, want := time.Since(began), health.MinBackoff+holdPause; got != want {
			t.Errorf("the task paused for %v of fake time, want %v", got, want)
		}
	})
}
