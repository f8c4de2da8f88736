// Package reader reads a known range of a partition, such as all records that existed at
// one moment, and stops at the end of the range.
//
// A plain Kafka consumer can hang in two cases. First, the last offsets of a range may
// hold only transaction markers and aborted records, which the consumer never gets. Second,
// the consumer stops forever at a batch that it cannot read. This package handles both cases.
package reader

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
)

// Range is a range of offsets in a partition. It includes From, but not To. If To is
// beyond the partition's last stable offset, a reader waits for new records.
type Range struct {
	Topic     string
	Partition int32
	From, To  int64
	// Without lists the parts of the range that are not read, in order. Their
	// topics and partitions are ignored.
	Without []Range
}

// UnreadableError is the error for a batch that nobody can read: it is damaged,
// or too large once it is decompressed. The records after it can be read.
type UnreadableError struct {
	Range // From and To of the batch
	Err   error
	// Damaged is set if the bytes of the batch have changed since it was written.
	Damaged bool
}

// Error names the batch and the reason.
func (e *UnreadableError) Error() string {
	return fmt.Sprintf("%s/%d cannot be read from offset %d to %d: %v", e.Topic, e.Partition, e.From, e.To-1, e.Err)
}

// Unwrap returns the reason.
func (e *UnreadableError) Unwrap() error { return e.Err }

// Bounds of what one reader holds in memory, and of how long it waits.
const (
	fetchBytes = 256 << 10             // compressed bytes per fetch; decoded likes take fifty times as much memory
	batchBytes = 64 << 20              // bytes of one batch once it is decompressed
	patience   = kclient.BrokerRestart // how long to wait for a record
)

// Reader reads a range once. It is not safe for concurrent use.
type Reader struct {
	r     Range
	kafka []kgo.Opt
	next  int64
	cl    *kgo.Client // created by poll when needed; the method jump resets it to nil
	err   error       // an error that came together with records; the next poll returns this error
}

// Open returns a reader of a range. The options configure its Kafka client.
func Open(kafka []kgo.Opt, brokers []string, r Range) *Reader {
	opts := []kgo.Opt{
		kgo.SeedBrokers(brokers...),
		kgo.ClientID("distributed-counter-operator"),
		kgo.AlwaysRetryEOF(), // a proxy closes connections while its broker is away
		kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.KeepControlRecords(), // the range may end with a transaction marker, which the reader must see
		// The partition's limit is enough. If a response reached a limit of its own, the kfake of tests would leave out
		// the list of aborted transactions, and their records would pass for committed.
		kgo.FetchMaxPartitionBytes(fetchBytes),
		kgo.FetchMaxWait(500 * time.Millisecond),
		kgo.MaxDecompressBatchBytes(batchBytes),
	}
	return &Reader{r: r, next: r.From, kafka: append(opts, kafka...)}
}

// Next returns one or more records of the range, in order. Once it has reached the end of the range, it returns
// io.EOF; no other error matches that. Aborted records and transaction markers are left out. An [UnreadableError] does
// not end the range: the next call returns the records after the batch.
func (r *Reader) Next(ctx context.Context) ([]*kgo.Record, error) {
	for {
		if gaps := r.r.Without; len(gaps) > 0 && r.next >= gaps[0].From {
			r.jump(max(r.next, gaps[0].To))
			r.r.Without = gaps[1:]
			continue
		}
		if r.next >= r.r.To {
			return nil, io.EOF
		}
		records, err := r.poll(ctx)
		switch {
		case len(records) > 0:
			r.err = err
			return records, nil
		case err != nil:
			return nil, r.passOver(ctx, err)
		}
	}
}

// jump makes the reader go on at another offset.
func (r *Reader) jump(to int64) {
	if to != r.next {
		r.Close()
		r.next, r.cl, r.err = to, nil, nil
	}
}

