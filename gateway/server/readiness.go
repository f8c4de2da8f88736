package server

import (
	"sync"

	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/status"
)

// Health receives the readiness of the gateway. *admin.Check implements it.
type Health interface {
	feed.Health
	// ReadyWith is like Ready, with a note for operators.
	ReadyWith(note string)
}

// readiness forwards the feed's readiness to a Health, and adds a note while the counts are stale.
// The gateway stays ready even with stale counts: the other replicas then nearly always have stale counts too,
// and a restart would not help. readiness implements feed.Health.
type readiness struct {
	health Health
	state  func() status.State // may lock the feed: the feed never holds its lock while it calls a readiness method

	mu    sync.Mutex // guards ready, and orders the calls to health
	ready bool
}

// Ready reports that the gateway is ready, and adds a note if its counts are stale.
func (r *readiness) Ready() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ready = true
	r.report()
}

// NotReady reports that the gateway is not ready. This lasts until the next call of Ready.
func (r *readiness) NotReady(reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ready = false
	r.health.NotReady(reason)
}

// stateChanged adds, changes or removes the note. It does nothing while the gateway is not ready.
func (r *readiness) stateChanged() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ready {
		r.report()
	}
}

// report notifies r.health that the gateway is ready. The caller holds mu.
func (r *readiness) report() {
	if s := r.state(); s.Stale {
		r.health.ReadyWith("counts are stale: " + staleNotes[s.Reason])
		return
	}
	r.health.Ready()
}

// staleNotes explain why counts are stale.
var staleNotes = map[status.Reason]string{
	status.KafkaAway:      "Kafka does not answer",
	status.ProcessorsAway: "processors are stopped or have fallen behind; run counter status",
	status.GatewayBehind:  "this gateway has not yet read all counts",
}
