package pipeline

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// readKeys restores the idempotency keys that a starting task must remember. It rereads the records before the task's
// position, beginning with the oldest record whose key may still be needed. It takes only the keys from these records,
// and does not count their likes.
func (r *partitionRun) readKeys(ctx context.Context) error {
	topic, from, next := r.w.cfg.Topics.Ingestion, r.combiner.KeysFrom(), r.combiner.Next()
	if from == next {
		return nil
	}
	start, err := r.offset(ctx, atTime(r.combiner.KeysSince()), topic)
	if err != nil {
		return err
	}
	began, epoch := time.Now(), r.combiner.Position().Epoch
	end, err := r.offsetSince(ctx, atEnd, topic, epoch)
	if err != nil {
		return err
	}
	from, next = max(from, start), min(next, end) // Kafka may have lost records that were read
	single := r.w.reader.requests(topicPartition{topic, r.partition})
	records := &committedReader{w: r.w, requests: single}
	for at := from; at < next; r.stall.read(topic, from, at, next) {
		keys := keyReader{
			requests: single, memory: r.w.reader.memory, fetch: r.w.cfg.Memory.KeyFetch,
			combiner: r.combiner, from: at, next: next, epoch: epoch,
		}
		if at = keys.read(ctx, func(at int64) { r.stall.read(topic, from, at, next) }); at >= next {
			break
		}
		if at, err = r.readKeysOfRecords(ctx, records, at, next, epoch); err != nil {
			return fmt.Errorf("read idempotency keys: %w", err)
		}
	}
	if next-from > restoreBatch && r.leads() {
		r.log.Info("idempotency keys read again", "records", next-from, "took",
			time.Since(began).Round(time.Millisecond))
	}
	return nil
}

// readKeysOfRecords reads one fetch response, beginning at the offset where a keyReader has stopped. It remembers the
// keys of the records before the task's position (the parameter next), and returns the offset at which reading
// continues.
func (r *partitionRun) readKeysOfRecords(
	ctx context.Context, reader *committedReader, at, next int64, epoch int32,
) (int64, error) {
	reader.next, reader.epoch = at, window.NoEpoch
	records, err := reader.await(ctx)
	if err != nil {
		return at, err
	}
	hasher := r.combiner.KeyHasher()
	var keys []window.OldKey
	for _, rec := range records {
		if rec.Offset >= next || epoch != window.NoEpoch && rec.LeaderEpoch > epoch {
			// This record has not been counted yet. If its offset is before the position, Kafka has lost
			// the record that was counted at that offset, and has reused the offset in a later epoch.
			break
		}
		if h, err := keyAndCount(rec); err == nil {
			if key, ok := hasher.OldKey(rec.Offset, rec.Timestamp.UnixMilli(), rec.Value, &h); ok {
				keys = append(keys, key)
			}
		}
	}
	r.combiner.Remember(keys)
	return reader.next, nil
}

// keyAndCount parses the headers of an ingestion record.
func keyAndCount(rec *kgo.Record) (h likes.Headers, err error) {
	for _, x := range rec.Headers {
		if err := h.Add(x.Key, x.Value); err != nil {
			return h, err
		}
	}
	return h, nil
}

// expectKeys announces to the combiner the idempotency keys of the records that are about to be added. It handles at
// most window.MaxExpected records, and returns the offset after the last record that it has handled.
func (r *partitionRun) expectKeys(records []*kgo.Record) int64 {
	records = records[:min(len(records), window.MaxExpected)]
	r.keys = r.keys[:0]
	for _, rec := range records {
		if h, err := keyAndCount(rec); err == nil && h.Key != nil {
			r.keys = append(r.keys, window.RecordKey{Video: rec.Value, Key: h.Key})
		}
	}
	r.combiner.ExpectKeys(r.keys)
	return records[len(records)-1].Offset + 1
}

// addLikes adds a record with an event time in milliseconds. If the record is not counted, the returned error gives the
// reason.
func (r *partitionRun) addLikes(rec *kgo.Record, at int64) error {
	if len(rec.Headers) == 0 {
		return r.combiner.Add(rec.Offset, at, rec.Value)
	}
	if rec.Offset >= r.expected {
		r.expected = r.expectKeys(r.rest)
	}
	h, err := keyAndCount(rec)
	if err != nil {
		r.combiner.Refuse(rec.Offset, at)
		return err
	}
	if err := r.combiner.AddLikes(rec.Offset, at, rec.Value, &h); err != nil {
		return err
	}
	r.traced.readLike(rec)
	return nil
}

// waitForKeys stops the counting of the partition, because there is no room for the idempotency key of its next record.
// Counting resumes only after a restart with different settings.
func (r *partitionRun) waitForKeys() {
	r.keysFull = true
	r.stall.waitForKeys()
}
