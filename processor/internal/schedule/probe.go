package schedule

import (
	"time"

	"distributed-counter/processor/internal/commit"
)

const (
	// tinyTurn is the size, in bytes, up to which sending takes no time to speak of.
	tinyTurn = 2 << 10
	// The time between two probes is probeEvery, doubled until it is probeShare times the overhead.
	probeEvery = 500 * time.Millisecond
	probeShare = 32
)

// prober keeps a [commit.Overhead] current. Full turns cannot tell overhead from a narrow link. So now and then a probe
// comes between them, which is a turn with a single record.
//
// All tasks probe at the same instants, so that a probe seldom waits for the bytes of the others. A slow probe is
// repeated, when the link has drained.
type prober struct {
	overhead commit.Overhead
	due      bool
	lastFull time.Time // when the last full turn ended
}

// fullTurn notes a turn that the limit on its size may have cut short.
func (p *prober) fullTurn(began, ended time.Time) {
	period := probeEvery
	for period < probeShare*p.overhead.Estimate() {
		period *= 2
	}
	if !p.lastFull.IsZero() {
		began = p.lastFull // or else short publications could always fall between two of the instants
	}
	p.lastFull = ended
	p.due = commit.BeatOf(ended, period).After(began)
}

// tinyTurn notes a probe, or another turn that had next to nothing to send.
func (p *prober) tinyTurn(took time.Duration) {
	p.overhead.Observe(took, true)
	p.due = p.due && p.overhead.InDoubt()
}
