package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/window"
)

const (
	// readTimeout bounds how long readCommitted waits for the next records. With the default of
	// Config.TransactionTimeout, a broker aborts an open transaction of ours before this time is over.
	readTimeout = 2 * transactionTimeout
	// readPause is how long readCommitted waits before it repeats a request that returned no records.
	readPause = 50 * time.Millisecond
	// readMemory is the limit, in bytes, of the [readerMemory] that decompresses the batches of one response.
	readMemory = 8 << 20
)

// readCommitted calls the callback for the committed records and the control records of a partition, from the given
// offset to the partition's current end offset. An offset of -1 stands for the partition's start. readCommitted sends
// single requests instead of subscribing: a task may already have a subscription to the partition, and the reader
// allows only one subscription per partition.
//
// It skips batches that cannot be read. But if it finds a damaged batch in an internal topic, it returns a [holdError],
// since a processor may have written that batch.
func (w *worker) readCommitted(
	ctx context.Context, topic string, partition int32, from int64, see func(*kgo.Record) error,
) error {
	start, end, err := w.bounds(ctx, topic, partition)
	if err != nil {
		return err
	}
	return w.readRange(ctx, topicPartition{topic, partition}, max(from, start), end, see)
}

// readRange is like readCommitted, for the offsets from one up to, but not including, another.
func (w *worker) readRange(ctx context.Context, at topicPartition, from, end int64, see func(*kgo.Record) error) error {
	r := committedReader{w: w, requests: w.reader.requests(at), epoch: window.NoEpoch}
	for r.next = from; r.next < end; {
		records, err := r.await(ctx)
		if err != nil {
			return fmt.Errorf("read %s/%d from offset %d: %w", at.topic, at.partition, r.next, err)
		}
		for _, rec := range records {
			if rec.Offset >= end {
				break
			}
			if err := see(rec); err != nil {
				return err
			}
		}
	}
	return nil
}

// committedReader reads the committed records of a partition with single requests.
type committedReader struct {
	w        *worker
	requests requests
	leader   source
	size     int32 // bytes that the next request asks for; 0 until the leader is known
	next     int64
	epoch    int32 // leader epoch of the batch before next
}

// await repeats the request for records until r.next has advanced. It gives up after readTimeout.
func (r *committedReader) await(ctx context.Context) ([]*kgo.Record, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var last error // the last error, not counting errors that come after ctx has ended
	for from := r.next; ; {
		records, err := r.read(ctx)
		var held *holdError
		var lost *kgo.ErrDataLoss
		var answer *kerr.Error
		switch {
		case r.next > from:
			return records, nil
		case errors.As(err, &held), errors.As(err, &lost), errors.As(err, &answer) && !answer.Retriable:
			return nil, err
		case err != nil && ctx.Err() == nil:
			last, r.size = err, 0
		}
		if !sleep(ctx, readPause) {
			return nil, cmp.Or(last, ctx.Err())
		}
	}
}

// read sends one request for records. Each request asks for twice as many bytes as the one before, up to
// maxStretch.
func (r *committedReader) read(ctx context.Context) (records []*kgo.Record, err error) {
	if r.size == 0 {
		if _, r.leader, err = r.requests.locate(ctx, r.next, r.epoch); err != nil {
			return nil, err
		}
	}
	r.size = min(max(2*r.size, minStretch), maxStretch)
	memory := r.w.reader.memory.separate(readMemory)
	f, after, err := r.requests.readStretch(ctx, r.leader, r.next, r.size, memory)
	switch b, at := f.unreadable, r.requests.at; {
	case b == nil:
	case at.topic == r.w.cfg.Topics.Ingestion: // the batch became a dead letter when it was first read
	case at.topic == r.w.cfg.Topics.Live, slices.Contains(r.w.cfg.Topics.Aggregations[:], at.topic):
		r.w.passOver(r.w.cfg.Log.With("partition", at.partition), at.topic, b.first, len(b.bytes), b.reason)
	case !b.intact:
		return nil, (&task{w: r.w, partition: at.partition}).damagedAt(at.topic, b.first, b.reason)
	}
	if after > r.next {
		r.next, r.epoch = after, f.epoch
	}
	return f.records, err
}
