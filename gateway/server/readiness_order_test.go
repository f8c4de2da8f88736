package server

import (
	"testing"

	"distributed-counter/admin"
	"distributed-counter/gateway/feed"
)

// A change of the feed's state does not make a gateway ready if the gateway has not yet read all counts or is
// shutting down.
func TestChangesMakeNothingReady(t *testing.T) {
	health := new(admin.Health)
	state := feed.State{}
	r := &readiness{health: health.Check("gateway"), state: func() feed.State { return state }}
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
	state = feed.State{Stale: true, Reason: feed.KafkaAway}
	check("during the shutdown, with stale counts", "not ready")
}
