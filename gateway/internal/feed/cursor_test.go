package feed

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kafka/kclient"
)

// Sparing the history a new tombstone would leave an erased video in it.
func TestOnlyRecordsFromBeforeABackfillSpareTheHistory(t *testing.T) {
	const newest = 1000
	for name, tc := range map[string]struct {
		topicID    string
		offset, ms int64
		spares     bool
	}{
		"a record that is read again":        {"first", 4, newest, true},
		"the next one, from a slow clock":    {"first", 5, newest - 1, false},
		"one in the place of a lost record":  {"first", 4, newest + 1, false},
		"one in a topic that has been reset": {"second", 4, newest, false},
	} {
		c := cursor{layout: resume.Layout{"t": {ID: "first"}}, next: kclient.Offsets{kclient.PartitionIn("t", 0): 5}, newest: newest}
		c.markBackfill()
		c.layout = resume.Layout{"t": {ID: tc.topicID}}
		r := &kgo.Record{Topic: "t", Offset: tc.offset, Timestamp: time.UnixMilli(tc.ms)}
		if spares := c.usesOf(r, toHistory)&sparesHistory != 0; spares != tc.spares {
			t.Errorf("%s spares the history: %t", name, spares)
		}
	}
}
