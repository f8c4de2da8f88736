package server

import (
	"log/slog"
	"strings"
	"testing"

	"distributed-counter/gateway/internal/clients"
)

func TestRefusalsAreLoggedOnce(t *testing.T) {
	var log strings.Builder
	r := clients.NewRoster(clients.Limits{Clients: 2, Pending: 2, PerAddress: 1})
	r.Refused = logRefusals(slog.New(slog.NewTextHandler(&log, nil)))
	for _, step := range []struct {
		address string
		lines   int
	}{{"a", 0}, {"a", 1}, {"a", 1}, {"b", 1}, {"c", 2}, {"d", 2}} {
		err := r.Admit(step.address)
		if strings.Count(log.String(), "COUNTER_GATEWAY_CLIENTS") != step.lines {
			t.Fatalf("after %s (%v), want %d lines: %s", step.address, err, step.lines, log.String())
		}
	}
}
