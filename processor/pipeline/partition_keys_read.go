package pipeline

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/recordbatch"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// keyReader extracts the idempotency keys from records that were already counted. It parses the batches of Kafka's
// responses itself, without an allocation per record, so it needs only a fraction of the CPU time that kgo.Client would
// need. It handles only simple batches, and stops at anything else, such as an aborted transaction or a damaged batch.
// A [committedReader] then reads the batches at which the keyReader stopped.
//
// One goroutine fetches, one parses, and the caller's goroutine passes the keys
// to the combiner.
type keyReader struct {
	requests requests
	memory   *readerMemory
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
	_, leader, err := k.requests.locate(ctx, at, window.NoEpoch)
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
		k.combiner.Remember(found.keys)
		if found.after > at {
			at = found.after
			progress(at)
		}
	}
	return at
}

// fetchAll requests the records between the offsets k.from and k.next.
func (k *keyReader) fetchAll(ctx context.Context, leader source, responses chan<- []byte) {
	defer close(responses)
	for at := k.from; at < k.next; {
		got, err := k.requests.fetch(ctx, leader, at, k.fetch)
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
		var b kmsg.RecordBatch
		if !parseBatch(raw, &b) {
			return after, errNotSimple
		}
		if b.Attributes&attrControl == 0 && (k.epoch == window.NoEpoch || b.PartitionLeaderEpoch <= k.epoch) {
			if err := k.takeBatch(&b); err != nil {
				return after, err
			}
		}
		batches, after = rest, afterBatch(&b)
	}
}

func (k *keyReader) takeBatch(b *kmsg.RecordBatch) error {
	records := b.Records
	if codec := b.Attributes & attrCodec; codec != 0 {
		var err error
		if records, err = k.memory.lend(records, kgo.CompressionCodecType(codec)); err != nil {
			return errNotSimple
		}
		defer k.memory.release(int64(len(records)))
	}
	in := kbin.Reader{Src: records}
	for range b.NumRecords {
		r := kbin.Reader{Src: in.VarintBytes()}
		r.Int8() // unused attributes
		at := b.FirstTimestamp + r.Varlong()
		if b.Attributes&attrAppendTime != 0 {
			at = b.MaxTimestamp
		}
		offset := b.FirstOffset + int64(r.Varint())
		r.VarintBytes() // the record's key, which is not needed
		video := r.VarintBytes()
		var headers likes.Headers
		var refused error
		for range r.VarintArrayLen() {
			name := r.UnsafeVarintString() // headers.Add does not keep the name
			refused = errors.Join(refused, headers.Add(name, r.VarintBytes()))
		}
		if !in.Ok() || !r.Ok() {
			return errNotSimple
		}
		if refused != nil || offset < k.from || offset >= k.next {
			continue
		}
		if key, ok := k.hasher.OldKey(offset, at, video, &headers); ok {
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
	var b kmsg.RecordBatch
	if b.ReadFrom(last) != nil {
		return 0
	}
	return afterBatch(&b)
}
