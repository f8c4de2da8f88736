package audit

import (
	"hash/maphash"

	"github.com/twmb/franz-go/pkg/kgo"
)

// keys holds the unexpired idempotency keys of an ingestion partition. The method
// [recount.repeats] uses them to find the records that repeat an earlier record. It
// follows the same rule as [record.Keys].
type keys struct {
	newest int64 // the latest timestamp of any record so far, in ms
	swept  int64 // the value of the field "newest" when old keys were last forgotten
	seen   map[keyHash]int64
	limit  *keyLimit // nil if processors forget no key early
}

// keyHash holds the hashes of a video and of a key. If memory is short, the ledger audits ("balances") only
// some videos, and chooses them by the same video hash. So a keyHash alone shows whether its video is still
// balanced. If not, the key can be forgotten.
type keyHash struct{ video, key uint64 }

const (
	keyHeader = "idempotency-key"
	// The maximum number of keys in memory is keysPerVideo times the maximum number of
	// videos. A key takes some 40 bytes.
	keysPerVideo = 2
	// sweeps sets how often expired keys are removed: this many times per COUNTER_DEDUPE_WINDOW.
	sweeps = 4
)

// repeats reports whether a record repeats an earlier one, and so was not counted
// again. The parameter "likes" is the number of likes in the record. Call repeats for
// all records of a partition, in order. It remembers only the keys of videos that the
// ledger balances. If there are too many keys, it makes the ledger balance fewer videos.
func (r *recount) repeats(rec *kgo.Record, likes int64) (repeats bool) {
	k, at := &r.keys[rec.Partition], rec.Timestamp.UnixMilli()
	for _, h := range rec.Headers {
		if h.Key != keyHeader || likes == 0 {
			continue
		}
		like := r.hash(rec.Value, h.Value)
		before, known := k.seen[like]
		kept := k.limit.keeps(before)
		k.limit.add(like, at, max(k.newest, at))
		for !known && like.video&r.ledger.mask == 0 && r.keyCount >= keysPerVideo*r.ledger.limit {
			if !r.forgetUnbalanced() {
				r.ledger.halve()
			}
		}
		if like.video&r.ledger.mask != 0 {
			r.ledger.sums.Unchecked++
			continue
		}
		repeats = known && kept && before >= k.newest-r.window
		if k.seen == nil {
			k.seen = make(map[keyHash]int64)
		}
		if k.seen[like] = max(before, at); !known {
			r.keyCount++
		}
	}
	if k.newest-k.swept > r.window/sweeps {
		// [recount.elsewhere] needs the keys until the other partitions have been read as far. They may be
		// a pane behind the previous record, and any time behind this one.
		k.swept = k.newest
		r.forget(k, func(_ keyHash, at int64) bool { return at < k.newest-r.window-r.cut.Pane.Milliseconds() })
	}
	k.newest = max(k.newest, at)
	return repeats
}

// elsewhere reports whether another partition has a record with the same video and key, within the time
// for which keys are remembered. Processors have counted both, since each sees the keys of one partition.
func (r *recount) elsewhere(rec *kgo.Record) bool {
	at := rec.Timestamp.UnixMilli()
	for _, h := range rec.Headers {
		if h.Key != keyHeader {
			continue
		}
		like := r.hash(rec.Value, h.Value)
		for p := range r.keys {
			other, known := r.keys[p].seen[like]
			if known && p != int(rec.Partition) && max(at-other, other-at) <= r.window {
				return true
			}
		}
	}
	return false
}

func (r *recount) hash(video, key []byte) keyHash {
	return keyHash{maphash.Bytes(r.ledger.seed, video), maphash.Bytes(r.keySeed, key)}
}

// forgetUnbalanced forgets the keys of videos that are not balanced, and reports whether
// there were any.
func (r *recount) forgetUnbalanced() bool {
	before := r.keyCount
	for i := range r.keys {
		r.forget(&r.keys[i], func(like keyHash, _ int64) bool { return like.video&r.ledger.mask != 0 })
	}
	return r.keyCount < before
}

// forget deletes the keys for which the function "match" returns true.
func (r *recount) forget(k *keys, match func(keyHash, int64) bool) {
	for like, at := range k.seen {
		if match(like, at) {
			delete(k.seen, like)
			r.keyCount--
		}
	}
}
