package record

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Keys finds the repeats among the records of an ingestion partition. Repeats are
// not counted. A record is a repeat if an earlier record has the same video and the
// same idempotency key, and that key has not expired. A key expires once more than Keys.Window
// lies between the last record with that key and the newest record of the partition.
type Keys struct {
	Window time.Duration

	newest int64
	seen   map[[2]string]int64 // the newest timestamp of each pair of video and key
	swept  int64               // the value of the field "newest" when old keys were last forgotten
}

// Repeats reports whether r repeats an earlier record. Call it for each record of the partition, in order.
func (k *Keys) Repeats(r *kgo.Record) bool {
	at, first := r.Timestamp.UnixMilli(), k.newest-k.Window.Milliseconds()
	repeats := false
	for _, h := range r.Headers {
		if h.Key != "idempotency-key" || Likes(r) == 0 {
			continue
		}
		like := [2]string{string(r.Value), string(h.Value)}
		before, known := k.seen[like]
		repeats = known && before >= first
		if k.seen == nil {
			k.seen = make(map[[2]string]int64)
		}
		k.seen[like] = max(before, at)
	}
	k.newest = max(k.newest, at)
	if k.newest-k.swept > k.Window.Milliseconds() {
		for like, before := range k.seen {
			if before < k.newest-k.Window.Milliseconds() {
				delete(k.seen, like)
			}
		}
		k.swept = k.newest
	}
	return repeats
}
