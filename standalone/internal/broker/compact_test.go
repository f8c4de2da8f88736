package broker

import (
	"bytes"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/recordbatch"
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

func TestCompactionReadsLZ4(t *testing.T) {
	lz4, err := kgo.DefaultCompressor(kgo.Lz4Compression())
	if err != nil {
		t.Fatal(err)
	}
	b := plainBatch(0, 0)
	for i, key := range []string{"cat", "dog", "cat"} {
		b.add(newRecord(int64(i), 0, []byte(key), make([]byte, 1000)))
	}
	if b.compress(lz4, new(bytes.Buffer)); b.Codec() != kgo.CodecLz4 {
		t.Fatalf("the batch has the codec %d, want lz4", b.Codec())
	}
	s := survey{newest: make(map[string]int64)}
	s.add(&b)
	s.settle()
	got := make(map[int64]string)
	f := filter{kept: slices.Sorted(maps.Values(s.newest)), write: func(b *batch) error {
		return b.each(func(r record) { got[r.offset] = string(r.key) })
	}}
	if err := f.add(&b); err != nil || !maps.Equal(got, map[int64]string{1: "dog", 2: "cat"}) {
		t.Errorf("compaction keeps %v with the error %v, want the newest record of each key", got, err)
	}
}
