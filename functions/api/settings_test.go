package api

import (
	"log/slog"
	"testing"
	"time"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
)

func TestPatience(t *testing.T) {
	const sec = time.Second
	for _, tc := range []struct{ deadline, grace, want time.Duration }{
		{4 * sec, 5 * sec, 4 * sec},
		{25 * sec, 40 * sec, 25 * sec},
		{25 * sec, 5 * sec, 4 * sec},
		{25 * sec, 25 * sec, 4 * sec},
		{2 * sec, 0, 2 * sec},
	} {
		var s settings.Settings
		s.API.Deadline, s.Grace = tc.deadline, tc.grace
		if got := patience(s); got != tc.want {
			t.Errorf("deadline %s, grace %s: %s, want %s", s.API.Deadline, s.Grace, got, tc.want)
		}
	}
}

func TestCallerChangesTheDeadline(t *testing.T) {
	s, _, err := settings.Load([]string{"KAFKA_BROKERS=" + kafkatest.Start(t).ListenAddrs()[0]})
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := ConfigFrom(s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	for _, deadline := range []time.Duration{0, 10 * time.Millisecond, 2 * time.Second, time.Minute} {
		cfg.Deadline = deadline
		a, err := New(cfg)
		if err != nil {
			t.Fatalf("deadline %s: %v", deadline, err)
		}
		a.Close()
	}
}
