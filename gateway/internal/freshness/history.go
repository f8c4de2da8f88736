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
// The records do not prove that a pane is published, because a pane without likes has no final counts. Nor does the
// time, because a large pane takes long. So COUNT notes how far it has published in the metadata of its group's
// offsets. Only if these notes are missing does the time decide.
type historyJudge struct {
	pane  time.Duration
	read  tracker // finds the last sample whose final counts the history has all taken
	panes tracker // finds the last note of COUNT whose final counts the history has all taken

	published time.Time // COUNT's note in the last sample
	moved     time.Time // when that last changed
	overdue   bool      // COUNT has stopped publishing
	readUpTo  time.Time // as Status.HistoryRead
	closed    time.Time // the history has all panes before this instant
}

// add evaluates a sample. The judge of the running counts must have seen it first.
func (h *historyJudge) add(s sample, counts *judge) {
	h.read.add(s.at, s.finals, s.kept)
	// A sample asks for COUNT's note and for the end offsets at the same time, so its offsets may be older than its
	// note. Pair them with the note of the sample before, which they are sure to cover.
	h.panes.add(h.published, s.finals, s.kept)
	if !s.published.Equal(h.published) {
		h.published, h.moved = s.published, s.at
	}
	noted := !s.published.IsZero()
	// COUNT is overdue if its note has stood still for long, and is also behind the time. Either sign alone may only
	// mean that clocks differ.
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
