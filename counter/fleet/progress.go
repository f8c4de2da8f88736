package fleet

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/reader"
	"distributed-counter/processor/window"
)

// positionKey is the key of a position in the changelog.
const positionKey = "\x00p"

// Bounds for reading the newest records.
const (
	lookAtOnce = 8   // how many partitions are read at the same time
	tail       = 400 // how many offsets are read from the end of the repartition topic; they cover some seconds
)

// progress reads the newest records of the internal topics, to find out how far counting has come, and
// whether it can go on. It does not depend on a processor being alive.
func (f *Fleet) progress(ctx context.Context, s *sight) error {
	s.published, s.watermarks = make(map[int32]time.Time), make(map[int32]time.Time)
	s.positions = make(map[int32]*window.Position)
	var mu sync.Mutex // guards what the goroutines write to s
	var reading errgroup.Group
	reading.SetLimit(lookAtOnce)
	// read runs fetch in the background, and then the function that it returns, under the lock.
	read := func(fetch func() (note func(), err error)) {
		reading.Go(func() error {
			note, err := fetch()
			mu.Lock()
			defer mu.Unlock()
			if unreadable, ok := errors.AsType[*unreadableError](err); ok {
				s.unusable = unreadable.problem()
				return nil
			}
			if err == nil {
				note()
			}
			return err
		})
	}
	for partition := range s.stable[f.cfg.Topics.Changelog] {
		read(func() (func(), error) {
			pos, err := f.position(ctx, s, partition)
			return func() { s.notePosition(partition, pos) }, err
		})
	}
	for partition := range s.stable[f.cfg.Topics.Positions] {
		read(func() (func(), error) {
			ahead, err := f.checkIngestionPosition(ctx, s, partition)
			return func() { s.skew = max(s.skew, ahead) }, err
		})
	}
	read(func() (func(), error) {
		marks, err := f.newestWatermarks(ctx, s)
		return func() { s.watermarks = marks }, err
	})
	if err := reading.Wait(); err != nil || len(s.published) > 0 {
		return err
	}
	return f.findFirstLike(ctx, s)
}

// notePosition takes in the newest position of a repartition partition, which may be nil.
func (s *sight) notePosition(partition int32, pos *window.Position) {
	if pos == nil {
		return
	}
	s.positions[partition] = pos
	if pos.Published >= 0 {
		s.published[partition], s.pane = pos.Published.Start(pos.Pane), pos.Pane
	}
	changelog := s.details[s.cfg.Topics.Changelog]
	if s.unusable == nil && !pos.Incomplete() && pos.To != window.TopicID(changelog.ID) {
		s.unusable = &Problem{
			fmt.Sprintf("topic %s is a copy of another topic, and processors do not count in it", changelog.Topic),
			"stop the copying and all processors, and run counter adopt",
		}
	}
}

// unreadableError is the error for a record that cannot be parsed, but that a processor may have written.
type unreadableError struct {
	rec *kgo.Record
	err error
}

func (e *unreadableError) Error() string {
	return fmt.Sprintf("%s/%d holds a record at offset %d that this version cannot read (%v)",
		e.rec.Topic, e.rec.Partition, e.rec.Offset, e.err)
}

func (e *unreadableError) problem() *Problem {
	return &Problem{
		e.Error() + ": processors of this version do not count past it",
		"use the version that wrote it, for the processors and for this command; the log of a processor says more",
	}
}

// versioned reports whether a value begins as those of every version of the processor do: with a byte from 1
// to 7. Processors skip other records that they cannot parse, but stop at these.
func versioned(value []byte) bool { return len(value) > 0 && value[0] >= 1 && value[0] <= 7 }

// readable returns the range of a partition that can be read. It is empty if the partition has no leader,
// which [sight.diagnose] reports.
func (s *sight) readable(topic string, partition int32) reader.Range {
	r := reader.Range{Topic: topic, Partition: partition}
	start, listed := s.start[topic][partition]
	if end := s.stable[topic][partition]; listed && start.Err == nil && end.Err == nil {
		r.From, r.To = start.Offset, end.Offset
	}
	return r
}

