package server

import (
	"testing"

	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/admin"
)

// A gateway is not ready while it is still reading the counts, or while it is shutting down. A change of the feed's
// state does not make such a gateway ready.
func TestChangesMakeNothingReady(t *testing.T) {
	health := new(admin.Health)
	state := status.State{}
	r := &readiness{health: health.Check("gateway"), state: func() status.State { return state }}
	check := func(when, want string) {
		t.Helper()
		r.stateChanged()
		if got := health.Report().Checks[0].State; got != want {
			t.Errorf("%s: %s, want %s", when, got, want)
		}
	}
	check("at the start", "not ready")
	r.Ready()
	check("once counts are read", "ready")
	r.NotReady("shutting down")
	check("during the shutdown", "not ready")
	state = status.State{Stale: true, Reason: status.KafkaAway}
	check("during the shutdown, with stale counts", "not ready")
}
