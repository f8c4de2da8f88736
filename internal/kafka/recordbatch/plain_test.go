package recordbatch

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"
)

// The short way must read exactly what the long way reads, also from damaged bytes, and must take every plain like.
func TestPlainRecords(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := kmsg.Record{
			OffsetDelta:      rapid.Int32Range(0, 1<<27-1).Draw(t, "offset"),
			TimestampDelta64: rapid.Int64Range(-1<<27, 1<<27-1).Draw(t, "time"),
			Value:            rapid.SliceOfN(rapid.Byte(), 1, 50).Draw(t, "value"),
		}
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		raw, damaged := append(r.AppendTo(nil), 0, 1, 2), rapid.Bool().Draw(t, "damaged")
		if damaged {
			raw[rapid.IntRange(0, len(raw)-1).Draw(t, "at")] = rapid.Byte().Draw(t, "byte")
		}
		b := Batch{kmsg.RecordBatch{FirstOffset: 7, FirstTimestamp: 5000, NumRecords: 1}}
		b.Attributes = rapid.SampledFrom([]int16{0, AppendTimeBit}).Draw(t, "attributes")
		short, long := b.Iterate(raw), b.Iterate(raw)
		if !short.nextPlain() {
			if !damaged {
				t.Fatalf("%x is not taken for a plain like", raw)
			}
			return
		}
		if long.nextAny(); len(long.record.Src) == 0 {
			long.record.Src = nil
		}
		if !reflect.DeepEqual(short, long) {
			t.Fatalf("%x: got %+v, want %+v", raw, short, long)
		}
	})
}
