package broker

import (
	"maps"
	"testing"
	"time"

	"distributed-counter/internal/recordbatch"
)

// An earlier version of the broker aborted open transactions at startup, and wrote no marker for
// them. Compaction must drop the records of such a transaction, even if the same producer later
// commits another transaction.
func TestCompactionDropsATransactionWithoutAMarker(t *testing.T) {
	s := survey{newest: make(map[string]int64), open: make(map[int64]*outcome)}
	write := func(offset int64, p producer, key string) {
		b := plainBatch(offset, 0)
		b.Attributes, b.ProducerID, b.ProducerEpoch = recordbatch.TransactionalBit, p.id, p.epoch
		b.add(newRecord(offset, 0, []byte(key), []byte("value")))
		s.add(&b)
	}
	write(0, producer{7, 0}, "aborted")
	write(1, producer{7, 1}, "committed")
	commit := marker(2, 0, producer{7, 2}, true, time.Now()) // a commit raises the epoch
	s.add(&commit)
	if !s.settle() || !maps.Equal(s.newest, map[string]int64{"committed": 1}) {
		t.Errorf("compaction keeps %v, want only the committed record", s.newest)
	}
}
