package recordbatch

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"
)

// A sealed batch parses, and the iterator returns what franz-go has encoded. It notices if the last record is cut.
func TestIterator(t *testing.T) {
	field := rapid.OneOf(rapid.Just([]byte(nil)), rapid.SliceOfN(rapid.Byte(), 1, 3), rapid.SliceOfN(rapid.Byte(), 62, 66))
	rapid.Check(t, func(t *rapid.T) {
		want, raw := make([]kmsg.Record, rapid.IntRange(1, 3).Draw(t, "records")), make([]byte, HeaderBytes)
		for i := range want {
			r := kmsg.Record{OffsetDelta: int32(i), Key: field.Draw(t, "key"), Value: field.Draw(t, "value")}
			r.TimestampDelta64 = rapid.Int64Range(-1000, 1000).Draw(t, "time")
			for range rapid.IntRange(0, 2).Draw(t, "headers") {
				r.Headers = append(r.Headers, kmsg.Header{Key: "count", Value: field.Draw(t, "header")})
			}
			want[i] = r
			r.Length = int32(len(r.AppendTo(nil)) - 1)
			raw = r.AppendTo(raw)
		}
		b := Batch{kmsg.RecordBatch{FirstOffset: 7, FirstTimestamp: 5000, NumRecords: int32(len(want))}}
		if b.PutHeader(raw); !b.Parse(raw) {
			t.Fatal("the sealed batch does not parse")
		}
		if got := decodeAll(b.Iterate(b.Records)); !reflect.DeepEqual(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
		if got := decodeAll(b.Iterate(b.Records[:len(b.Records)-1])); len(got) != len(want)-1 {
			t.Fatalf("got %d records of a cut batch, want %d", len(got), len(want)-1)
		}
	})
}

func decodeAll(it Iterator) (all []kmsg.Record) {
	for it.Left > 0 {
		it.Next()
		r := kmsg.Record{OffsetDelta: int32(it.Offset - 7), TimestampDelta64: it.Timestamp - 5000}
		r.Key, r.Value = it.Key, it.Value
		for range it.Headers {
			name, value := it.Header()
			r.Headers = append(r.Headers, kmsg.Header{Key: name, Value: value})
		}
		if it.Ok() {
			all = append(all, r)
		}
	}
	return all
}