// lastPosition returns the last position in a range and its record, or nil twice if there is none.
func lastPosition[P any](
	ctx context.Context, f *Fleet, r reader.Range, parse func([]byte) (P, error),
) (*P, *kgo.Record, error) {
	rec, err := reader.Last(ctx, f.cfg.Kafka, f.cfg.Brokers, r, func(rec *kgo.Record) bool {
		return string(rec.Key) == positionKey && versioned(rec.Value)
	})
	if err != nil || rec == nil {
		return nil, nil, err
	}
	pos, err := parse(rec.Value)
	if err != nil {
		return nil, nil, &unreadableError{rec, err}
	}
	return &pos, rec, nil
}

// position returns the newest position of a repartition partition, or nil if there is none.
func (f *Fleet) position(ctx context.Context, s *sight, partition int32) (*window.Position, error) {
	pos, _, err := lastPosition(ctx, f, s.readable(f.cfg.Topics.Changelog, partition), window.ParsePosition)
	return pos, err
}

// checkIngestionPosition checks that the newest position of an ingestion partition can be read. It returns
// how far the broker's timestamp on it lies in the future.
func (f *Fleet) checkIngestionPosition(ctx context.Context, s *sight, partition int32) (time.Duration, error) {
	_, rec, err := lastPosition(ctx, f, s.readable(f.cfg.Topics.Positions, partition), window.ParseIngestionPosition)
	if rec == nil || !stampedByBroker(rec) {
		return 0, unlessDeleted(err)
	}
	return time.Until(rec.Timestamp), nil
}

// unlessDeleted returns err, unless it means that records were deleted after their offsets had been listed.
func unlessDeleted(err error) error {
	if errors.Is(err, kerr.OffsetOutOfRange) {
		return nil
	}
	return err
}

// findFirstLike finds the time of the oldest like. While nothing is published, only that time shows
// whether anything should be.
func (f *Fleet) findFirstLike(ctx context.Context, s *sight) error {
	topic := f.cfg.Topics.Ingestion
	for partition := range s.stable[topic] {
		r := s.readable(topic, partition)
		r.To = min(r.To, r.From+1)
		err := reader.All(ctx, f.cfg.Kafka, f.cfg.Brokers, r, func(rec *kgo.Record) error {
			if s.firstLike.IsZero() || rec.Timestamp.Before(s.firstLike) {
				s.firstLike = rec.Timestamp
			}
			return nil
		})
		if err := unlessDeleted(err); err != nil {
			return err
		}
	}
	return nil
}

// newestWatermarks returns the watermarks of the ingestion partitions, from the last
// batches in the repartition topic. Every repartition partition gets all watermarks,
// so reading one partition is enough.
func (f *Fleet) newestWatermarks(ctx context.Context, s *sight) (map[int32]time.Time, error) {
	topic := f.cfg.Topics.Repartition
	marks := make(map[int32]time.Time)
	for partition, end := range s.stable[topic] {
		start := s.start[topic][partition]
		if end.Err != nil || start.Err != nil {
			continue
		}
		r := reader.Range{Topic: topic, Partition: partition, From: max(start.Offset, end.Offset-tail), To: end.Offset}
		err := reader.All(ctx, f.cfg.Kafka, f.cfg.Brokers, r, func(rec *kgo.Record) error {
			b, err := window.ParseBatch(rec.Value)
			if err != nil && versioned(rec.Value) && rec.Offset >= s.stages[1].committed[partition].At {
				return &unreadableError{rec, err}
			}
			if err == nil && b.Last {
				marks[int32(b.IngestionPartition)] = time.UnixMilli(b.Watermark)
			}
			return nil
		})
		return marks, err
	}
	return marks, nil
}
