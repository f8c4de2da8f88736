package partition

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/suspect"
	"distributed-counter/likes"
)

// reportSuspect reports a like that was counted, if its producer has probably meant something else.
func (r *partitionRun) reportSuspect(rec *kgo.Record) {
	kind, text := suspect.Check(rec)
	if kind == nil {
		return
	}
	r.Metrics.Suspect.WithLabelValues(kind.Name).Inc()
	if r.suspectLogged.Due(kind.Name) {
		r.Log.Warn("a like is counted as it was written, but probably not as it was meant; at most one of each kind a minute is logged",
			"kind", kind.Name, "text", strconv.QuoteToASCII(text[:min(len(text), likes.MaxVideoID)]),
			"topic", rec.Topic, "offset", rec.Offset, "remedy", kind.Remedy)
	}
}
