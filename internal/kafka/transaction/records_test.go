package transaction

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// decoded is what a consumer sees of a record.
type decoded struct {
	Key, Value []byte
	Headers    []kgo.RecordHeader
	At         int64
}

// decode reads a partition's batches with franz-go's consumer, which checks their checksums.
func decode(t *testing.T, p *Partition, limit int) (all []decoded) {
	t.Helper()
	for i := range p.batches {
		b := &p.batches[i]
		b.compress(p.compressor)
		b.seal(identity{7, 3}, int32(len(all)))
		if len(b.bytes) > limit && b.records > 1 {
			t.Errorf("batch %d has %d records in %d bytes, more than %d", i, b.records, len(b.bytes), limit)
		}
		var head kmsg.RecordBatch
		if err := head.ReadFrom(b.bytes); err != nil {
			t.Fatal(err)
		}
		got, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{},
			&kmsg.FetchResponseTopicPartition{RecordBatches: b.bytes}, kgo.DefaultDecompressor(), nil)
		if got.Err != nil || next != int64(len(got.Records)) || head.FirstSequence != int32(len(all)) {
			t.Fatalf("batch %d: error %v, %d records, next offset %d, sequence %d",
				i, got.Err, len(got.Records), next, head.FirstSequence)
		}
		newest := got.Records[0].Timestamp.UnixMilli()
		for j, r := range got.Records {
			if r.Offset != int64(j) || r.ProducerID != 7 || r.ProducerEpoch != 3 || !r.Attrs.IsTransactional() {
				t.Errorf("batch %d, record %d: %+v", i, j, r)
			}
			newest = max(newest, r.Timestamp.UnixMilli())
			all = append(all, decoded{r.Key, r.Value, r.Headers, r.Timestamp.UnixMilli()})
		}
		if head.MaxTimestamp != newest {
			t.Errorf("batch %d: greatest timestamp %d, want %d", i, head.MaxTimestamp, newest)
		}
	}
	return all
}

// A consumer reads exactly the records that were added, however small the batches are.
func FuzzRecords(f *testing.F) {
	zstd, err := NewZstd()
	if err != nil {
		f.Fatal(err)
	}
	f.Add([]byte("cat"), []byte("{}"), int32(0), uint8(3), uint16(1000))
	f.Add([]byte{}, []byte{}, int32(-1), uint8(200), uint16(0))
	f.Add(bytes.Repeat([]byte("k"), 64), bytes.Repeat([]byte("v"), 8192), int32(1<<31-1), uint8(9), uint16(20_000))
	f.Fuzz(func(t *testing.T, key, value []byte, later int32, n uint8, limit uint16) {
		now := time.UnixMilli(1_800_000_000_000)
		var records Records
		for _, compressor := range []kgo.Compressor{nil, zstd} { // the second round reuses the memory of the first
			records.Reset(now, func(string) int32 { return int32(limit) })
			records.To("counts", 1).Compress(compressor)
			var want []decoded
			size := 0
			for i := range int(n) {
				p := records.To("counts", 1)
				r := decoded{Key: append([]byte{}, key...), Value: fmt.Append(value[:len(value):len(value)], i), At: now.UnixMilli()}
				switch i % 4 {
				case 0, 1:
					p.Add(string(r.Key), r.Value)
				case 2:
					r.Key, r.Value = nil, nil
					p.AddRecord(&kgo.Record{})
				case 3:
					r.At += int64(later)
					r.Headers = []kgo.RecordHeader{{Key: string(key), Value: r.Value}, {Key: "nil"}}
					p.AddRecord(&kgo.Record{Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: time.UnixMilli(r.At)})
				}
				want, size = append(want, r), size+len(r.Key)+len(r.Value)
			}
			if diff := cmp.Diff(want, decode(t, records.To("counts", 1), int(limit))); diff != "" {
				t.Errorf("records (-want +got):\n%s", diff)
			}
			if records.Len() != int(n) || records.Size() != size {
				t.Errorf("%d records of %d bytes, want %d of %d", records.Len(), records.Size(), n, size)
			}
		}
	})
}

func TestFillRequests(t *testing.T) {
	for limit, want := range map[int32]int{1_000_000: 2, 100_000: 10} {
		var records Records
		records.Reset(time.Now(), func(string) int32 { return limit })
		p := records.To("counts", 0)
		p.FillRequests()
		const n = 900
		for range n {
			p.Add("cat", make([]byte, 1000))
		}
		if got := len(decode(t, p, min(int(limit), mostRequest))); got != n || len(p.batches) != want {
			t.Errorf("with a limit of %d: %d records in %d batches, want %d in %d", limit, got, len(p.batches), n, want)
		}
	}
}

// BenchmarkCompress compresses data like that in the internal topics: random UUIDs, each followed by a small
// number. The case with 40 videos has the size of the batches that the stage PARTITION writes at 5,000 likes a second.
func BenchmarkCompress(b *testing.B) {
	lz4, err1 := kgo.DefaultCompressor(kgo.Lz4Compression())
	zstd, err2 := kgo.DefaultCompressor(kgo.ZstdCompression())
	ours, err3 := NewZstd()
	if err := errors.Join(err1, err2, err3); err != nil {
		b.Fatal(err)
	}
	for name, c := range map[string]kgo.Compressor{"lz4": lz4, "zstd": zstd, "ours": ours} {
		for _, videos := range []int{40, 4000} {
			plain, r := make([]byte, batchHeader), rand.New(rand.NewPCG(1, 2))
			for range videos {
				plain = fmt.Appendf(plain, "$%08x-%04x-4%03x-8%03x-%012x\x04",
					r.Uint32(), r.UintN(1<<16), r.UintN(1<<12), r.UintN(1<<12), r.Uint64N(1<<48))
			}
			b.Run(fmt.Sprintf("%s/videos=%d", name, videos), func(b *testing.B) {
				var packed batch
				for b.Loop() {
					packed.bytes = append(packed.bytes[:0], plain...)
					packed.compress(c)
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*videos), "ns/video")
				b.ReportMetric(float64(len(packed.bytes))/float64(len(plain)), "size")
			})
		}
	}
}
