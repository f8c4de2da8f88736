package audit

import (
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/internal/format/record"
)

const keyWindow = 10 * time.Minute

// keyedRecount returns a recount of two ingestion partitions that has read nothing yet.
func keyedRecount(videos int) *recount {
	c := &books.Cut{Pane: time.Minute, Owners: make([]books.Owner, 1)}
	p := &plan{panes: everything}
	r := newRecount(c, p, &Config{Keys: keyWindow, Videos: videos})
	r.keys = make([]keys, 2)
	return r
}

// keyed returns a like with a key.
func keyed(partition int32, at time.Duration, video, key string) *kgo.Record {
	return &kgo.Record{
		Partition: partition, Timestamp: time.UnixMilli(0).Add(24*time.Hour + at), Value: []byte(video),
		Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte(key)}},
	}
}

// The audit and the judge find the same repeated likes.
func TestRepeatedLikes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	r, repeated := keyedRecount(1000), 0
	judges := [2]record.Keys{{Window: keyWindow}, {Window: keyWindow}}
	for i := range 100_000 {
		at := time.Duration(i)*time.Second - time.Duration(random.IntN(300))*time.Second
		like := keyed(random.Int32N(2), at, fmt.Sprint("v", random.IntN(3)), fmt.Sprint(random.IntN(400)))
		if random.IntN(20) == 0 {
			like.Value = nil // not a like: its key does not matter
		}
		want := judges[like.Partition].Repeats(like)
		if got := r.repeats(like, record.Likes(like)); got != want {
			t.Fatalf("is record %d a repeated like? The audit reports %v, but the judge reports %v", i, got, want)
		}
		if want {
			repeated++
		}
	}
	if repeated < 1000 {
		t.Errorf("%d likes were repeated: too few for this test", repeated)
	}
}

// The number of keys in memory depends on the likes within keyWindow, not on all likes.
func TestOldKeysAreForgotten(t *testing.T) {
	r, most := keyedRecount(1_000_000), 0
	const perWindow = 1000
	for i := range 50 * perWindow {
		like := keyed(int32(i%2), time.Duration(i)*keyWindow/perWindow, "cat", fmt.Sprint(i))
		r.repeats(like, 1)
		most = max(most, r.keyCount)
	}
	if limit := perWindow * 3 / 2; most > limit || most < perWindow {
		t.Errorf("%d keys in memory, want %d to %d", most, perWindow, limit)
	}
}

// If there are too many keys within keyWindow, fewer videos are audited, and repeated
// likes of the remaining videos are still found.
func TestBoundedKeys(t *testing.T) {
	const limit = 100 // the maximum number of videos
	r := keyedRecount(limit)
	for i := range 50_000 {
		like := keyed(int32(i%2), time.Duration(i)*time.Millisecond, fmt.Sprint("v", i%500), fmt.Sprint(i))
		first, again := r.repeats(like, 1), r.repeats(like, 1)
		balanced := maphash.Bytes(r.ledger.seed, like.Value)&r.ledger.mask == 0
		if first || again != balanced {
			t.Fatalf("like %d: repeats returned %v the first time and %v the second time, want false and %v",
				i, first, again, balanced)
		}
		if in := len(r.keys[0].seen) + len(r.keys[1].seen); in > keysPerVideo*limit || in != r.keyCount {
			t.Fatalf("%d keys are in memory, and keyCount is %d; want equal numbers of at most %d",
				in, r.keyCount, keysPerVideo*limit)
		}
	}
	if r.ledger.sums.Unchecked == 0 {
		t.Error("all keys fitted into memory, so the test did not reach the limit: it needs more keys")
	}
}
