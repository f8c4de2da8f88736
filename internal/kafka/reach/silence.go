package reach

import (
	"slices"
	"time"
)

// If a broker fails for everybody, processes notice it at most probeEvery apart. The gap between the first two limits
// is longer than that. So when the first process misses the broker, all others are in doubt.
const (
	DoubtAfter  = time.Second
	MissedAfter = 3 * time.Second
	AwayAfter   = 10 * time.Second
	probeEvery  = time.Second
)

// Silence is counted in steps, not by the clock, so that a pause of this process is not taken for the broker's.
const step = 250 * time.Millisecond

// state is what the probes of a link show. It moves down this list while a probe waits, and an answer resets it.
type state int

const (
	answering state = iota // the last probe was answered, and the present one, if any, is not overdue
	untried                // no probe has been answered yet, and none is overdue
	failing                // an attempt of the present probe has failed
	doubted                // the present probe has waited for DoubtAfter
	missed                 // the present probe has waited for MissedAfter
)

// silence judges a link by its probes. It has no clock and no I/O.
type silence struct {
	heard  bool            // a probe has been answered
	err    error           // of the present probe's last attempt
	waited time.Duration   // for the answer to the present probe
	alone  bool            // another link has answered during the present probe
	trips  []time.Duration // how long the last few probes took
}

func (s *silence) state() state {
	switch {
	case s.beyond(MissedAfter):
		return missed
	case s.beyond(DoubtAfter + s.jitter()):
		return doubted
	case s.err != nil:
		return failing
	case !s.heard:
		return untried
	}
	return answering
}

// lost reports whether further waiting is unlikely to bring an answer.
func (s *silence) lost() bool { return s.err != nil || s.state() == missed }

func (s *silence) answered() {
	const kept = 4
	trips := s.trips
	if s.err == nil { // otherwise the time is that of an outage, and not of a trip
		trips = append(trips[max(len(trips)-kept+1, 0):], s.waited)
	}
	*s = silence{heard: true, trips: trips}
}

// beyond reports whether the silence has lasted for a limit, which is extended for a far or busy broker. The quickest
// recent trip decides that, since a link that loses packets still has some quick trips.
func (s *silence) beyond(limit time.Duration) bool {
	if len(s.trips) > 0 {
		limit += 2 * slices.Min(s.trips)
	}
	return s.waited >= limit
}

// jitter returns how much the recent trips differ. A doubt waits that much longer, or a link that works but is uneven
// would be doubted every few seconds. The bound keeps the gap between the two limits longer than probeEvery.
func (s *silence) jitter() time.Duration {
	if len(s.trips) == 0 {
		return 0
	}
	return min(slices.Max(s.trips)-slices.Min(s.trips), MissedAfter-DoubtAfter-probeEvery-step)
}
