package partition

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// manyKeys is the number of records above which reading their keys again is logged.
const manyKeys = 10_000

// readKeys restores the idempotency keys that a starting task must remember. It rereads the records before the task's
// position, beginning with the oldest record whose key may still be needed. It takes only the keys from these records,
// and does not count their likes.
func (r *partitionRun) readKeys(ctx context.Context) error {
	topic, from, next := r.Topics.Ingestion, r.combiner.KeysFrom(), r.combiner.Next()
	if from == next {
		return nil
	}
	start, err := r.Offset(ctx, fetch.AtTime(r.combiner.KeysSince()), topic)
	if err != nil {
		return err
	}
	began, epoch := time.Now(), r.combiner.Position().Epoch
	end, err := r.OffsetSince(ctx, fetch.AtEnd, topic, epoch)
	if err != nil {
		return err
	}
	from, next = max(from, start), min(next, end) // Kafka may have lost records that were read
	single := r.Kafka.Reader.Requests(health.TopicPartition{Topic: topic, Partition: r.Partition})
	records := r.Kafka.CommittedReader(health.TopicPartition{Topic: topic, Partition: r.Partition})
	for at := from; at < next; r.Progress.NoteRestore(topic, from, at, next) {
		keys := keyReader{
			requests: single, memory: r.Kafka.Reader.Memory, fetch: r.stage.KeyFetch,
			combiner: r.combiner, from: at, next: next, epoch: epoch,
		}
		at = keys.read(ctx, func(at int64) { r.Progress.NoteRestore(topic, from, at, next) })
		if at >= next || r.combiner.KeysErr() != nil {
			break
		}
		if at, err = r.readKeysOfRecords(ctx, records, at, next, epoch); err != nil {
			return fmt.Errorf("read idempotency keys: %w", err)
		}
	}
	if err := r.combiner.KeysErr(); err != nil {
		return fmt.Errorf("read idempotency keys: %w", err)
	}
	if next-from > manyKeys && r.Leads() {
		r.Log.Info("idempotency keys read again", "records", next-from, "took",
			time.Since(began).Round(time.Millisecond))
	}
	return nil
}

// readKeysOfRecords reads one fetch response, beginning at the offset where a keyReader has stopped. It remembers the
// keys of the records before the task's position (the parameter next), and returns the offset at which reading
// continues.
func (r *partitionRun) readKeysOfRecords(
	ctx context.Context, reader *fetch.CommittedReader, at, next int64, epoch int32,
) (int64, error) {
	reader.Next, reader.Epoch = at, window.NoEpoch
	records, err := reader.Await(ctx)
	if err != nil {
		return at, err
	}
	hasher := r.combiner.KeyHasher()
	var keys []window.OldKey
	for _, rec := range records {
		if !readBefore(rec, next, epoch) {
			break
		}
		if h, err := keyAndCount(rec); err == nil {
			if key, ok := hasher.OldKey(rec.Offset, rec.Timestamp.UnixMilli(), rec.Value, &h); ok {
				keys = append(keys, key)
			}
		}
	}
	r.combiner.Remember(keys)
	return reader.Next, nil
}

// readBefore reports whether a task had read a record when it reached the offset next in the given leader epoch. A
// record of a later epoch is new, whatever its offset: it has taken the place of one that Kafka has lost.
func readBefore(rec *kgo.Record, next int64, epoch int32) bool {
	return rec.Offset < next && (epoch == window.NoEpoch || rec.LeaderEpoch <= epoch)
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
	r.in.keys = r.in.keys[:0]
	for _, rec := range records {
		if h, err := keyAndCount(rec); err == nil && h.Key != nil {
			r.in.keys = append(r.in.keys, window.RecordKey{Video: rec.Value, Key: h.Key})
		}
	}
	r.combiner.ExpectKeys(r.in.keys)
	return records[len(records)-1].Offset + 1
}

// addLikes adds a record with an event time in milliseconds. If the record is not counted, the returned error gives the
// reason.
func (r *partitionRun) addLikes(rec *kgo.Record, at int64) error {
	if len(rec.Headers) == 0 {
		return r.combiner.Add(rec.Offset, at, rec.Value)
	}
	if rec.Offset >= r.in.expected {
		r.in.expected = r.expectKeys(r.in.remaining)
	}
	h, err := keyAndCount(rec)
	if err != nil {
		r.combiner.Refuse(rec.Offset, at)
		return err
	}
	if err := r.combiner.AddLikes(rec.Offset, at, rec.Value, &h); err != nil {
		return err
	}
	r.traced.ReadLike(rec)
	return nil
}

// reportKeyWindow shows for how long keys are remembered, and logs when that time becomes too short.
func (r *partitionRun) reportKeyWindow() {
	kept, keys := r.combiner.KeyWindow(), &r.stage.Keys
	if kept >= keys.Window {
		r.Progress.Keys.Set(nil)
		return
	}
	r.Progress.Keys.Set(new(kept))
	// Near the limit, the window is short now and then. That is one problem, and gets one line.
	if time.Since(r.shortAt) > keys.Window {
		r.Log.Warn("the oldest idempotency keys are forgotten early: a like that is sent again late counts twice",
			"kept_for", kept, "window", keys.Window, "keys", keys.Most, "remedy", health.RemedyKeys)
	}
	r.shortAt = time.Now()
}

