package fetch

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/processor/internal/health"
)

// rawBatch returns a batch with a correct checksum, even if its records are malformed.
func rawBatch(first int64, attributes int16, n int32, records []byte) []byte {
	b := kmsg.RecordBatch{
		FirstOffset: first, Length: int32(49 + len(records)), PartitionLeaderEpoch: int32(first), Magic: 2,
		Attributes: attributes, LastOffsetDelta: max(n, 1) - 1, FirstTimestamp: 1000, MaxTimestamp: 5000,
		ProducerID: 7, NumRecords: n, Records: records,
	}
	raw := b.AppendTo(nil)
	recordbatch.Seal(raw)
	return raw
}

func rawRecords(n int) (raw []byte) {
	for i := range n {
		r := kmsg.Record{TimestampDelta64: int64(i), OffsetDelta: int32(i), Value: fmt.Append(nil, "video ", i)}
		if i%3 == 1 {
			r.Key, r.Headers = []byte{}, []kmsg.Header{{Key: "count", Value: fmt.Append(nil, i)}, {Key: "nil"}}
		}
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		raw = r.AppendTo(raw)
	}
	return raw
}

func describe(r *kgo.Record) string {
	return fmt.Sprintf("%s/%d %d %d %v %d %#v %#v %v %d", r.Topic, r.Partition, r.Offset, r.LeaderEpoch, r.Attrs,
		r.Timestamp.UnixMilli(), r.Key, r.Value, r.Headers, r.ProducerID)
}

// A decoder returns the same records as the client. If the client cannot read all
// records, the decoder fails too, and returns no wrong record before it fails.
func FuzzDecoder(f *testing.F) {
	f.Add(rawRecords(3), int32(3), int16(0), uint8(0))
	f.Add(rawRecords(700), int32(700), int16(recordbatch.AppendTimeBit|recordbatch.TransactionalBit), uint8(12))
	f.Add(rawRecords(1), int32(1), int16(recordbatch.ControlBit|recordbatch.TransactionalBit), uint8(10))
	f.Add([]byte{}, int32(0), int16(0), uint8(3))
	f.Add(rawRecords(3), int32(4), int16(0), uint8(0))
	f.Add(rawRecords(3)[:20], int32(3), int16(0), uint8(0))
	f.Add(rawRecords(3), int32(2), int16(0), uint8(0))
	padded := append(rawRecords(1), 0)
	padded[0] += 2 // the record's length, as a varint
	f.Add(padded, int32(1), int16(0), uint8(0))
	f.Fuzz(func(t *testing.T, records []byte, n int32, attributes int16, from uint8) {
		attributes &= recordbatch.AppendTimeBit | recordbatch.TransactionalBit | recordbatch.ControlBit
		first := rawBatch(0, 0, 10, rawRecords(10))
		response := slices.Concat(first, rawBatch(10, attributes, n, records), first[:70]) // the last batch is cut off
		batches := cutPlain(response, int64(from%10))
		client, next := kgo.ProcessFetchPartition(
			kgo.ProcessFetchPartitionOpts{KeepControlRecords: true, Offset: batches.from, Topic: "likes", Partition: 2},
			&kmsg.FetchResponseTopicPartition{Partition: 2, RecordBatches: batches.bytes}, kgo.DefaultDecompressor(), nil)
		var got, want []string
		for _, r := range client.Records {
			want = append(want, describe(r))
		}
		var failed error
		for d := (decoder{batches: batches}); d.more(); {
			var some []*kgo.Record
			some, failed = d.next(health.TopicPartition{Topic: "likes", Partition: 2})
			for _, r := range some {
				got = append(got, describe(r))
			}
		}
		if failed != nil {
			want = want[:min(len(got), len(want))]
		} else if client.Err != nil || next < batches.next {
			t.Errorf("the decoder has read up to offset %d, but the client stopped at offset %d (error: %v)",
				batches.next, next, client.Err)
		}
		if !slices.Equal(got, want) {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	})
}

func TestPlainBatchesEndAtWhatIsNotSimple(t *testing.T) {
	good, damaged := rawBatch(0, 0, 2, rawRecords(2)), rawBatch(2, 0, 2, rawRecords(2))
	damaged[len(damaged)-3]++
	for name, second := range map[string][]byte{
		"compressed": rawBatch(2, 1, 2, rawRecords(2)), "damaged": damaged, "repeated": good,
		"reserved attributes": rawBatch(2, 0x100, 2, rawRecords(2)),
	} {
		got := cutPlain(slices.Concat(good, second, rawBatch(4, 0, 2, rawRecords(2))), 0)
		if len(got.bytes) != len(good) || got.next != 2 {
			t.Errorf("%s: cutPlain returned %d bytes that end at offset %d, want %d bytes that end at offset 2",
				name, len(got.bytes), got.next, len(good))
		}
	}
}

// A response is decoded in several steps. Its memory is counted as held until the task has processed the last records.
func TestResponseCountsUntilItIsDecoded(t *testing.T) {
	const n = 2*decodedRecords + 1
	batches := cutPlain(rawBatch(0, 0, n, rawRecords(n)), 0)
	size := int64(len(batches.bytes))
	memory, err := newReaderMemory(1 << 20)
	if err != nil {
		t.Fatal(err)
	}
	memory.held.Add(size)
	s := &Subscription{r: &Reader{Memory: memory}, queue: []Fetched{{batches: batches, memory: size}}}
	for step, want := range []int64{size, size, 0} {
		s.Take()
		s.Processed()
		if got := memory.held.Load(); got != want {
			t.Errorf("after step %d, %d bytes are held, want %d", step+1, got, want)
		}
	}
}