// poll fetches the next records. It stops at the end of the range, or where the next
// entry of [Range.Without] begins.
func (r *Reader) poll(ctx context.Context) (records []*kgo.Record, err error) {
	if err, r.err = r.err, nil; err != nil {
		return nil, err
	}
	if r.cl == nil {
		from := map[string]map[int32]kgo.Offset{r.r.Topic: {r.r.Partition: kgo.NewOffset().At(r.next)}}
		if r.cl, err = kclient.New(append(r.kafka[:len(r.kafka):len(r.kafka)],
			kgo.ConsumePartitions(from))...); err != nil {
			return nil, fmt.Errorf("create client: %w", err)
		}
	}
	until := r.r.To
	if len(r.r.Without) > 0 {
		until = min(until, r.r.Without[0].From)
	}
	polling, cancel := context.WithTimeout(ctx, patience)
	fetches := r.cl.PollFetches(polling)
	cancel()
	fetches.EachRecord(func(rec *kgo.Record) {
		if rec.Offset < until && !rec.Attrs.IsControl() {
			records = append(records, rec)
		}
		r.next = min(rec.Offset+1, until)
	})
	for _, e := range fetches.Errors() {
		if r.next < until {
			err = e.Err
		}
	}
	return records, err
}

// passOver returns the error to report after a failed poll. If the cause is
// a batch that nobody can read, passOver also moves the reader past that batch.
func (r *Reader) passOver(ctx context.Context, err error) error {
	var answer *kerr.Error
	silent := errors.Is(err, context.DeadlineExceeded)
	if !errors.As(err, &answer) && r.cl != nil && ctx.Err() == nil {
		batch, findErr := kclient.FindUnreadable(ctx, r.cl, r.r.Topic, r.r.Partition, r.next)
		if batch != nil {
			skipped := Range{Topic: r.r.Topic, Partition: r.r.Partition, From: batch.First, To: batch.End}
			r.jump(batch.End)
			return &UnreadableError{skipped, notEnd(err), !batch.Intact}
		}
		err = errors.Join(err, findErr)
	}
	if silent && ctx.Err() == nil {
		return fmt.Errorf("read %s/%d: waited %v for the record after offset %d, but Kafka sent none: %w",
			r.r.Topic, r.r.Partition, patience, r.next-1, context.DeadlineExceeded)
	}
	return fmt.Errorf("read %s/%d from offset %d: %w", r.r.Topic, r.r.Partition, r.next, notEnd(err))
}

// notEnd keeps the end of a connection, or of a compressed stream, from passing for the end of the range.
func notEnd(err error) error {
	if errors.Is(err, io.EOF) {
		return errors.New(err.Error())
	}
	return err
}

// Close ends the reader.
func (r *Reader) Close() {
	if r.cl != nil {
		r.cl.Close()
	}
}

// All reads a range, and passes each record to the function "see". It skips batches that nobody can read.
func All(ctx context.Context, kafka []kgo.Opt, brokers []string, r Range, see func(*kgo.Record) error) error {
	return all(ctx, Open(kafka, brokers, r), true, see)
}

// AllIntact is like [All], but returns an [UnreadableError] at a damaged batch.
func AllIntact(ctx context.Context, kafka []kgo.Opt, brokers []string, r Range, see func(*kgo.Record) error) error {
	return all(ctx, Open(kafka, brokers, r), false, see)
}

func all(ctx context.Context, reader *Reader, skipDamaged bool, see func(*kgo.Record) error) error {
	defer reader.Close()
	for {
		records, err := reader.Next(ctx)
		var bad *UnreadableError
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case errors.As(err, &bad) && (skipDamaged || !bad.Damaged):
		case err != nil:
			return err
		}
		for _, rec := range records {
			if err := see(rec); err != nil {
				return err
			}
		}
	}
}

// Last returns the last record of a range for which match returns true, or nil
// if there is none. It searches backwards from the end. Match may keep notes: the last
// records that it sees are the result and all later ones, in order.
func Last(
	ctx context.Context, kafka []kgo.Opt, brokers []string, r Range, match func(*kgo.Record) bool,
) (*kgo.Record, error) {
	end, rest := r.To, r.To // rest is the end of the stretch that was read last
	read := func(from, to int64, see func(*kgo.Record) error) error {
		r.From, r.To, rest = from, to, to
		return All(ctx, kafka, brokers, r, see)
	}
	found, err := kclient.LastRecord(read, r.From, end, kclient.NearEnd, match)
	if found != nil && err == nil {
		err = read(rest, end, func(rec *kgo.Record) error {
			if match(rec) {
				found = rec
			}
			return nil
		})
	}
	return found, err
}
