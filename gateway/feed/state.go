package feed

import (
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/format/pairs"
)

// State describes how fresh counts are. They include every like before AsOf, which is zero until the feed has found
// such an instant. If they are Stale, the Reason says why.
type State = status.State

// Reason is the reason why counts are stale.
type Reason = status.Reason

// These are the reasons.
const (
	KafkaAway      = status.KafkaAway      // Kafka does not answer
	ProcessorsAway = status.ProcessorsAway // likes wait to be counted, or no processor runs
	GatewayBehind  = status.GatewayBehind  // this feed has not read all counts yet
)

// Status returns all that the feed says about itself, as of one moment.
func (f *Feed) Status() status.Status { return f.status.Get() }

// State returns how fresh the counts are now.
func (f *Feed) State() State { return f.status.Get().Counts }

// HistoryState is like [Feed.State], for the history and its sums and rankings. Its AsOf is the end of the last pane
// that they include. After the end of a window with many videos, they lag behind the running counts. They are stale if
// that exceeds a minute.
func (f *Feed) HistoryState() State { return f.status.Get().History }

// Includes reports whether the counts are known to include a viewer's write. It errs only toward false. Ask before
// reading the counts.
func (f *Feed) Includes(r pairs.Receipt) bool { return f.tail.Includes(r) }

// notify passes a change of the status on.
func (f *Feed) notify(before, now *status.Status) {
	switch {
	case f.cfg.Health == nil || now.Unready == before.Unready:
	case now.Unready == "":
		f.cfg.Health.Ready()
	default:
		f.cfg.Health.NotReady(now.Unready)
	}
	if f.cfg.Changed != nil && now.Counts.Reason != before.Counts.Reason {
		f.cfg.Changed()
	}
}
