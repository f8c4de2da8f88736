package markers

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// nearby bounds how far apart the timestamps of one transaction's records are.
const nearby = 2 * time.Minute

// witness finds out from the records of one partition how a transaction has ended there. With transaction.version 2,
// each transaction of a producer has an epoch of its own, and its markers have the next one, unless an operator
// has written them.
type witness struct {
	producer int64
	epoch    int16
	at       time.Time
	unique   bool // the brokers have transaction.version 2

	next    int64 // the offset that should follow
	whole   bool  // no record is missing where those of the transaction would be
	wrote   bool  // the transaction has a record here
	shared  bool  // transactions share epochs, so a marker may be another transaction's
	outcome Outcome
}

// see takes the next record, and reports whether further ones matter.
func (w *witness) see(r *kgo.Record) bool {
	return w.step(r, r.Attrs.IsControl())
}

func (w *witness) step(r *kgo.Record, marker bool) bool {
	w.whole, w.next = w.whole && r.Offset == w.next, r.Offset+1
	switch ours := r.ProducerID == w.producer; {
	case ours && w.wrote && marker:
		if w.shared = r.ProducerEpoch == w.epoch && !w.unique; !w.shared {
			w.outcome = Aborted
			if string(r.Key) == commitMarker {
				w.outcome = Committed
			}
		}
		return false
	case w.wrote:
	case ours && r.ProducerEpoch == w.epoch+1 && (!marker || string(r.Key) == commitMarker):
		w.outcome = Committed // an abort uses up the next epoch: no producer gets it
		return false
	case ours && r.ProducerEpoch == w.epoch && !marker:
		w.wrote = true
	case ours && r.ProducerEpoch <= w.epoch:
		w.whole = true // the transaction comes later
	case ours, r.Timestamp.After(w.at.Add(nearby)):
		return false
	}
	return true
}

// commitMarker is the key of the control record that commits.
const commitMarker = "\x00\x00\x00\x01"

// verdict returns the outcome, and false if another partition should be asked. If the partition is the task's own and
// never got a record of the transaction, the task's position does not depend on it.
// That counts as an abort only if no offset is missing since an earlier record of the producer: compaction also
// removes committed positions, and a resize replaces the topic.
func (w *witness) verdict(own bool) (Outcome, bool) {
	if own && !w.wrote && w.whole && w.outcome == Unknown {
		return Aborted, true
	}
	return w.outcome, w.outcome != Unknown || own && w.shared
}
