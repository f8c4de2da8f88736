package kclient_test

import (
	"encoding/binary"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/testing/kafkatest"
)

// batch returns an intact batch of three records.
func batch(first int64) []byte {
	b := kmsg.RecordBatch{FirstOffset: first, Magic: 2, LastOffsetDelta: 2, NumRecords: 3, ProducerID: -1}
	for i := range b.NumRecords {
		r := kmsg.Record{OffsetDelta: i, Length: 6}
		b.Records = r.AppendTo(b.Records)
	}
	b.Length = int32(len(b.AppendTo(nil)) - 12)
	raw := b.AppendTo(nil)
	recordbatch.Seal(raw)
	return raw
}

// The first batch of a partition has the offsets 0 to 2. Whatever its header states, Find skips no other batch.
func TestFindSkipsNoIntactBatch(t *testing.T) {
	const magicAt, lastDeltaAt, countAt = 16, 23, 57
	set := func(at int, n uint32) func([]byte) {
		return func(b []byte) { binary.BigEndian.PutUint32(b[at:], n) }
	}
	for name, tt := range map[string]struct {
		damage func([]byte)
		alone  bool  // the batch ends its segment, so the broker sends no other with it
		end    int64 // 0 if the batch can be read
	}{
		"intact":                  {func([]byte) {}, false, 0},
		"a record":                {func(b []byte) { b[len(b)-1]++ }, false, 3},
		"a record, alone":         {func(b []byte) { b[len(b)-1]++ }, true, 3},
		"the last offset":         {set(lastDeltaAt, 66), false, 3},
		"the last offset, alone":  {set(lastDeltaAt, 66), true, 1},
		"the last offset too low": {set(lastDeltaAt, 0), false, 1},
		"the number of records":   {set(countAt, 66), false, 3},
		"the format":              {func(b []byte) { b[magicAt] = 66 }, false, 3},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := kafkatest.StartInMemory(t, kfake.SeedTopics(1, "counts"))
				first := batch(0)
				tt.damage(first)
				cluster.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
					req := r.(*kmsg.FetchRequest)
					p := kmsg.NewFetchResponseTopicPartition()
					p.HighWatermark, p.RecordBatches = 100, first
					if !tt.alone && int(min(req.MaxBytes, req.Topics[0].Partitions[0].PartitionMaxBytes)) >= 2*len(first) {
						p.RecordBatches = append(p.RecordBatches, batch(3)...)
					}
					resp := req.ResponseKind().(*kmsg.FetchResponse)
					resp.Topics = []kmsg.FetchResponseTopic{{Partitions: []kmsg.FetchResponseTopicPartition{p}}}
					return resp, nil, true
				})
				cl := cluster.Client()
				got, err := kclient.FindUnreadable(t.Context(), cl, "counts", 0, 0)
				if err != nil || (got == nil) != (tt.end == 0) || got != nil && (got.End != tt.end || got.Intact) {
					t.Errorf("got %+v, %v; want a damaged batch that ends at %d", got, err, tt.end)
				}
			})
		})
	}
}

// A reader cannot tell that its client has passed aborted records. Committed ones must never be skipped.
func TestFindLooksPastAbortedRecords(t *testing.T) {
	for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
		synctest.Test(t, func(t *testing.T) {
			cluster := kafkatest.StartInMemory(t, kfake.SeedTopics(1, "counts"))
			writer, cl := cluster.Client(kgo.TransactionalID("a")), cluster.Client(kgo.MaxDecompressBatchBytes(1<<10))
			write := func(cl *kgo.Client, bytes int) error {
				return cl.ProduceSync(t.Context(), &kgo.Record{Topic: "counts", Value: make([]byte, bytes)}).FirstErr()
			}
			if err := errors.Join(writer.BeginTransaction(), write(writer, 1), write(writer, 1),
				write(cluster.Client(), 1<<16), writer.EndTransaction(t.Context(), end)); err != nil {
				t.Fatal(err)
			}
			got, err := kclient.FindUnreadable(t.Context(), cl, "counts", 0, 0)
			if err != nil || (got == nil) != (end == kgo.TryCommit) || got != nil && (got.First != 2 || got.End != 3) {
				t.Errorf("commit %v: got %+v, %v; want the batch at 2 only after an abort", end, got, err)
			}
		})
	}
}