// keyReader extracts the idempotency keys from records that were already counted. It parses the batches of Kafka's
// responses itself, without an allocation per record, so it needs only a fraction of the CPU time that kgo.Client would
// need. It handles only simple batches, and stops at anything else, such as an aborted transaction or a damaged batch.
// A [fetch.CommittedReader] then reads the batches at which the keyReader stopped.
//
// One goroutine fetches, one parses, and the caller's goroutine passes the keys
// to the combiner.
type keyReader struct {
	requests fetch.Requests
	memory   *fetch.Memory
	fetch    int32 // bytes to request at a time
	combiner *window.Combiner

	from, next int64 // the first offset to read, and the offset after the last one
	epoch      int32 // the position's leader epoch, or window.NoEpoch; records of later epochs are not counted yet

	hasher window.KeyHasher
	parsed chan parsedKeys
	found  parsedKeys      // keys that still have to be sent on the channel above
	spare  []window.OldKey // the array that was sent last; the combiner may still be reading it
}

// parsedKeys holds the keys of consecutive records. The constant mostParsed limits the number of keys.
type parsedKeys struct {
	keys  []window.OldKey
	after int64 // if these are the last keys of a response, the offset after that response; otherwise 0
}

const mostParsed = 1024

// read takes the keys of the records between the offsets k.from and k.next, and
// returns the offset after the last record that it has read. It calls progress
// after each response.
func (k *keyReader) read(ctx context.Context, progress func(at int64)) int64 {
	at := k.from
	_, leader, err := k.requests.Locate(ctx, at, window.NoEpoch)
	if err != nil {
		return at
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	responses := make(chan []byte)
	go k.fetchAll(ctx, leader, responses)
	k.parsed, k.hasher = make(chan parsedKeys), k.combiner.KeyHasher()
	go func() {
		defer close(k.parsed)
		for batches := range responses {
			if ctx.Err() != nil {
				continue // an earlier response could not be parsed, or the caller has canceled ctx
			}
			after, err := k.take(batches)
			k.found.after = after
			k.send()
			if err != nil {
				cancel()
			}
		}
	}()
	for found := range k.parsed { // the channel is closed once fetching and parsing have ended
		if k.combiner.Remember(found.keys); k.combiner.KeysErr() != nil {
			cancel()
		}
		if found.after > at {
			at = found.after
			progress(at)
		}
	}
	return at
}

// fetchAll requests the records between the offsets k.from and k.next.
func (k *keyReader) fetchAll(ctx context.Context, leader fetch.Source, responses chan<- []byte) {
	defer close(responses)
	for at := k.from; at < k.next; {
		got, err := k.requests.Fetch(ctx, leader, at, k.fetch)
		if err != nil || got.ErrorCode != 0 || len(got.AbortedTransactions) > 0 {
			return
		}
		after := endOf(got.RecordBatches)
		if after <= at {
			return
		}
		select {
		case responses <- got.RecordBatches:
			at = after
		case <-ctx.Done():
			return
		}
	}
}

// take parses all whole batches of a response, and collects their keys in k.found. Whenever k.found is full, take calls
// [keyReader.send]. The caller must send the remaining keys. The result is the offset after the last batch that could
// be parsed, or 0 if no batch could be parsed.
func (k *keyReader) take(batches []byte) (after int64, err error) {
	for {
		raw, rest := recordbatch.Cut(batches)
		if raw == nil {
			return after, nil
		}
		var b recordbatch.Batch
		if !fetch.ParseBatch(raw, &b) {
			return after, fetch.ErrNotSimple
		}
		if !b.IsControl() && (k.epoch == window.NoEpoch || b.PartitionLeaderEpoch <= k.epoch) {
			if err := k.takeBatch(&b); err != nil {
				return after, err
			}
		}
		batches, after = rest, b.End()
	}
}

func (k *keyReader) takeBatch(b *recordbatch.Batch) error {
	records := b.Records
	if codec := b.Codec(); codec != kgo.CodecNone {
		var err error
		if records, err = k.memory.Lend(records, codec); err != nil {
			return fetch.ErrNotSimple
		}
		defer k.memory.Release(int64(len(records)))
	}
	for in := b.Iterate(records); in.Left > 0; {
		in.Next()
		var headers likes.Headers
		var refused error
		for range in.Headers {
			refused = errors.Join(refused, headers.Add(in.Header())) // Add does not keep the name
		}
		if !in.Ok() {
			return fetch.ErrNotSimple
		}
		if refused != nil || in.Offset < k.from || in.Offset >= k.next {
			continue
		}
		if key, ok := k.hasher.OldKey(in.Offset, in.Timestamp, in.Value, &headers); ok {
			if k.found.keys = append(k.found.keys, key); len(k.found.keys) == mostParsed {
				k.send()
			}
		}
	}
	return nil
}

// send sends k.found to the goroutine that runs [keyReader.read]. Two arrays are used in turn: once
// that goroutine has received one array, it no longer needs the other array, which can then be reused.
func (k *keyReader) send() {
	k.parsed <- k.found
	k.found, k.spare = parsedKeys{keys: k.spare[:0]}, k.found.keys
}

// endOf returns the offset after the last whole batch, or 0 if there is none.
func endOf(batches []byte) int64 {
	var last []byte
	for raw, rest := recordbatch.Cut(batches); raw != nil; raw, rest = recordbatch.Cut(rest) {
		last = raw
	}
	var b recordbatch.Batch
	if b.ReadFrom(last) != nil {
		return 0
	}
	return b.End()
}
