package pipeline

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// If Kafka's answer lacks the last stable offset, the processor still remembers how long a transaction has been
// open.
func TestOpenTransactionOutlastsAMissingAnswer(t *testing.T) {
	at := func(offset int64) kadm.ListedOffsets {
		return kadm.ListedOffsets{"sums": {0: {Topic: "sums", Offset: offset}}}
	}
	var h holdUps
	first := time.Now().Add(time.Hour) // in the future, so that update asks no broker for the owner
	for i, stable := range []kadm.ListedOffsets{at(5), nil, at(5)} {
		h.update(t.Context(), nil, &look{clock: first.Add(time.Duration(i) * time.Second), ends: at(9), stable: stable})
	}
	if since := h.open[topicPartition{"sums", 0}].since; !since.Equal(first) {
		t.Errorf("the transaction is open since %v, want %v", since, first)
	}
}

// A warning about one cause does not keep another cause out of the log.
func TestEachCauseIsLogged(t *testing.T) {
	var r reminders
	if !r.due(causeOther) || !r.due(causeTransaction) {
		t.Error("a new cause is not logged")
	}
	if r.due(causeOther) || r.due(causeTransaction) {
		t.Error("a cause is logged twice")
	}
}
