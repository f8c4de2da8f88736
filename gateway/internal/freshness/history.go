package freshness

import (
	"time"

	"distributed-counter/gateway/internal/status"
)

const (
	// historyLag is how far the history may lag behind the running counts before it is stale.
	historyLag = time.Minute
	// publishedWithin is how soon after its grace a healthy fleet publishes a pane.
	publishedWithin = 3 * time.Second
)

// historyJudge decides from a series of samples up to which pane the history is complete. It reads no clock.
//
// A pane without likes has no final counts, and a large one takes long, so neither the records nor the time prove that
// a pane is published. COUNT says so in the notes of its offsets. Only where those are missing does the time decide.
type historyJudge struct {
	pane  time.Duration
	read  tracker // by the instants of the samples
	panes tracker // by what COUNT had published before each sample

	published time.Time // as in the last sample
	moved     time.Time // when that last changed
	overdue   bool      // COUNT has stopped publishing
	readUpTo  time.Time // as Status.HistoryRead
	closed    time.Time // the history has all panes before this instant
}

// add evaluates a sample, which the judge of the counts has seen.
func (h *historyJudge) add(s sample, counts *judge) {
	h.read.add(s.at, s.finals, s.kept)
	// The requests of a sample run at the same time, so only the ends of the next one are sure to cover its note.
	h.panes.add(h.published, s.finals, s.kept)
	if !s.published.Equal(h.published) {
		h.published, h.moved = s.published, s.at
	}
	noted := !s.published.IsZero()
	// Either condition alone may only mean that clocks differ.
	h.overdue = noted && s.at.Sub(h.moved) > h.pane+historyLag && s.published.Before(s.due(s.at, h.pane))

	read := earlier(h.read.reached, counts.confirmed)
	if read.IsZero() {
		return
	}
	h.readUpTo = read.Add(-counts.settle())
	closed := s.due(h.readUpTo.Add(-publishedWithin), h.pane)
	if noted {
		closed = earlier(h.panes.reached, paneStart(h.readUpTo, h.pane))
	}
	if closed.After(h.closed) {
		h.closed = closed
	}
}

// state returns the State of the history, given that of the counts.
func (h *historyJudge) state(counts status.State) status.State {
	s := status.State{AsOf: h.closed, Stale: true}
	switch {
	case counts.Stale:
		s.Reason = counts.Reason
	case h.closed.IsZero() || counts.AsOf.Sub(h.readUpTo) > historyLag:
		s.Reason = status.GatewayBehind
	case h.overdue:
		s.Reason = status.ProcessorsAway
	default:
		s.Stale = false
	}
	return s
}
