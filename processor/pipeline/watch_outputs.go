package pipeline

import (
	"context"
	"time"
)

// outputsInterval is the time between two checks of the topics of final and running counts.
const outputsInterval = 3 * time.Second

// watchOutputs looks for a transaction that another program has left open in a topic of
// final or running counts. Tasks can still write there. But readers of committed records
// get none of the new counts, so watchOutputs reports the transaction.
func (w *worker) watchOutputs(ctx context.Context) {
	var h holdUps
	var logged reminders // by topic
	topics := append([]string{w.cfg.Topics.Live}, w.cfg.Topics.Aggregations[:]...)
	for sleep(ctx, outputsInterval) {
		ask, cancel := context.WithTimeout(ctx, requestTimeout)
		l, err := w.lookAt(ask, topics...)
		cancel()
		if err != nil {
			continue // the method watch reports an outage, and tasks report what they cannot write
		}
		h.update(ctx, w.admin, &l)
		var found *holdUp
		for at, txn := range h.open {
			if time.Since(txn.since) < lateAfter {
				continue
			}
			if found == nil || txn.text < found.text { // if several are open, always report the same one
				found = &holdUp{causeTransaction, txn.text}
			}
			if logged.due(at.topic) {
				w.cfg.Log.Warn("readers get no new counts, because a transaction is still open in an output topic",
					"cause", causeTransaction, "err", txn.text)
			}
		}
		if w.hidden.Store(found); found == nil {
			logged = nil
		}
	}
}
